package nod

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/pki"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/episode"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "NOD112", Name: "node-renamed", Scope: analyze.PerNode,
	Severities: []report.Severity{report.High},
	Component:  component.Host, Reason: reason.NodeRenamed,
	Doc: analyze.Doc{
		Title: "The hostname changed after the control plane was set up",
		Why: "The kubelet registers under the hostname. After a rename, its client certificate is for another node, so it cannot update the old Node object. " +
			"etcd may also not find its own name in --initial-cluster.",
		Fix:    "Restore the old hostname and restart the kubelet. Alternatively, remove the node and join it again under the new name.",
		Links:  []string{"https://kubernetes.io/docs/concepts/architecture/nodes/#node-name-uniqueness"},
		Hazard: report.RemovesMember,
		Since:  "v0.1",
	},
	Wants: []analyze.Need{host.Hostname, config.ControlPlane, kubelet.CommandLine, pki.Files, logs.OnNode},
	Uses:  []analyze.Need{quorum.Nodes},
	Run:   renamed,
})

func renamed(p *analyze.Pass) error {
	if n, err := logs.OnNode.Try(p, p.Node()); err == nil {
		for _, d := range n.Ended(signature.Etcd) {
			if d.Event == event.NotInInitialCluster {
				p.Report(analyze.Finding{Subject: "node name", Severity: report.High, Text: msg.Sentences(msg.Text("etcd does not find its own name in --initial-cluster."), when(d.Line.Time)),
					Evidence: []analyze.Evidence{analyze.See(d.Ref(d.Line.Number, d.Line.Offset), d.Line.Excerpt)}, ObservedAt: d.Line.Time})
				return nil
			}
		}
	}
	if n, err := logs.OnNode.Try(p, p.Node()); err == nil {
		if at, ok := n.LastEvent(signature.Kubelet, reason.NodeRenamed); ok && at.Value("name") != "" && episode.Lasts(p, at) {
			if ofAnotherNode(p, at.Value("name"), at.Value("credential"), n.Since(at), at.See()) {
				return nil
			}
			text := msg.Sprintf("The kubelet registers as %s, but its credentials are for node %s. kube-apiserver rejects its requests.", at.Value("name"), at.Value("credential"))
			p.Report(analyze.Finding{Subject: "node name", Severity: report.High, ObservedAt: n.Since(at), Text: cmp.Or(byHostname(p, at.Value("name"), at.Value("credential")), text),
				Evidence: []analyze.Evidence{at.See()}, Defect: defect.Renamed{Was: at.Value("credential"), Is: at.Value("name")}})
			return nil
		}
	}
	name, at, ok := ownName(p)
	if !ok {
		return nil
	}
	if n, err := pki.Files.Try(p, p.Node()); err == nil {
		for _, c := range n.ByRole(pki.KubeletClient) {
			if c.Cert() == nil {
				continue
			}
			was, isNode := strings.CutPrefix(c.Cert().Subject.CommonName, "system:node:")
			if !isNode {
				continue
			}
			if !sameName(name, was) && !ofAnotherNode(p, name, was, time.Time{}, at, analyze.Expect(c.Ref(), c.Cert().Subject.CommonName)) {
				p.Report(analyze.Finding{Subject: "node name", Severity: report.High, Confidence: report.Probable,
					Text:     cmp.Or(byHostname(p, name, was), msg.Sprintf("The node is now named %s, but the kubelet's credentials are for node %s. kube-apiserver rejects its requests.", name, was)),
					Evidence: []analyze.Evidence{at, analyze.Expect(c.Ref(), c.Cert().Subject.CommonName)}, Defect: defect.Renamed{Was: was, Is: name}})
			}
			return nil
		}
	}
	all, err := config.ControlPlane.Try(p, p.Node())
	if err != nil {
		p.UnknownErr(bundle.KindManifests, p.Node(), err)
		return nil
	}
	etcd := all.Of(component.Etcd)
	if layout.Of(p.Node()).HasServer() { // its member is not named after the node alone
		p.Unknown(bundle.KindPKI, p.Node(), bundle.NotCollected, "the kubelet's client certificate")
		return nil
	} else if etcd.Pod == nil {
		return nil
	}
	if f, ok := etcd.Flag("name"); ok && !f.Dynamic && f.Value != "" && !sameName(name, f.Value) {
		p.Report(analyze.Finding{Subject: "node name", Severity: report.High, Confidence: report.Probable,
			Text:     msg.Sprintf("The node is now named %s, but the etcd manifest was generated for %s.", name, f.Value),
			Evidence: []analyze.Evidence{at, analyze.Expect(f.Ref, f.Text())}})
	}
	return nil
}

// byHostname says that the kubelet has its new name from the host. It returns "" unless that is known.
func byHostname(p *analyze.Pass, name, credential string) msg.Text {
	flags, _ := kubelet.CommandLine.Try(p, p.Node())
	h, err := host.Hostname.Try(p, p.Node())
	if override, _ := flags.Get("hostname-override"); err != nil || override.Value != "" || !strings.EqualFold(h.Excerpt, name) {
		return ""
	}
	return msg.Sprintf("The host name is now %s, but the kubelet's credentials are for node %s. kube-apiserver rejects its requests.", name, credential)
}

// ofAnotherNode reports credentials for a Node that is another machine. The host has not been renamed then.
func ofAnotherNode(p *analyze.Pass, name, credential string, since time.Time, seen ...analyze.Evidence) bool {
	nodes, err := quorum.Nodes.Try(p, nil)
	if err != nil {
		return false
	}
	own, other := nodes.Find(name), nodes.Find(credential)
	if own == nil || other == nil || len(own.Addresses) == 0 || slices.ContainsFunc(own.Addresses, func(a string) bool { return slices.Contains(other.Addresses, a) }) {
		return false
	}
	p.Report(analyze.Finding{Subject: "node name", Severity: report.High, ObservedAt: since, Evidence: seen, Defect: defect.ForeignKubelet{Of: credential},
		Text: msg.Sprintf("The kubelet uses the credentials of another node, %s. kube-apiserver rejects its requests for %s.", credential, name)})
	return true
}

// ownName is the name under which the kubelet registers: a flag's, else the
// host's. Without the kubelet's flags nobody knows.
func ownName(p *analyze.Pass) (name string, at analyze.Evidence, ok bool) {
	fl, err := kubelet.CommandLine.Try(p, p.Node())
	if f, set := fl.Get("hostname-override"); set && f.Value != "" {
		return f.Value, analyze.See(f.Ref, "--hostname-override="+f.Value), true
	}
	h, herr := host.Hostname.Try(p, p.Node())
	switch {
	case herr != nil:
		p.Unknown(bundle.KindHost, p.Node(), bundle.NotCollected, "the hostname")
	case err != nil && !bundle.IsAbsent(err):
		p.Unknown(bundle.KindKubelet, p.Node(), bundle.NotCollected, "the kubelet's flags, which may override the hostname")
	default:
		return h.Excerpt, h, true
	}
	return "", at, false
}

// sameName compares two names of a machine, of which one may lack the domain.
func sameName(a, b string) bool {
	x, _, _ := strings.Cut(strings.ToLower(a), ".")
	y, _, _ := strings.Cut(strings.ToLower(b), ".")
	return x == y
}
