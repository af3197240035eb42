package pki

import (
	"time"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/bundle/decode/spki"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// expiredCache reports the supervisor's serving certificate of k3s or RKE2. The server renews its
// other certificates when it starts, and some releases leave this one out.
func expiredCache(p *analyze.Pass, n *bundle.Node, now time.Time) {
	l := layout.Of(n)
	f, err := n.Stat(l.PKIPath(distro.DynamicCert))
	if l.Kubeadm || err != nil {
		return
	}
	text, err := f.Within(bundle.MaxFile)
	if err != nil {
		if bundle.ReasonOf(err).Flawed() { // older bundles only list the file
			p.UnknownErr(bundle.KindPKI, n, err)
		}
		return
	}
	blocks := spki.Parse(distro.DynamicCertPEM(text)).Blocks
	if len(blocks) == 0 || blocks[0].Cert == nil || !now.After(blocks[0].Cert.NotAfter) {
		return
	}
	end := blocks[0].Cert.NotAfter
	p.Report(analyze.Finding{Node: n, Subject: distro.DynamicCert, Severity: report.High, Reason: reason.CachedCertificateExpired, ObservedAt: end,
		Args:     report.Args{Path: f.Origin, Expires: end},
		Text:     msg.Sprintf("The supervisor's serving certificate in %s expired at %s.", distro.DynamicCert, bundle.FormatTime(end)),
		Evidence: []analyze.Evidence{analyze.See(f.Ref(), "notAfter "+bundle.FormatTime(end))},
		Defect:   defect.CachedExpiry{Path: f.Origin}})
}
