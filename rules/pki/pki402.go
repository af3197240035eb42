package pki

import (
	"fmt"
	"slices"
	"strings"
	"time"

	certificatesv1 "k8s.io/api/certificates/v1"

	"coldplane/analyze"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/objects"
	creds "coldplane/analyze/pki"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "PKI402", Name: "kubelet-serving-certificate", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Medium, report.Low},
	Component:  component.Node, Reason: reason.InvalidCertificate,
	Doc: analyze.Doc{
		Title: "A kubelet's serving certificate has expired or is waiting for approval",
		Why: "metrics-server verifies this certificate, and so do kubectl logs and exec if --kubelet-certificate-authority is set. With " +
			"serverTLSBootstrap, the kubelet requests it with a CertificateSigningRequest, which kubeadm does not approve. Without " +
			"serverTLSBootstrap, the certificate is self-signed for one year, and only clients that skip verification can connect.",
		Fix: "With serverTLSBootstrap, approve the pending CertificateSigningRequests or install an approver. For a self-signed certificate, move kubelet.crt and " +
			"kubelet.key away and restart the kubelet, which creates new ones.",
		Links: []string{docCerts}, Since: "v0.1",
	},
	Params:   []analyze.Param{{Name: "pending", Default: 1, Unit: "hours", Source: "an automatic approver takes seconds"}},
	Needs:    []analyze.Need{creds.Joined},
	Wants:    []analyze.Need{kubelet.File, objects.Any},
	Uses:     []analyze.Need{logs.OnNode},
	Run:      kubeletServing,
	Fallback: said.Reports(),
})

func kubeletServing(p *analyze.Pass) error {
	cl, _ := creds.Joined.In(p)
	asked := false
	for _, n := range cl.Nodes {
		cfg, err := kubelet.File.Try(p, n.Node)
		bootstrap := err == nil && cfg.ServerTLSBootstrap
		asked = asked || bootstrap
		cs := n.ByRole(creds.KubeletServing)
		if len(cs) == 0 {
			reason := bundle.NotCollected
			if _, err := n.Node.Stat("/var/lib/kubelet/pki/kubelet.crt"); bundle.IsAbsent(err) {
				reason = bundle.Absent
			}
			p.Unknown(bundle.KindPKI, n.Node, reason, "the kubelet's serving certificate in /var/lib/kubelet/pki")
			continue
		}
		now, ok := asOf(p, n.Node)
		if !ok {
			continue
		}
		for _, c := range cs {
			if unreadable(p, c) {
				continue
			}
			if out := outside(c, now); out == nil || out != c.Leaf {
				continue
			}
			sev, what := report.Low, msg.Text("It is self-signed.")
			if bootstrap || c.Source.Path != creds.SelfSigned {
				sev, what = report.Medium, msg.Sprintf("Its issuer is %s.", c.Cert().Issuer.CommonName)
			}
			ev := []analyze.Evidence{analyze.See(c.Ref(), lifetime(c.Leaf))}
			if bootstrap {
				ev = append(ev, analyze.Context(cfg.Ref("/serverTLSBootstrap"), "serverTLSBootstrap: true"))
			}
			p.Report(analyze.Finding{Node: n.Node, Subject: c.Name(), Severity: sev, Evidence: ev, ObservedAt: c.Cert().NotAfter,
				Text: msg.Sentences(invalid(msg.Sprintf("The kubelet's serving certificate %s", c.Name()), c.Cert(), now), what)})
		}
	}
	pending(p, asked)
	return nil
}

// pending reports requests for serving certificates nobody decided on. They
// live in the store; asked says that some kubelet makes them.
func pending(p *analyze.Pass, asked bool) {
	s, err := objects.Any.Try(p, nil)
	now, ok := p.AsOf(nil)
	if err != nil || !ok {
		if asked {
			p.Unknown(bundle.KindStore, nil, bundle.NotCollected, "CertificateSigningRequests of signer "+certificatesv1.KubeletServingSignerName)
		}
		return
	}
	l := s.CSRs()
	if !l.Complete() {
		p.Unknown(bundle.KindStore, nil, bundle.Undecided, p.Render(l.UnreadText(msg.Plain("CertificateSigningRequests"))))
	}
	var ev []analyze.Evidence
	var nodes, names []string
	count := 0
	oldest := now
	for _, o := range l.Items {
		r := o.Value
		made := r.CreationTimestamp.Time
		node, patience := strings.TrimPrefix(r.Spec.Username, "system:node:"), time.Duration(p.Param("pending")*float64(time.Hour))
		if lacksCertificate(p, node) {
			patience = min(patience, 30*time.Second)
		}
		if r.Spec.SignerName != certificatesv1.KubeletServingSignerName || len(r.Status.Conditions) > 0 || len(r.Status.Certificate) > 0 ||
			now.Sub(made) < patience {
			continue
		}
		count, names = count+1, append(names, r.Name)
		if made.Before(oldest) {
			oldest = made
		}
		if !slices.Contains(nodes, node) {
			nodes = append(nodes, node)
		}
		if len(ev) < 5 {
			ev = append(ev, analyze.See(o.Ref, fmt.Sprintf("%s by %s, created %s, Pending", r.Name, r.Spec.Username, bundle.FormatTime(made))))
		}
	}
	if count == 0 {
		return
	}
	slices.Sort(nodes)
	p.Report(analyze.Finding{Subject: "kubelet serving requests", Severity: report.Medium, Evidence: ev, ObservedAt: oldest, Defect: defect.PendingCSRs{Names: names},
		Text: msg.Count(count,
			"%d kubelet serving certificate request is waiting for approval. It is from %s and has been Pending for %s. kubeadm does not approve these requests.",
			"%d kubelet serving certificate requests are waiting for approval. They are from %s, and the oldest has been Pending for %s. kubeadm does not approve these requests.",
			msg.List(nodes, 10), msg.Duration(now.Sub(oldest)))})
}

// lacksCertificate reports a node whose kubelet has rejected connections for want of a serving certificate.
func lacksCertificate(p *analyze.Pass, name string) bool {
	return slices.ContainsFunc(p.Nodes(), func(n *bundle.Node) bool {
		l, err := logs.OnNode.Try(p, n)
		return n.Name == name && err == nil && l.CountEvents(signature.Kubelet, event.NoServingCertificate) > 0
	})
}
