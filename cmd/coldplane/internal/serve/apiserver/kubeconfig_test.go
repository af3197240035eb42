package apiserver

import (
	"errors"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestKubeconfigReplacesOnlyItsOwn(t *testing.T) {
	l, err := Listen(0)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	const ended = math.MaxInt32 // no process has this ID
	path, me := filepath.Join(t.TempDir(), "config"), os.Getpid()
	if err := errors.Join(l.WriteKubeconfig(path, ended), l.WriteKubeconfig(path, me), RemoveKubeconfig(path, ended)); err != nil {
		t.Fatal(err)
	}
	if e, ok := errors.AsType[*InUseError](l.WriteKubeconfig(path, ended)); !ok || e.PID != me {
		t.Errorf("the file of a running server: %v", e)
	}
	link := path + ".link"
	if os.Symlink(path, link) == nil && !errors.Is(l.WriteKubeconfig(link, me), ErrForeignFile) {
		t.Error("a link was followed or replaced")
	}

	text, _ := os.ReadFile(path)
	merged := strings.Replace(string(text), "users:\n", "users:\n- name: admin\n", 1)
	if err := errors.Join(os.WriteFile(path, []byte(merged), 0o600), RemoveKubeconfig(path, me)); err != nil {
		t.Fatal(err)
	}
	err = l.WriteKubeconfig(path, me)
	if text, _ = os.ReadFile(path); !errors.Is(err, ErrForeignFile) || string(text) != merged {
		t.Errorf("a file with another user: %v, now %q", err, text)
	}
}
