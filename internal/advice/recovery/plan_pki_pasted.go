package recovery

import (
	"path"
	"strings"

	"coldplane/internal/evidence/observation"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/observed"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// renewPasted issues the kubelet's credentials too. They may have expired unseen, and the kubelet would then not survive its restart.
func renewPasted(c *cluster, n *node, root *report.Finding) *plan {
	d, _ := root.Defect.(defect.Expiry)
	e, logged := n.errors.Last(reason.CertificateExpired)
	listed := d.Path == path.Clean(pkiDir) && !d.Renewed
	logged = logged && root.Reported && !notOfKubeadm.MatchString(e.Text) && !c.listsValid(n)
	if !listed && !logged {
		return nil
	}
	if ofKubelet(root) || root.Kind != report.Fault || !c.signs(n, "ca") || c.listsExpiredCA(n) {
		return nil
	}
	return &plan{title: msg.Sprintf("Renew the certificates on %s and restart the control plane", n.name), fixes: c.findings(reason.CertificateExpired),
		note:    msg.Text("Check first that date shows the right time. Do each step on every control plane node before the next."),
		actions: []action{renew{n}, reissueKubelet{n}, restart{n, c.podsOf(n), nil}, rotateKubelet{n}}}
}

// listsValid reports that a terminal shows a valid apiserver.crt, and no certificate of kubeadm that has expired.
func (c *cluster) listsValid(n *node) (valid bool) {
	for _, o := range observed.Each[observation.Expiry](c.seen(n)) {
		if o.State == observation.Fails && !strings.HasPrefix(o.Name, "kubelet") {
			return false
		}
		valid = valid || o.Name == "apiserver" && o.State == observation.Works
	}
	return valid
}

func (c *cluster) listsExpiredCA(n *node) bool {
	for e, o := range observed.Each[observation.Expiry](c.seen(n)) {
		if e.CA && o.State == observation.Fails && !e.NotAfter.IsZero() {
			return true
		}
	}
	return false
}

// addPastedSAN takes the name from a client's error, if that is about the API server's certificate.
func addPastedSAN(c *cluster, n *node, root *report.Finding) *plan {
	e, ok := n.errors.Last(reason.CertificateNameMismatch)
	if !ok || root.Reason != reason.CertificateNameMismatch || e.Value("name") == "" || !ofAPIServer.MatchString(e.Text) || !c.signs(n, "ca") {
		return nil
	}
	names, at := []string{e.Value("name")}, c.node(unnamedControlPlane) // the client may run anywhere
	at.files, at.pasted = n.files, true
	return &plan{title: msg.Sprintf("Issue a new apiserver.crt with %s among its SANs", names[0]),
		note:    msg.Text("If the client uses a wrong address, correct its kubeconfig instead. Otherwise follow the plan on every control plane node. If the node itself has a new address, sudo coldplane analyze / gives the whole plan."),
		actions: []action{reissue{node: at, file: pkiDir + "apiserver.crt", names: names}, restart{at, []report.ComponentName{component.APIServer}, nil}, storeConfig{at, configEdit{names: names}}}}
}

// notOfKubeadm matches an expiry that a renewal does not end: a wrong clock, or a certificate that is in memory or belongs to others.
var notOfKubeadm = lazyregexp.New(` is before |loopback|\[::1\]|informers/|webhook|:10250|:443\b`)

var ofAPIServer = lazyregexp.New(`kubernetes\.default,|valid for (?:10|172)\.\d+\.0\.1,|(?::6443/|Unable to connect to the server).*valid for \d`)
