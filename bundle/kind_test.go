package bundle

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/internal/tools/testenv"
)

// What a report tells people to pack with tar is packed, and opens.
func TestTarCommandsPack(t *testing.T) {
	testenv.Tool(t, "tar")
	root, err := filepath.Abs("../testdata/incident/nodes/cp1")
	if err != nil {
		t.Fatal(err)
	}
	for kind, want := range map[Kind]string{
		KindManifests: "/etc/kubernetes/manifests/etcd.yaml",
		KindPKI:       "/etc/kubernetes/pki/ca.crt",
		KindKubelet:   "/var/lib/kubelet/config.yaml",
		KindLogs:      "/var/log/pods/kube-system_etcd-cp1_00000000000000000000000000000001/etcd/0.log",
	} {
		dir := t.TempDir()
		command := strings.NewReplacer("cd / ", "cd '"+root+"' ", "-C / ", "-C '"+root+"' ").Replace(kind.Info().Command)
		sh := exec.Command("sh", "-c", command)
		sh.Dir = dir
		if out, err := sh.CombinedOutput(); err != nil {
			t.Errorf("%s: %s: %v\n%s", kind, command, err, out)
			continue
		}
		made, err := os.ReadDir(dir)
		if err != nil || len(made) != 1 {
			t.Fatalf("%s: wrote %v, %v", kind, made, err)
		}
		if _, err := open(t, filepath.Join(dir, made[0].Name())).Nodes[0].Stat(want); err != nil {
			t.Errorf("%s: %v", kind, err)
		}
	}
}
