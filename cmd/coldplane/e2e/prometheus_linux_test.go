package e2e

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func TestPrometheusFileIsReadableByOthers(t *testing.T) {
	defer syscall.Umask(syscall.Umask(0))
	dir := t.TempDir()
	prom, saved := filepath.Join(dir, "a.prom"), filepath.Join(t.TempDir(), "prod.json")
	for umask, want := range map[int]fs.FileMode{0: 0o644, 0o027: 0o640} {
		syscall.Umask(umask)
		for _, args := range [][]string{
			{"analyze", sampleDir, "--fail-on", "none", "-o", prom, "--report", "json=" + saved},
			{"render", saved, "--report", "prometheus=" + prom},
			{"certs", sampleDir, "--fail-on", "none", "-o", "prometheus", "--out", prom},
			{"fleet", "report", filepath.Dir(saved), "--exit-zero", "-o", prom},
		} {
			if err := os.WriteFile(prom, []byte("old"), 0o600); err != nil {
				t.Fatal(err)
			}
			if code, _, errs := command(t, args...); code != exitOK {
				t.Fatalf("%q: exit %d: %s", args, code, errs)
			}
			for file, mode := range map[string]fs.FileMode{prom: want, saved: 0o600} {
				if fi, err := os.Stat(file); err != nil || fi.Mode() != mode {
					t.Errorf("%q with umask %o: %v, %v, want mode %v", args, umask, fi, err, mode)
				}
			}
			if files, _ := os.ReadDir(dir); len(files) != 1 || !strings.HasPrefix(string(readFile(t, prom)), "# HELP coldplane_") {
				t.Errorf("%q left %v", args, files)
			}
		}
	}
}
