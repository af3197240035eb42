package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/internal/tools/testenv"
)

// Inputs as people send them.
func TestOrdinaryInputs(t *testing.T) {
	dir := testenv.Shared(t, "inputs") + "/"
	for _, c := range []struct{ args, want, not string }{
		{"analyze node.zip", "STA203", "Not read"},
		{"analyze snapshot.tar.gz", "CAP101", "Not read"},
		{"analyze node-plus-gz-snapshot.tgz", "CAP101", "Not read"},
		{"analyze log-plus-nested-tgz.tgz", "--bind-adress", "Not read"},
		{"analyze macos-appledouble.tgz", "k8s-cp1", "._"},
		{"certs macos-appledouble.tgz", "apiserver", "._"},
		{"analyze kubelet-nbsp.log", "--container-runtime", "Not read"},
		{"analyze kubeadm-config-fenced.yaml -o wide", "fenced.yaml, file", "damaged"},
		{"analyze node.zip --config config-quoted-number.yaml", "STA203", "unmarshal"},
		{"analyze node.zip --config waiver-wrong-node.yaml", "waiver 1 (STA203 cp1) matches no finding", "unmarshal"},
		{"verify snapshot.tar.gz", "SHA-256 matches", "not a coldplane bundle"},
		{"analyze ../field/e12-backup-cut-short", "Full-00000000-00000400-1796056892.gz instead", "Cause not found"},
	} {
		args := strings.Fields(c.args)
		for i, a := range args {
			if strings.Contains(a, ".") {
				args[i] = dir + a
			}
		}
		_, out, errs := command(t, args...)
		if all := strings.Join(strings.Fields(out+errs), " "); !strings.Contains(all, c.want) || strings.Contains(all, c.not) {
			t.Errorf("%s: want %q without %q:\n%s%s", c.args, c.want, c.not, out, errs)
		}
	}
}

func TestUnreadFilesAreNamed(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{"etcd.log": "2026-01-02 03:04:05.678901 I | etcdmain: etcd Version: 3.3.1\n", "screen.png": "\x89PNG\x00"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, format := range []string{"text", "json", "markdown", "html", "sarif"} {
		if _, out, _ := command(t, "analyze", dir, "-o", format); strings.Count(out, "not a supported format") == 0 || !strings.Contains(out, "screen.png") {
			t.Errorf("%s does not name screen.png:\n%s", format, out)
		}
	}
}
