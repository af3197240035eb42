package bun

import (
	"bytes"
	"fmt"
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "BUN103", Name: "secrets-in-the-input", Scope: analyze.PerNode,
	Severities: []report.Severity{report.High, report.Info},
	Component:  component.Evidence, Reason: reason.SecretsInInput,
	Latent: true,
	Doc: analyze.Doc{
		Title: "The input contains secrets or was redacted",
		Why:   "A raw disk image or snapshot contains every private key and every Secret. Do not attach it to a ticket. If keys were removed from the input, their checks use fingerprints or are skipped.",
		Fix:   "To share the input, create a bundle (coldplane collect) or scrub the database (coldplane scrub DB OUT). If a bundle that coldplane created contains keys, that is a bug. Do not share that bundle. Report the path of the file, without its content, to whoever supplied coldplane.",
		Links: []string{"https://kubernetes.io/docs/concepts/security/secrets-good-practices/"},
		Since: "v0.1",
	},
	Wants: []analyze.Need{objects.OnNode},
	Run:   secretsInside,
})

func secretsInside(p *analyze.Pass) error {
	n := p.Node()
	var keys []*bundle.File
	redacted, files := 0, 0
	l := layout.Of(n)
	for _, pattern := range slices.Concat([]string{l.PKIPath("*.key"), l.PKIPath("etcd/*.key")}, l.Kubeconfigs, l.LoosePKI, []string{"/root/.kube/config", "/var/lib/kubelet/pki/*.pem", "/etc/ssl/etcd/ssl/*.pem"}) {
		for _, f := range n.Glob(pattern) {
			if !f.Mode.IsRegular() {
				continue
			}
			b, err := f.Within(bundle.MaxFile)
			if err != nil {
				continue
			}
			files++
			switch {
			case bytes.Contains(b, []byte("PRIVATE KEY-----")), bytes.Contains(b, []byte("client-key-data: LS0t")), bytes.Contains(b, []byte(`"client-key-data":"LS0t`)):
				keys = append(keys, f)
			case bytes.Contains(b, []byte("REDACTED")), bytes.Contains(b, []byte("REMOVED")), bytes.Contains(b, []byte("removed")):
				redacted++
			}
		}
	}
	secrets, scrubbed := 0, false
	var sref bundle.Ref
	if set, err := objects.OnNode.Try(p, n); err == nil {
		if secrets = plainSecrets(set.Store); secrets > 0 {
			sref, scrubbed = set.DB.Ref(), set.DB.Scrubbed()
		}
	}
	if files == 0 && sref.IsZero() {
		p.Unknown(bundle.KindFiles, n, bundle.NotCollected, "no keys, kubeconfigs or database in the input")
		return nil
	}
	switch {
	case len(keys) > 0:
		sev := report.Info
		if keys[0].Input != nil && keys[0].Input.Format == bundle.FormatBundle {
			sev = report.High
		}
		f := analyze.Finding{Subject: "private keys", Severity: sev, Text: msg.Count(len(keys), "The input contains %d private key.", "The input contains %d private keys.")}
		for _, k := range keys[:min(len(keys), 5)] {
			f.Evidence = append(f.Evidence, analyze.Context(k.Ref(), "contains a private key"))
		}
		f.Evidence[0].Role = report.RoleSubject
		p.Report(f)
	case redacted > 0:
		p.Report(analyze.Finding{Subject: "private keys", Severity: report.Info, Text: msg.Count(redacted, "Private keys were removed from %d file. Key pairs are checked by fingerprint where possible.", "Private keys were removed from %d files. Key pairs are checked by fingerprint where possible."),
			Evidence: []analyze.Evidence{analyze.See(n.Ref("/etc/kubernetes/pki"), "keys removed")}})
	}
	if secrets > 0 {
		text := msg.Count(secrets, "The etcd database contains %d Secret that is not encrypted at rest.", "The etcd database contains %d Secrets that are not encrypted at rest.")
		if scrubbed {
			text = msg.Count(secrets, "The etcd database is a scrubbed copy. The data of %d Secret was overwritten.", "The etcd database is a scrubbed copy. The data of %d Secrets was overwritten.")
		}
		p.Report(analyze.Finding{Subject: "Secrets", Severity: report.Info, Text: text,
			Evidence: []analyze.Evidence{analyze.See(sref, fmt.Sprintf("Secrets: %d", secrets))}})
	}
	return nil
}

// plainSecrets counts the Secrets that are not encrypted at rest.
func plainSecrets(s *etcdstore.Store) (n int) {
	for _, t := range s.Types {
		if t.Type != "secrets" {
			continue
		}
		for _, f := range t.Formats {
			if f.Encoding == etcdstore.Protobuf || f.Encoding == etcdstore.JSON {
				n += int(f.Live)
			}
		}
	}
	return n
}
