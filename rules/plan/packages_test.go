package plan

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze/running"
)

// TestPackages: the command fits the nodes' system; an unknown or mixed one
// gets a remark instead of a wrong command.
func TestPackages(t *testing.T) {
	nodes := func(images ...string) (out running.Objects) {
		for _, i := range images {
			out = append(out, &running.Object{Object: &corev1.Node{Status: corev1.NodeStatus{NodeInfo: corev1.NodeSystemInfo{OSImage: i}}}})
		}
		return out
	}
	for _, c := range []struct {
		nodes   running.Objects
		version string
		want    string
	}{
		{nodes("Ubuntu 24.04.1 LTS", "Debian GNU/Linux 12 (bookworm)"), "1.38.0", "apt-mark unhold kubeadm && apt-get update && apt-get install -y kubeadm='1.38.0-*' && apt-mark hold kubeadm"},
		{nodes("Rocky Linux 9.4"), "1.38", "yum install -y kubeadm-'1.38.*' --disableexcludes=kubernetes"},
		{nodes("Fedora Linux 40 (Server Edition)"), "1.38", "yum install -y kubeadm-'1.38.*' --disableexcludes=kubernetes"},
		{nodes("Fedora Linux 42 (Server Edition)"), "1.38", "dnf install -y kubeadm-'1.38.*' --setopt=disable_excludes=kubernetes"},
		{nodes("Flatcar Container Linux"), "1.38.0", "# install kubeadm 1.38.0 with the node's package manager"},
		{nodes("Ubuntu 24.04.1 LTS", "Rocky Linux 9.4"), "1.38.0", "# install kubeadm 1.38.0 with the node's package manager"},
		{nil, "1.38.0", "# install kubeadm 1.38.0 with the node's package manager"},
	} {
		if got := packagesOf(c.nodes).get(c.version, "kubeadm"); got != c.want {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
}
