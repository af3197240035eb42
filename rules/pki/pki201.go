package pki

import (
	"fmt"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/kubeconfig"
	creds "coldplane/analyze/pki"
	"coldplane/analyze/provenance"
	"coldplane/bundle"
	"coldplane/bundle/decode/spki"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "PKI201", Name: "certificate-key-mismatch", Scope: analyze.PerNode,
	Severities: []report.Severity{report.Critical, report.Medium},
	Component:  component.PKI, Reason: reason.KeyMismatch,
	Doc: analyze.Doc{
		Title: "A certificate does not match its private key",
		Why: "The process that loads the pair fails at its next start or reload with \"private key does not match public key\", or with a PEM error if " +
			"the certificate is unreadable. This happens when only one of the two files is restored, copied from another node or issued again. The " +
			"check compares public key fingerprints, and the private key never appears in the evidence.",
		Fix:   "Restore the matching certificate or key, or issue the pair again. Keep the old files. Never delete or regenerate the certificate or key of a CA.",
		Links: []string{docPKI}, Since: "v0.1",
	},
	Needs:    []analyze.Need{creds.Files},
	Wants:    []analyze.Need{provenance.OfNode},
	Run:      pairMismatch,
	Fallback: said.Doubted(),
})

func pairMismatch(p *analyze.Pass) error {
	n, _ := creds.Files.In(p)
	for _, c := range n.Credentials {
		if isCopy(c) || c.Role == creds.SigningCA {
			continue
		}
		onePair(p, c)
	}
	for _, c := range n.CAPairs() {
		onePair(p, c)
	}
	return nil
}

func onePair(p *analyze.Pass, c *creds.Credential) {
	switch {
	case c.Source.Err != nil:
		if !bundle.IsAbsent(c.Source.Err) {
			p.UnknownErr(bundle.KindPKI, c.Node, c.Source.Err)
		}
		return
	case c.Source.PEM.Marker != "":
		p.Unknown(bundle.KindPKI, c.Node, bundle.Redacted, c.Source.Path)
		return
	case c.Source.PEM.Empty && c.Config != nil && c.Config.Role == kubeconfig.Kubelet:
		return // an empty one of the kubelet is PKI302
	case c.Cert() == nil:
		unparsable(p, c)
		return
	}
	brokenChain(p, c)
	switch c.Key.State {
	case creds.KeyKnown:
	case creds.KeyAbsent: // an external CA, or STA202
		return
	case creds.KeyRedacted:
		p.Unknown(bundle.KindPKI, c.Node, bundle.Redacted, "the key of "+c.Name())
		return
	case creds.KeyEncrypted:
		p.Unknown(bundle.KindPKI, c.Node, bundle.Undecided, "the key of "+c.Name()+" is protected by a passphrase")
		return
	case creds.KeyUseless:
		uselessKey(p, c)
		return
	case creds.KeyDamaged:
		p.Unknown(bundle.KindPKI, c.Node, bundle.Damaged, "the key of "+c.Name()+": "+c.Key.Detail)
		return
	default:
		p.Unknown(bundle.KindPKI, c.Node, bundle.NotCollected, "the key of "+c.Name())
		return
	}
	if c.Leaf.SPKI == c.Key.SPKI || c.Role == creds.SigningCA && holds(c, c.Key.SPKI) {
		return
	}
	key := analyze.Expect(c.Key.Ref, fmt.Sprintf("key %s, public key %s %s", c.Key.Path, c.Key.Algorithm, c.Key.SPKI.Short()))
	cert := analyze.See(c.Ref(), fmt.Sprintf("certificate, public key %s %s; %s", c.Leaf.Algorithm, c.Leaf.SPKI.Short(), lifetime(c.Leaf)))
	text := msg.Sprintf("Certificate %s does not match its private key. The certificate has public key %s, but the private key belongs to %s.",
		withUser(c), c.Leaf.SPKI.Short(), c.Key.SPKI.Short())
	if a, b := c.Source.ModTime, c.Key.ModTime; !a.IsZero() && !b.IsZero() && a.Sub(b).Abs().Seconds() > 2 && ownTimes(p, c.Node) {
		by := msg.Duration(a.Sub(b).Abs())
		if b.After(a) {
			text = msg.Sentences(text, msg.Sprintf("The key is %s newer than the certificate.", by))
		} else {
			text = msg.Sentences(text, msg.Sprintf("The certificate is %s newer than the key.", by))
		}
	}
	ev := append([]analyze.Evidence{cert, key}, users(c)...)
	if !c.KeyUse.Ref.IsZero() {
		ev = append(ev, analyze.Context(c.KeyUse.Ref, c.KeyUse.Flag))
	}
	f := analyze.Finding{Subject: c.Name(), Args: keyArgs(c, c.Source.Path), Severity: report.Critical, Text: text, Evidence: ev}
	if f.Args.Path == "" {
		flags := []string{c.KeyUse.Flag}
		for _, u := range c.Users {
			flags = slices.Insert(flags, len(flags)-1, u.Flag)
		}
		f.Text = msg.Sentences(msg.Sprintf("%s are not a key pair.", msg.List(flags, 0)), text)
		f.Defect = defect.NotAKeyPair
	} else if keptByAdmin(p, c) {
		f.Defect, f.Text = defect.CAOverwritten{}, msg.Sentences(text, msg.Text("admin.conf still has the certificate of that key."))
	}
	p.Report(f)
}

// keptByAdmin reports that admin.conf trusts exactly the certificate of the cluster CA's key.
func keptByAdmin(p *analyze.Pass, c *creds.Credential) bool {
	n, _ := creds.Files.In(p)
	return c.Role == creds.SigningCA && c.Source.Path == "/etc/kubernetes/pki/ca.crt" && slices.ContainsFunc(n.CAs, func(a *creds.CA) bool {
		certs := a.Source.Certificates()
		return a.Config != nil && a.Config.Role == kubeconfig.Admin && len(certs) == 1 && certs[0].SPKI == c.Key.SPKI
	})
}

// keyArgs name the file to replace. They are empty if a flag takes the key from another place than
// beside the certificate: one of two flags is wrong then, and a new pair would not fix it.
func keyArgs(c *creds.Credential, file string) report.Args {
	name, ok := strings.CutSuffix(c.Source.Path, ".crt")
	if ok && c.KeyUse.Flag != "" && c.Key.Path != name+".key" {
		return report.Args{}
	}
	return report.Args{Path: file}
}

// ownTimes reports whether a node's files carry the times they had there.
func ownTimes(p *analyze.Pass, n *bundle.Node) bool {
	a, err := provenance.OfNode.Try(p, n)
	return err == nil && a.Times == ""
}

// holds reports whether any certificate of a CA file has the key: while a CA
// is being replaced the file holds the old and the new one.
func holds(c *creds.Credential, k spki.Fingerprint) bool {
	return slices.ContainsFunc(c.Rest, func(b *spki.Block) bool { return b.SPKI == k })
}

// unparsable reports a file in use that holds no certificate Go can read.
func unparsable(p *analyze.Pass, c *creds.Credential) {
	sev := report.Critical
	if c.Role == creds.EtcdHealthcheck {
		sev = report.Medium
	}
	why, ref := c.Source.NothingMessage(), c.Source.Ref
	switch {
	case c.Leaf != nil:
		why, ref = msg.Sprintf("the certificate cannot be parsed (%s)", c.Leaf.Err.Error()), c.Ref()
		if q := c.Leaf.Partial; q != nil {
			why = msg.Sprintf("the certificate cannot be parsed (%s; valid %s to %s, public key %s)",
				c.Leaf.Err.Error(), bundle.FormatTime(q.NotBefore), bundle.FormatTime(q.NotAfter), c.Leaf.SPKI.Short())
		}
	}
	var lost any
	if f, err := p.Node().Stat(c.Source.Path); err == nil && f.Size == 0 {
		lost = defect.FileLost{Path: c.Source.Path}
	}
	p.Report(analyze.Finding{
		Subject: c.Name(), Args: report.Args{Path: c.Source.Path}, Severity: sev, Defect: lost,
		Text:     msg.Sprintf("%s contains no usable certificate. Reason: %s.", withUser(c), why),
		Evidence: append([]analyze.Evidence{analyze.See(ref, why.String())}, users(c)...),
	})
}

// brokenChain reports a certificate behind the leaf that cannot be parsed. The
// owner of the file sends it all the same, and the other side hangs up.
func brokenChain(p *analyze.Pass, c *creds.Credential) {
	for _, b := range c.Rest {
		if b.Err == nil || b.Skipped || c.Role == creds.SigningCA { // of a CA file: PKI202
			continue
		}
		sev := report.Critical
		if c.Role == creds.EtcdHealthcheck {
			sev = report.Medium
		}
		p.Report(analyze.Finding{
			Subject: c.Name(), Args: report.Args{Path: c.Source.Path}, Severity: sev,
			Text:     msg.Sprintf("The certificate chain in %s is broken. Peers reject it, because a certificate after the first cannot be parsed (%s).", withUser(c), b.Err.Error()),
			Evidence: append([]analyze.Evidence{analyze.See(c.Source.Line(b), b.Err.Error())}, users(c)...),
		})
		return
	}
}

// uselessKey reports a key file that is there, was read, and holds no key.
func uselessKey(p *analyze.Pass, c *creds.Credential) {
	sev := report.Critical
	if c.Role == creds.EtcdHealthcheck {
		sev = report.Medium
	}
	ev := append([]analyze.Evidence{analyze.See(c.Key.Ref, c.Key.Detail)}, users(c)...)
	if !c.KeyUse.Ref.IsZero() {
		ev = append(ev, analyze.Context(c.KeyUse.Ref, c.KeyUse.Flag))
	}
	p.Report(analyze.Finding{
		Subject: c.Name(), Args: keyArgs(c, c.Key.Path), Severity: sev,
		Text:     msg.Sprintf("Certificate %s has no usable private key. %s cannot be loaded: %s.", withUser(c), c.Key.Path, c.Key.Detail),
		Evidence: ev,
	})
}
