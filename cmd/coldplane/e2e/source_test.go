package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// What is wrong with a bundle is said by every command that reads it.
func TestCutBundleIsSaid(t *testing.T) {
	b := readFile(t, filepath.Join(goldenDir, "bundle-1.tar.zst"))
	p := filepath.Join(t.TempDir(), "cut.tar.zst")
	if err := os.WriteFile(p, b[:len(b)*9/10], 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range [][]string{{"certs"}, {"get", "cm", "-A"}, {"etcd", "status"}, {"etcd", "wal"}, {"kubeadm-config"}, {"diff", p}} {
		if _, _, errs := command(t, append(c, p)...); !strings.Contains(errs, "cut.tar.zst is ") {
			t.Errorf("%v says nothing of the cut: %q", c, errs)
		}
	}
}

// An output takes the place of its own name only.
func TestOutputTouchesNothingElse(t *testing.T) {
	dir := t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	for _, name := range []string{"victim", "mine.txt.partial"} {
		if err := os.WriteFile(at(name), []byte("precious"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink("victim", at("rep.txt.partial")); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"rep.txt", "mine.txt"} {
		if code, _, errs := command(t, "certs", filepath.Join(sampleDir, "nodes/cp1"), "--fail-on", "none", "--out", at(name)); code != exitOK {
			t.Fatalf("exit %d: %s", code, errs)
		}
		if !strings.Contains(string(readFile(t, at(name))), "apiserver.crt") {
			t.Errorf("%s holds no report", name)
		}
	}
	for _, name := range []string{"victim", "mine.txt.partial"} {
		if string(readFile(t, at(name))) != "precious" {
			t.Errorf("%s was overwritten", name)
		}
	}
	if left, _ := filepath.Glob(at("*")); len(left) != 5 {
		t.Errorf("something is left: %v", left)
	}
}

func TestOddFlags(t *testing.T) {
	in := filepath.Join(sampleDir, "nodes/cp1")
	out := filepath.Join(t.TempDir(), "a")
	for _, c := range []struct {
		want string
		args []string
	}{
		{"two reports would be written to", []string{"analyze", in, "--report", "html=" + out, "--report", "json=" + out}},
		{"two reports would be written to", []string{"analyze", in, "--out", out, "--report", "json=" + out}},
		{"cannot be NaN", []string{"analyze", in, "--set", "CAP102.high=NaN"}},
		{"cannot be -1", []string{"analyze", in, "--set", "CAP102.high=-1"}},
		{"no such directory", []string{"analyze", in, "--spool", filepath.Join(out, "x")}},
	} {
		if code, _, errs := command(t, c.args...); code != exitUsage || !strings.Contains(errs, c.want) {
			t.Errorf("%v: exit %d, %q", c.args, code, errs)
		}
	}
}
