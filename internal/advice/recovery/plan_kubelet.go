package recovery

import (
	"cmp"
	"slices"

	"coldplane/bundle"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// forWorker says how a node without the CA's key gets new credentials for its kubelet.
var forWorker = msg.Text("For a worker, run kubeadm kubeconfig user --org system:nodes --client-name system:node:NAME on a control plane node. " +
	"Save the output as /etc/kubernetes/bootstrap-kubelet.conf on the worker, and restart its kubelet.")

func kubeletCredentials(c *cluster, root *report.Finding) *plan {
	n := c.where(root)
	if n == nil || !ofKubelet(root) {
		return nil
	}
	_, expired := n.errors.Last(event.OwnCertificateExpired)
	if n.pasted && !expired && root.Reason != reason.CertificateExpired || c.setsUp(n) {
		return nil
	}
	p := &plan{title: msg.Sprintf("Issue new credentials for the kubelet on %s", n.name), actions: []action{reissueKubelet{n}, rotateKubelet{n}}}
	switch via := c.issuerFor(n); {
	case via != nil:
		if p.actions = []action{bootstrapKubelet{n, via}}; !c.signs(via, "ca") || shell.Object(n.name) != n.name || shell.Object(via.name) != via.name {
			return nil
		}
	case !c.signs(n, "ca"), c.listsExpiredCA(n), !n.pasted && !n.pods.ControlPlane():
		return nil
	case n.pasted && !c.listsValid(n): // a kubelet's certificate usually expires because the others have
		p.title = msg.Sprintf("Renew the certificates on %s, and issue new credentials for its kubelet", n.name)
		p.actions = []action{renew{n}, reissueKubelet{n}, restart{n, c.podsOf(n), nil}, rotateKubelet{n}}
		fallthrough
	case n.pasted:
		p.note = msg.Sentences(msg.Text("This plan is for a control plane node."), forWorker)
	}
	return p
}

// issuerFor returns a control plane node if a node is known to be a worker, and else nil.
func (c *cluster) issuerFor(n *node) *node {
	if c.isNode(n.name) && !slices.Contains(c.controlPlanes(), n) {
		return c.admin()
	}
	worker, via := false, ""
	for row, o := range c.nodeRows() {
		if worker = worker || o.Name == n.name && !row.ControlPlane; row.ControlPlane && row.Ready {
			via = cmp.Or(via, o.Name)
		}
	}
	if !worker || via == "" {
		return nil
	}
	return c.node(via)
}

// correctStaticPodPath points the kubelet at the manifests, if the directory that it reads does not exist.
func correctStaticPodPath(c *cluster, n *node, d defect.StaticPodPath) *plan {
	s := c.settings(n, component.Kubelet).Last("staticPodPath", "pod-manifest-path")
	if !c.Kubeadm || d.Dir == "" || s == nil || s.Name != "staticPodPath" || s.Value == "" || !plain.MatchString(d.Dir+s.Value) {
		return nil
	}
	if _, err := n.files.Stat(s.Value); !bundle.IsAbsent(err) {
		return nil
	}
	return changingLine(n, component.Kubelet, s, replacing(s.Value, d.Dir), msg.Sprintf("Let the kubelet read its static pods from %s", d.Dir),
		msg.Text("Check afterwards that the ConfigMap kubelet-config has the same value, because an upgrade writes it to every node."))
}
