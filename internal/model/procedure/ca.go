package procedure

import (
	"crypto/x509"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/kubeconfig"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/pki"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// caReplacement follows https://kubernetes.io/docs/tasks/tls/manual-rotation-of-ca-certificates/.
var caReplacement = &Procedure{
	Name: "CA replacement", Reason: reason.CAReplaced, Component: component.PKI, Begun: caReplaced,
	Steps: []Step{
		{ID: defect.ReissueClients, Undone: func(s *Scene, _ Trace) []Trace { return s.ofOldCA(s.servingCA(), false) }, Harm: report.Critical},
		{ID: defect.ReissueKubelet, Undone: func(s *Scene, _ Trace) []Trace { return s.ofOldCA(s.servingCA(), true) }, Harm: report.Critical},
		{ID: defect.ReissueKubelet, Undone: func(s *Scene, _ Trace) []Trace { return s.workersOfOldCA() }, Harm: report.High},
		{ID: defect.PublishCA, Undone: func(s *Scene, _ Trace) []Trace { return s.publishesOldCA() }},
	},
}

// newCluster is kubeadm reset and kubeadm init on a node that had a cluster. The other nodes must be reset too.
var newCluster = &Procedure{
	Name: "new cluster", Reason: reason.NodeOfOldCluster, Component: component.Kubelet, Begun: setUpAgain,
	Steps: []Step{{ID: defect.ResetNode, Undone: leftInOldCluster, Harm: report.High}},
}

// signs reports that a CA has signed a credential, and doubts that it has not if the credential cannot be read.
func signs(ca *pki.CA, c *pki.Credential) bool {
	return c.Cert() == nil || pki.Verify(c.Cert(), pki.Certs(c.Rest), ca.Certs()).OK
}

// predates reports that some certificates were all issued before those of a CA, and that none has its key.
func predates(old []*x509.Certificate, ca *pki.CA) bool {
	return len(old) > 0 && !slices.ContainsFunc(old, func(o *x509.Certificate) bool {
		return slices.ContainsFunc(ca.Certs(), func(c *x509.Certificate) bool {
			return !o.NotBefore.Before(c.NotBefore) || slices.Equal(o.RawSubjectPublicKeyInfo, c.RawSubjectPublicKeyInfo)
		})
	})
}

// servingCA returns the cluster CA of a node if it has signed the certificate of that node's API server, or nil.
func (s *Scene) servingCA() *pki.CA {
	if s.credentials == nil {
		return nil
	}
	ca, serving := s.credentials.CA(pki.ClusterCA), s.credentials.ByRole(pki.APIServer)
	if ca == nil || len(ca.Certs()) == 0 || len(serving) == 0 || serving[0].Cert() == nil || !signs(ca, serving[0]) {
		return nil
	}
	return ca
}

// caReplaced finds a CA in use that is younger than the one that the cluster was set up with.
// A new kubeadm init also leaves old files, but no database that has published their CA.
func caReplaced(s *Scene) []Trace {
	ca := s.servingCA()
	if ca == nil || s.publishesOldCA() == nil {
		return nil
	}
	return []Trace{{Text: msg.Text("The cluster CA was replaced"), Node: s.node, Time: ca.Source.ModTime, Evidence: analyze.Context(ca.Source.Ref, ca.Name()+" is the new CA")}}
}

// publishesOldCA finds the old CA in the ConfigMap from which joining nodes take it.
func (s *Scene) publishesOldCA() []Trace {
	if s.stored == nil {
		return nil
	}
	for _, stored := range s.stored.CAs {
		if strings.HasPrefix(stored.Name, "kube-public/cluster-info") && predates(pki.Certs(stored.Source.Certificates()), s.servingCA()) {
			return []Trace{{Text: msg.Text("cluster-info still gives joining nodes the old CA"), Evidence: analyze.See(stored.Source.Ref, "the old CA")}}
		}
	}
	return nil
}

// ofOldCA returns the files of the kubelet, or else of the API's other clients, that trust the predecessor of a CA or have a certificate from it.
func (s *Scene) ofOldCA(ca *pki.CA, ofKubelet bool) (out []Trace) {
	wanted := func(k *kubeconfig.Config) bool {
		return k != nil && strings.HasPrefix(k.File.Origin, "/etc/kubernetes/") && (k.Role == kubeconfig.Kubelet) == ofKubelet
	}
	add := func(k *kubeconfig.Config, t Trace) {
		if t.Node = s.node; k != nil && k.Role == kubeconfig.SuperAdmin && s.functions.Of(report.FunctionAPI).State == report.FunctionWorking {
			t.Harm, t.Latent = report.Medium, true
		}
		out = append(out, t)
	}
	for _, trusted := range s.credentials.CAs {
		if k := trusted.Config; trusted.Role == pki.ConfigCA && wanted(k) && predates(trusted.Certs(), ca) {
			add(k, Trace{Text: msg.Sprintf("%s on %s still trusts the old CA", k.Name, s.node.Name), Target: k.File.Origin, Evidence: analyze.See(trusted.Source.Ref, "the old CA")})
		}
	}
	for _, c := range s.credentials.Credentials {
		file := c.Source.Path
		if c.Config != nil {
			file = c.Config.File.Origin
		}
		if (wanted(c.Config) || !ofKubelet && c.Role == pki.APIServerKubelet) && !signs(ca, c) {
			add(c.Config, Trace{Text: msg.Sprintf("%s on %s still has a certificate from the old CA", c.Name(), s.node.Name), Target: file, Evidence: analyze.See(c.Ref(), "issued by the old CA")})
		}
	}
	return out
}

// trustedBy returns the CAs in the node's kubeconfigs of a role.
func (s *Scene) trustedBy(role kubeconfig.Role) []*pki.CA {
	if s.credentials == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.credentials.CAs), func(ca *pki.CA) bool { return ca.Role != pki.ConfigCA || ca.Config == nil || ca.Config.Role != role })
}

// workersOfOldCA returns ofOldCA for the kubelets that call this node's endpoint from a node without an API server.
// It returns nothing while another node serves with an older CA, which those kubelets may rightly trust.
func (s *Scene) workersOfOldCA() (out []Trace) {
	ca := s.servingCA()
	for _, other := range s.scenes {
		own := other.servingCA()
		if own != nil && predates(own.Certs(), ca) {
			return nil
		}
		sameEndpoint := slices.ContainsFunc(other.trustedBy(kubeconfig.Kubelet), func(theirs *pki.CA) bool {
			return slices.ContainsFunc(s.trustedBy(kubeconfig.Admin), func(ours *pki.CA) bool { return ours.Config.ServerText == theirs.Config.ServerText })
		})
		if sameEndpoint && len(other.credentials.ByRole(pki.APIServer)) == 0 {
			out = append(out, other.ofOldCA(ca, true)...)
		}
	}
	return out
}

// setUpAgain finds a cluster that was founded with a new CA, on a node whose kubelet had been registered before.
func setUpAgain(s *Scene) []Trace {
	ca := s.servingCA()
	if ca == nil || !s.dated || ca.Source.ModTime.IsZero() || s.founded().Before(ca.Certs()[0].NotBefore) {
		return nil
	}
	if !slices.ContainsFunc(s.events(signature.Kubelet, event.Registered), func(at logs.At) bool { return !at.Time.IsZero() && at.Time.Before(ca.Source.ModTime) }) {
		return nil
	}
	return []Trace{{Text: msg.Sprintf("A new cluster was set up on %s", s.node.Name), Node: s.node, Time: ca.Source.ModTime,
		Evidence: analyze.Context(ca.Source.Ref, ca.Name()+" is the new CA")}}
}

func leftInOldCluster(s *Scene, _ Trace) []Trace {
	out := s.workersOfOldCA()
	for i, t := range out {
		out[i].Text, out[i].Target = msg.Sprintf("%s has not been reset, and still belongs to the previous cluster", t.Node.Name), ""
	}
	return out
}
