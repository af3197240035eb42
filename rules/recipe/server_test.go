package recipe

import (
	"slices"
	"strings"
	"testing"

	"coldplane/bundle/bundletest"
	"coldplane/report"
)

// TestServerHasNothingOfKubeadm: on k3s and RKE2 kubeadm reset does nothing of use, and
// the node's etcd is stopped with its service.
func TestServerHasNothingOfKubeadm(t *testing.T) {
	steps := append([]report.Step{
		{Text: "Save.", Command: "etcdctl snapshot save /var/lib/etcd/a.db"},
		{Text: "Stop etcd on this node: move etcd.yaml out of the manifest directory. Join anew."},
		{Text: "See the flags.", Command: "grep initial /etc/kubernetes/manifests/etcd.yaml"},
	}, Rejoin()...)
	for name, want := range map[string][]string{
		"k3s":  {"snapshot save /var/lib/rancher/k3s/server/db/etcd/a.db", "/var/lib/rancher/k3s/server/tls/etcd/client.key", "systemctl stop k3s", "mv /var/lib/rancher/k3s/server/db "},
		"rke2": {"/var/lib/rancher/rke2/server/tls/etcd/server-client.key", "rke2-killall.sh", "systemctl start rke2-server"},
	} {
		out := Runnable(steps, nil, nil, ServerOf(name))
		all := ""
		for _, s := range out {
			all += s.Text + "\n" + s.Command + "\n"
		}
		for _, w := range want {
			if !strings.Contains(all, w) {
				t.Errorf("%s: no %q in\n%s", name, w, all)
			}
		}
		for _, w := range []string{"kubeadm", "/etc/kubernetes", "etcd.yaml"} {
			if strings.Contains(all, w) {
				t.Errorf("%s: %q in\n%s", name, w, all)
			}
		}
		if len(out) != 6 || out[1].Text != "Stop etcd on this node. Join anew." || out[2].Text != "See the flags." || out[2].Command != "" {
			t.Errorf("%s: %+v", name, out)
		}
	}
	if got := Runnable(steps, nil, nil, nil); !slices.Equal(got[1:3], steps[1:3]) {
		t.Errorf("a node of kubeadm: %+v", got)
	}
}

func TestServerAt(t *testing.T) {
	for file, want := range map[string]*Server{
		"talosctl-logs-etcd.txt":                                 ServerOf("talos"),
		"etc/rancher/rke2/config.yaml":                           ServerOf("rke2"),
		"var/lib/rancher/k3s/server/db/etcd/name":                ServerOf("k3s"),
		"var/lib/rancher/agent/etc/config.yaml":                  nil, // of a cluster that Rancher only watches
		"etc/kubernetes/manifests/var-lib-rancher-k3s/note.yaml": nil,
	} {
		if got := ServerAt(bundletest.Open(t, map[string]string{file: "x\n", "var/log/syslog": "x\n"}).Nodes[0]); got != want {
			t.Errorf("%s: %+v", file, got)
		}
	}
}

func TestStepsOnTalos(t *testing.T) {
	steps := append([]report.Step{
		{Text: "List.", Command: "etcdctl member list -w table && etcdctl member remove a1"},
		{Text: "Compact.", Command: "etcdctl compact 7; etcdctl defrag"},
		{Text: "Look. Then run kubeadm again.", Command: "kubectl get nodes"},
		{Text: "Set imageTag in kubeadm-config. Wait."},
		{Text: "Edit kubeadm-config.", Command: "kubectl -n kube-system edit configmap kubeadm-config"},
	}, Rejoin()...)
	want := append([]report.Step{
		{Text: "List.", Command: "talosctl -n NODE etcd members && talosctl -n NODE etcd remove-member a1"},
		{Text: "Compact."},
		{Text: "Look.", Command: "kubectl get nodes"},
		{Text: "Make the change in the configuration of Talos, or upgrade Talos if a newer version is needed."},
	}, talosRejoin()...)
	if got := Runnable(steps, nil, nil, ServerOf("talos")); !slices.Equal(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}
