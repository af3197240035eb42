package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A latest run that ends in a fatal line never gives "no problems", whether or not anything knows the line.
func TestUnknownFatalLineFails(t *testing.T) {
	const words = "the flux capacitor is upside down"
	for name, log := range map[string]string{
		"kube-scheduler.log": "I0531 23:58:00.000000       1 a.go:1] warming up\nF0531 23:59:00.000000       1 a.go:2] " + words + "\n",
		"etcd.log":           `{"level":"fatal","ts":"2026-05-31T23:59:00.000Z","caller":"etcdmain/etcd.go:1","msg":"` + words + `"}` + "\n",
		"journal.txt": "May 31 23:59:00 cp1 k3s[7]: Error: " + words + "\n" +
			"May 31 23:59:00 cp1 systemd[1]: k3s.service: Main process exited, code=exited, status=1/FAILURE\n",
		"kubelet.log": `E0531 23:59:00.000000       1 run.go:72] "command failed" err="` + words + `"` + "\n",
	} {
		path := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(path, []byte(log), 0o600); err != nil {
			t.Fatal(err)
		}
		code, out, _ := command(t, "analyze", path, "--as-of", "2026-06-01T00:00:00Z")
		if first, _, _ := strings.Cut(out, "\n\n"); code != 1 || !strings.Contains(strings.Join(strings.Fields(first), " "), words) {
			t.Errorf("%s: exit %d\n%s", name, code, first)
		}
	}
}
