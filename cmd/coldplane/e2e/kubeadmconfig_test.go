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

func TestKubeadmConfigEditsOnlyWhatIsAsked(t *testing.T) {
	const stored = `apiVersion: v1
data:
  ClusterConfiguration: |
    apiServer:
      extraArgs:
      - name: v
        value: "2"
      - name: encryption-provider-config
        value: /etc/kubernetes/enc.yaml
    apiVersion: kubeadm.k8s.io/v1beta4
    fieldOfALaterRelease: true
    kind: ClusterConfiguration
  other: stays
kind: ConfigMap
metadata:
  name: kubeadm-config
  resourceVersion: "207"
`
	dir := filesIn(t, map[string]string{"/before.yaml": stored, "/secret.yaml": "kind: Secret\n"})
	edit := func(file string, options ...string) (int, string, string) {
		return command(t, append([]string{"kubeadm-config", dir + file, "--set-arg", "kube-apiserver:v=4"}, options...)...)
	}
	if code, _, errs := edit("/before.yaml", "--as-config-map", "--out", dir+"/after.yaml"); code != 0 {
		t.Fatal(errs)
	}
	if got := string(readFile(t, dir+"/after.yaml")); got != strings.Replace(stored, `"2"`, `"4"`, 1) {
		t.Errorf("more has changed than the value:\n%s", got)
	}
	for file, want := range map[string]int{"/before.yaml": 1, "/after.yaml": 0, "/secret.yaml": 2, "/absent.yaml": 2} {
		if code, _, errs := edit(file, "--check"); code != want {
			t.Errorf("--check of %s: exit code %d, want %d: %s", file, code, want, errs)
		}
	}
}

func TestKubeadmConfigWithoutADatabase(t *testing.T) {
	node := filesIn(t, map[string]string{"pki/apiserver.crt": certificateOf(t, "kube-apiserver", "", "added.example"),
		"manifests/kube-apiserver.yaml": string(readFile(t, "../../../testdata/incident/nodes/cp2/etc/kubernetes/manifests/kube-apiserver.yaml"))})
	if code, _, errs := command(t, "kubeadm-config", node, "--stored-only"); code != 2 || !strings.Contains(errs, "--config-map") {
		t.Errorf("exit code %d: %s", code, errs)
	}
	given := filesIn(t, map[string]string{"/c.json": `{"apiVersion": "kubeadm.k8s.io/v1beta4", "kind": "ClusterConfiguration", "clusterName": "given"}`})
	code, out, errs := command(t, "kubeadm-config", node, "--config-map", given+"/c.json", "--keep-cert-sans")
	if code != 0 || !strings.Contains(out, "clusterName: given") || !strings.Contains(out, "certSANs:\n  - added.example") {
		t.Errorf("exit code %d: %s%s", code, out, errs)
	}
}

func TestKubeadmConfigAddsASAN(t *testing.T) {
	const stored = "apiVersion: v1\ndata:\n  ClusterConfiguration: |\n    apiServer:\n      certSANs:\n      - old.example\n      extraArgs:\n        v: \"2\"\n" +
		"    apiVersion: kubeadm.k8s.io/v1beta3\n    kind: ClusterConfiguration\nkind: ConfigMap\nmetadata:\n  name: kubeadm-config\n"
	file := filesIn(t, map[string]string{"/stored.yaml": stored}) + "/stored.yaml"
	code, out, errs := command(t, "kubeadm-config", file, "--as-config-map", "--add-cert-san", "new.example")
	if want := strings.Replace(stored, "old.example\n", "old.example\n      - new.example\n", 1); code != 0 || out != want {
		t.Errorf("exit code %d: %s%s", code, out, errs)
	}
	if code, out, errs := command(t, "kubeadm-config", file, "--as-config-map", "--add-cert-san", "https://new.example:6443"); code != 2 || out != "" {
		t.Errorf("a URL: exit code %d: %s%s", code, out, errs)
	}
	if code, _, errs := command(t, "kubeadm-config", file, "--check"); code != 2 {
		t.Errorf("--check without a change to look for: exit code %d: %s", code, errs)
	}
}
