package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"coldplane/cmd/coldplane/internal/clitest"
	"coldplane/internal/evidence/kine/kinetest"
	"coldplane/internal/tools/testenv"
)

const largeSpec = "put /registry/configmaps/shop/c count=300 size=100000 gvk=v1/ConfigMap\ntrailer\n"

func TestRescueInTheSandbox(t *testing.T) {
	bin, in := clitest.Program(t), specFile(t, largeSpec)
	filesOf := func(dir string) (names []string) {
		entries, _ := os.ReadDir(dir)
		for _, e := range entries {
			names = append(names, e.Name())
		}
		return names
	}
	t.Run("whole", func(t *testing.T) {
		dir := t.TempDir()
		code, stdout, stderr := runProgram(t, exec.Command(bin, "rescue", in, "--out", dir+"/out.db"))
		if code != exitOK || !strings.HasPrefix(stdout, "COMPLETE") || len(filesOf(dir)) != 1 || len(valuesIn(t, dir+"/out.db")) != 300 {
			t.Errorf("exit %d, files %v: %s%s", code, filesOf(dir), stdout, stderr)
		}
	})
	t.Run("file limit", func(t *testing.T) {
		dir := t.TempDir()
		code, _, stderr := runProgram(t, exec.Command(bin, "rescue", in, "--out", dir+"/out.db", "--limit", "file=10MiB"))
		if code != exitFailure || !strings.Contains(stderr, "--limit file") || len(filesOf(dir)) > 0 {
			t.Errorf("exit %d, files %v: %s", code, filesOf(dir), stderr)
		}
	})
	t.Run("full disk", func(t *testing.T) {
		dir := t.TempDir()
		if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=10m"); err != nil {
			testenv.Missing(t, "cannot mount a small tmpfs: %v", err)
		}
		defer func() {
			if err := syscall.Unmount(dir, 0); err != nil {
				t.Error(err)
			}
		}()
		code, _, stderr := runProgram(t, exec.Command(bin, "rescue", in, "--out", dir+"/out.db"))
		if code != exitFailure || !strings.Contains(stderr, "more space") || len(filesOf(dir)) > 0 {
			t.Errorf("exit %d, files %v: %s", code, filesOf(dir), stderr)
		}
	})
	t.Run("killed", func(t *testing.T) {
		dir := t.TempDir()
		c := exec.Command(bin, "rescue", in, "--out", dir+"/out.db", "--spool", t.TempDir())
		if err := c.Start(); err != nil {
			t.Fatal(err)
		}
		for end, writing := time.Now().Add(time.Minute), false; !writing && time.Now().Before(end); time.Sleep(time.Millisecond) {
			for _, name := range filesOf(dir) {
				info, err := os.Stat(filepath.Join(dir, name))
				writing = writing || err == nil && info.Size() > 0
			}
		}
		_, _ = c.Process.Kill(), c.Wait() // it may have ended
		if _, err := os.Stat(dir + "/out.db"); err == nil {
			if code, stdout, _ := coldplane(t, "verify", dir+"/out.db"); code != exitOK {
				t.Errorf("the output is there and not whole: %s", stdout)
			}
		}
	})
}

func TestRescueRefusesKine(t *testing.T) {
	db := filepath.Join(t.TempDir(), "state.db")
	kinetest.Write(t, db, kineSpec)
	if code, _, stderr := coldplane(t, "rescue", db, "--dry-run"); code != exitUsage || !strings.Contains(stderr, "not supported") {
		t.Errorf("exit %d: %s", code, stderr)
	}
}
