package pki

import (
	"time"

	"coldplane/analyze"
	creds "coldplane/analyze/pki"
	"coldplane/analyze/running"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "PKI102", Name: "certificate-expires-soon", Scope: analyze.PerCluster, Latent: true,
	Severities: []report.Severity{report.Critical, report.High, report.Medium, report.Low},
	Component:  component.PKI, Reason: reason.CertificateExpiresSoon,
	Doc: analyze.Doc{
		Title: "A certificate expires soon",
		Why: "Certificates that kubeadm issued are renewed only by a kubeadm upgrade or by kubeadm certs renew. If a cluster is not upgraded for a " +
			"year, the API server and the kubelets stop working on the same day. PKI103 checks CA certificates, and PKI302 checks the kubelet's " +
			"client certificate.",
		Fix: "Renew the certificates on every control plane node before they expire, and restart the control plane. With an external CA, have new certificates " +
			"signed.",
		Links: []string{docCerts, "https://github.com/enix/x509-certificate-exporter"}, Since: "v0.1",
	},
	Params: []analyze.Param{
		{Name: "high", Default: 14, Unit: "days", Source: "enix/x509-certificate-exporter, critical alert"},
		{Name: "medium", Default: 28, Unit: "days", Source: "enix/x509-certificate-exporter, warning alert"},
		{Name: "horizon", Default: 90, Unit: "days", Source: "about one Kubernetes minor release"},
		{Name: "together", Default: 48, Unit: "hours", Source: "nodes whose certificates expire within this time fail together"},
	},
	Needs:    []analyze.Need{creds.Joined},
	Wants:    []analyze.Need{running.Config},
	Run:      expiresSoon,
	Fallback: byTable(nil, stillValid),
})

// stillValid is soon for a certificate of which only the end is known.
func stillValid(p *analyze.Pass, left time.Duration) report.Severity {
	if left <= 0 { // PKI101
		return ""
	}
	return soon(p, left)
}

// soon weighs how long a certificate is still valid; "" when long enough.
func soon(p *analyze.Pass, left time.Duration) report.Severity {
	days := func(name string) time.Duration { return time.Duration(p.Param(name) * float64(day)) }
	switch {
	case left < days("high"):
		return report.High
	case left < days("medium"):
		return report.Medium
	case left < days("horizon"):
		return report.Low
	}
	return ""
}

func expiresSoon(p *analyze.Pass) error {
	cl, _ := creds.Joined.In(p)
	together := time.Duration(p.Param("together") * float64(time.Hour))
	for _, n := range cl.Nodes {
		now, ok := asOf(p, n.Node)
		if !ok {
			continue
		}
		listed(p, n.Node, printed(n), now, stillValid)
		for _, c := range n.Credentials {
			if kubeletOwn(c) || isCopy(c) || byPod(c) || c.Role == creds.SigningCA || unreadable(p, c) {
				continue
			}
			cert := c.Cert()
			left := cert.NotAfter.Sub(now)
			if left < 0 || now.Before(cert.NotBefore) { // PKI101
				continue
			}
			sev := soon(p, left)
			if sev == "" {
				continue
			}
			until := msg.Plain(bundle.FormatTime(cert.NotAfter))
			if life := cert.NotAfter.Sub(cert.NotBefore); life < 300*day {
				until = msg.Sprintf("%s (issued for %s)", until, msg.Duration(life))
			}
			validity, renewal := msg.Sprintf("It is valid until %s.", until), msg.Text("")
			if external := n.ExternalCA(); external && sev == report.Low {
				sev = report.Medium
				renewal = msg.Text("kubeadm cannot renew it, because the CA key is not on this node.")
			}
			if o := endsWith(cl, c, together); o != nil {
				sev = sev.Up()
				validity = msg.Sprintf("It is valid until %s, and the same certificate on %s expires %s.", until, o.Node.Name, within(o.Cert().NotAfter.Sub(cert.NotAfter)))
			}
			text := msg.Sentences(msg.Sprintf("Certificate %s expires in %s.", withUser(c), msg.Duration(left)), validity, renewal)
			if p.Target() != "" {
				sev = sev.Up()
			}
			if c.Role == creds.EtcdHealthcheck && sev.AtLeast(report.Medium) {
				sev = report.Medium // no probe uses it any more
			}
			p.Report(analyze.Finding{
				Node: n.Node, Subject: c.Name(), Severity: sev, Text: text, ObservedAt: cert.NotAfter, Args: report.Args{Path: c.Source.Path, Expires: cert.NotAfter},
				Evidence: append([]analyze.Evidence{analyze.See(c.Ref(), lifetime(c.Leaf))}, users(c)...),
				Defect:   expiryOf(n, c),
			})
		}
	}
	return nil
}

func within(d time.Duration) msg.Text {
	if d = d.Abs(); d < time.Hour {
		return msg.Text("within an hour of that")
	}
	return msg.Sprintf("within %s of that", msg.Duration(d))
}

// endsWith finds another node's certificate of the same name that ends at
// nearly the same time.
func endsWith(cl *creds.Cluster, c *creds.Credential, d time.Duration) *creds.Credential {
	for _, n := range cl.Nodes {
		if n.Node == c.Node {
			continue
		}
		for _, o := range n.ByRole(c.Role) {
			if o.Name() == c.Name() && o.Cert() != nil && o.Cert().NotAfter.Sub(c.Cert().NotAfter).Abs() <= d {
				return o
			}
		}
	}
	return nil
}
