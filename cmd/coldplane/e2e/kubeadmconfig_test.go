package e2e

import (
	"strings"
	"testing"
)

// TestKubeadmConfig: what kubeadm is given names the node, and the cluster's
// configuration as it is; several nodes need a choice.
func TestKubeadmConfig(t *testing.T) {
	code, out, errs := command(t, "kubeadm-config", "../../../testdata/incident", "--node", "cp2")
	if code != 0 || !strings.HasPrefix(out, "apiVersion: kubeadm.k8s.io/v1beta4\nkind: InitConfiguration\nlocalAPIEndpoint:\n  advertiseAddress: 192.0.2.12\n") ||
		!strings.Contains(out, "name: cp2\n---\n") || !strings.Contains(out, "kind: ClusterConfiguration\n") || !strings.Contains(out, "dataDir: /var/lib/etcd\n") {
		t.Errorf("%d %s %s", code, out, errs)
	}
	for args, want := range map[string]string{"": "several control plane nodes: cp1, cp2, cp3", "cp9": `node "cp9"`} {
		code, out, errs := command(t, "kubeadm-config", "../../../testdata/incident", "--node", args)
		if code != 2 || out != "" || !strings.Contains(errs, want) {
			t.Errorf("%q: %d %q %q", args, code, out, errs)
		}
	}
}
