package userrules

import (
	"fmt"

	"coldplane/analyze"
	"coldplane/analyze/pki"
	"coldplane/bundle"
	"coldplane/bundle/decode/spki"
	"coldplane/internal/model/component"
)

func certificateList() collection {
	return collection{typ: "Certificate", wants: pki.Files, items: func(v *view) (all []*item, more gap) {
		for _, n := range v.machines() {
			files, err := pki.Files.Try(v.pass, n)
			if err != nil {
				more = gapOf(bundle.KindPKI, n, err)
				continue
			}
			seen := map[string]bool{}
			add := func(s *pki.Source, blocks ...*spki.Block) {
				if seen[s.Path] || bundle.IsAbsent(s.Err) {
					return
				}
				seen[s.Path] = true
				if len(blocks) == 0 {
					blocks = []*spki.Block{nil}
				}
				for i, b := range blocks {
					it := v.certificate(n, s, b)
					if all = append(all, it); i > 0 {
						it.subject += fmt.Sprintf(" #%d", i+1)
					}
				}
			}
			for _, ca := range files.CAs {
				if ca.Config == nil { // a kubeconfig has a copy
					add(ca.Source, ca.Source.Certificates()...)
				}
			}
			for _, c := range files.Credentials {
				add(c.Source, c.Leaf)
			}
		}
		if len(all) == 0 && more == nil {
			more = missing(bundle.KindPKI, nil, bundle.NotCollected, "no certificates in the input")
		}
		return all, more
	}}
}

// certificate returns the item for a block, which is nil if the source has none.
func (v *view) certificate(n *bundle.Node, s *pki.Source, b *spki.Block) *item {
	it := &item{node: n, subject: s.Name, component: component.PKI}
	values := map[string]any{"name": s.Name, "node": n.Name, "path": s.Path}
	switch {
	case s.Err != nil:
		it.unseen = gapOf(bundle.KindPKI, n, s.Err)
	case b == nil && s.PEM.Marker != "":
		it.unseen = missing(bundle.KindPKI, n, bundle.Redacted, "removed before collection")
	case b == nil || b.Cert == nil:
		it.unseen = missing(bundle.KindPKI, n, bundle.Damaged, s.Nothing())
	default:
		c := b.Cert
		values["subject"], values["issuer"], values["sans"], values["isCA"] = c.Subject.String(), c.Issuer.String(), pki.Names(c), c.IsCA
		values["notBefore"], values["notAfter"] = c.NotBefore.UTC(), c.NotAfter.UTC()
		it.evidence = analyze.See(s.Line(b), c.Subject.String()+", valid until "+bundle.FormatTime(c.NotAfter))
	}
	it.value = v.record(values, it.unseen)
	return it
}
