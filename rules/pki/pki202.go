package pki

import (
	"fmt"
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/kubeconfig"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/logs"
	"coldplane/analyze/objects"
	creds "coldplane/analyze/pki"
	"coldplane/analyze/provenance"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/bundle/decode/spki"
	"coldplane/internal/model/component"
	"coldplane/internal/model/function"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "PKI202", Name: "certificate-not-trusted-by-verifier", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Critical, report.High, report.Medium},
	Component:  component.PKI, Reason: reason.CertificateUntrusted,
	Doc: analyze.Doc{
		Title: "A certificate is not signed by a CA that its peer trusts",
		Why: "A component trusts the CA file that its own flag names, not the file next to the certificate. A CA that was created again has the same " +
			"name but a different key, so subjects and issuers look right while every handshake fails. The server may log that the client sent no " +
			"certificate even though the client has one, so this check compares the files.",
		Fix: "Find the cluster's real CA, which is the one that most nodes and kubeconfigs have. Restore it at the path that the verifier reads, or issue the " +
			"certificate again from it. Keep the old files.",
		Links: []string{docPKI}, Since: "v0.1",
	},
	Needs:    []analyze.Need{creds.Joined},
	Uses:     []analyze.Need{function.OfCluster, quorum.Joined, objects.Any, logs.OnNode, kubelet.File, health.OnNode, provenance.OfNode},
	Run:      notTrusted,
	Fallback: said.Reports(),
})

func notTrusted(p *analyze.Pass) error {
	cl, _ := creds.Joined.In(p)
	seen := map[string]bool{}
	for _, n := range cl.Nodes {
		for _, a := range n.CAs {
			unreadableCA(p, a, seen)
		}
		signers(p, n)
		rejectedByWorker(p, cl, n)
		kubeletRejected(p, cl, n)
		rejectedByPods(p, cl, n)
	}
	failed := map[*creds.Credential][]*creds.Check{}
	var order []*creds.Credential
	for _, ch := range cl.Checks {
		if ch.Chain.OK || ch.Chain.NoCA {
			continue
		}
		if failed[ch.Cred] == nil {
			order = append(order, ch.Cred)
		}
		failed[ch.Cred] = append(failed[ch.Cred], ch)
	}
	for _, c := range order {
		f := untrusted(c, failed[c])
		f.Defect, f.Args.Change = otherFile(cl, failed[c][0])
		if c.Config != nil && c.Config.Role == kubeconfig.SuperAdmin && apiWorks(p) { // it is kept for emergencies
			f.Kind = report.Risk
		}
		if c.Role == creds.EtcdPeer && hasNoPeer(p) && apiWorks(p) {
			f.Kind, f.Severity, f.Text = report.Risk, report.Medium, msg.Sentences(f.Text, msg.Text("Nothing fails until etcd gets a second member."))
		}
		p.Report(f)
	}
	for _, c := range cl.Without {
		p.Unknown(bundle.KindPKI, c.Node, bundle.NotCollected, "the CA that verifies "+c.Name())
	}
	for _, n := range cl.Nodes {
		for _, c := range n.Credentials {
			if c.Source.Err != nil && !bundle.IsAbsent(c.Source.Err) {
				p.UnknownErr(bundle.KindPKI, n.Node, c.Source.Err)
			}
		}
	}
	return nil
}

// hasNoPeer reports that etcd is known to have one member.
func hasNoPeer(p *analyze.Pass) bool {
	v, err := quorum.Joined.Try(p, nil)
	return err == nil && len(v.Clusters) == 1 && !v.Clusters[0].Partial && len(v.Clusters[0].Members) == 1 &&
		slices.ContainsFunc(v.Clusters[0].Sources, func(s *quorum.Source) bool { return s.Kind != quorum.Flags }) // the first member's flags name only itself
}

func untrusted(c *creds.Credential, checks []*creds.Check) analyze.Finding {
	sev := report.Critical
	switch {
	case c.Role == creds.EtcdHealthcheck:
		sev = report.Medium
	case isCopy(c), c.Config != nil && (c.Config.Role == kubeconfig.Admin || c.Config.Role == kubeconfig.SuperAdmin || c.Config.Role == kubeconfig.Other):
		sev = report.High
	}
	ch := checks[0]
	conf := report.Certain
	if ch.Assumed {
		conf = report.Probable
	}
	ev := []analyze.Evidence{analyze.See(c.Ref(), fmt.Sprintf("issuer %q, authority key id %x", c.Cert().Issuer.String(), c.Cert().AuthorityKeyId))}
	var who []string
	for _, x := range checks {
		w := x.CA.Use.Process
		if w == "" {
			w = x.CA.Name()
		}
		if slices.Contains(who, w) {
			continue
		}
		who = append(who, w)
		text := "no certificate"
		if cs := x.CA.Certs(); len(cs) > 0 {
			text = fmt.Sprintf("trusts %q, key id %x", cs[0].Subject.String(), cs[0].SubjectKeyId)
		}
		if len(ev) < 6 {
			ev = append(ev, analyze.Expect(x.CA.Source.Ref, text))
			if !x.CA.Use.Ref.IsZero() && x.CA.Use.Ref != x.CA.Source.Ref {
				ev = append(ev, analyze.Context(x.CA.Use.Ref, x.CA.Use.Flag))
			}
		}
	}
	ev = append(ev, users(c)...)
	first, why := msg.List(who, 0), msg.Sprintf("Verification fails because %s.", ch.Chain.Message)
	if len(who) > 2 { // too many for the headline
		first, why = msg.List(who, 1), msg.Sprintf("%s reject it because %s.", first, ch.Chain.Message)
	}
	return analyze.Finding{
		Node: c.Node, Subject: c.Name(), Args: report.Args{Path: c.Source.Path}, Severity: sev, Confidence: conf,
		Text:     msg.Sentences(msg.Sprintf("Certificate %s is not trusted by %s.", withUser(c), first), why),
		Evidence: ev,
	}
}

// unreadableCA reports a CA file in use that holds no readable certificate.
func unreadableCA(p *analyze.Pass, a *creds.CA, seen map[string]bool) {
	key := a.Node.Name + "\x00" + a.Source.Path + "\x00" + a.Source.Name
	switch {
	case seen[key] || a.Config != nil && (a.Config.Role == kubeconfig.Copy || a.Config.Role == kubeconfig.Other):
		return
	case a.Source.Err != nil:
		if !bundle.IsAbsent(a.Source.Err) {
			p.UnknownErr(bundle.KindPKI, a.Node, a.Source.Err)
		}
		return
	case a.Source.PEM.Marker != "":
		p.Unknown(bundle.KindPKI, a.Node, bundle.Redacted, a.Source.Path)
		return
	case len(a.Certs()) > 0:
		if b := a.Refused(); b != nil {
			seen[key] = true
			refusedCA(p, a, b)
		}
		return
	}
	seen[key] = true
	why, ref := a.Source.NothingMessage(), a.Source.Ref
	if bs := a.Source.Certificates(); len(bs) > 0 {
		ref = a.Source.Line(bs[0])
	}
	ev := []analyze.Evidence{analyze.See(ref, why.String())}
	if !a.Use.Ref.IsZero() && a.Use.Ref != ref {
		ev = append(ev, analyze.Context(a.Use.Ref, a.Use.Flag))
	}
	what := msg.Sprintf("CA file %s", a.Name())
	if a.Config != nil && a.Config.CA.Inline {
		what = msg.Sprintf("The CA data in %s", a.Name())
	}
	p.Report(analyze.Finding{
		Node: a.Node, Subject: a.Name(), Args: report.Args{Path: a.Source.Path}, Severity: report.Critical,
		Text:     msg.Sprintf("%s contains no readable certificate. Every certificate that is verified against it is rejected. Reason: %s.", what, why),
		Evidence: ev,
	})
}

// refusedCA reports a CA file with a block at which its reader gives up.
func refusedCA(p *analyze.Pass, a *creds.CA, b *spki.Block) {
	who := msg.Plain(a.Use.Process)
	if who == "" {
		who = msg.Text("the process that loads it")
	}
	why := msg.Sprintf("a %s block is among the certificates", b.Label)
	if b.Err != nil {
		why = msg.Plain(b.Err.Error())
	}
	ev := []analyze.Evidence{analyze.See(a.Source.Line(b), why.String())}
	if !a.Use.Ref.IsZero() {
		ev = append(ev, analyze.Context(a.Use.Ref, a.Use.Flag))
	}
	p.Report(analyze.Finding{
		Node: a.Node, Subject: a.Name(), Args: report.Args{Path: a.Source.Path}, Severity: report.Critical,
		Text:     msg.Sprintf("CA file %s has an invalid PEM block, so %s cannot start with it. Reason: %s.", a.Name(), who, why),
		Evidence: ev,
	})
}
