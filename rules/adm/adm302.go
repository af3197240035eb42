package adm

import (
	"fmt"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "ADM302", Name: "encryption-configuration-differs", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.High, report.Medium, report.Low},
	Component:  component.APIServer, Reason: reason.EncryptionConfigDiffers,
	Latent: true,
	Doc: analyze.Doc{
		Title: "Encryption at rest differs between API servers or is only partly applied",
		Why: "Each API server encrypts with the first provider in its own configuration. If the order differs, one API server may not be able to read what another " +
			"wrote after the next key rotation. Objects that were written before encryption was enabled stay unencrypted until they are rewritten.",
		Fix: "Put the same encryption configuration on every control-plane node, and restart the API servers one at a time. Then rewrite all objects of the " +
			"resources that it lists. Migrate from KMS v1 to v2.",
		Links: []string{
			"https://kubernetes.io/docs/tasks/administer-cluster/encrypt-data/", "https://github.com/kubernetes/kubernetes/issues/112001",
		},
		Since: "v0.1",
	},
	Wants: []analyze.Need{encryption, objects.Cluster},
	Run:   unevenEncryption,
})

// serverConfig is the encryption configuration of one node's API server.
type serverConfig struct {
	node *bundle.Node
	*encryptionConfig
}

func unevenEncryption(p *analyze.Pass) error {
	var all []serverConfig
	servers := false
	for _, n := range p.Nodes() {
		c, err := encryption.Try(p, n)
		if err != nil {
			if bundle.ReasonOf(err) != bundle.NotCollected || servers {
				p.UnknownErr(bundle.KindFiles, n, err)
			}
			continue
		}
		if !c.NoServer {
			servers = true
			all = append(all, serverConfig{n, c})
		}
	}
	if len(all) == 0 {
		p.Unknown(bundle.KindFiles, nil, bundle.NotCollected, "the input has no encryption configuration of an API server")
		return nil
	}
	differing(p, all)
	kmsV1(p, all)
	if len(all[0].Rules) == 0 {
		return nil
	}
	set, err := objects.Cluster.Try(p, nil)
	if err != nil {
		p.UnknownErr(bundle.KindStore, nil, err)
		return nil
	}
	leftovers(p, all[0], set)
	return nil
}

// order is the provider lists in a line per rule: names only.
func (c *encryptionConfig) order() msg.Text {
	var rules []string
	for _, r := range c.Rules {
		var ps []string
		for _, x := range r.Providers {
			ps = append(ps, strings.TrimSuffix(x.Kind+" "+strings.Join(x.Keys, "+"), " "))
		}
		rules = append(rules, strings.Join(slices.Sorted(slices.Values(r.Resources)), ",")+": "+strings.Join(ps, ", "))
	}
	if len(rules) == 0 {
		return msg.Text("no encryption")
	}
	return msg.Plain(strings.Join(rules, "; "))
}

// differing reports API servers whose provider lists are not those of the
// first. A key that one has at the end and another not yet is a rotation
// under way only if both still write with the same one.
func differing(p *analyze.Pass, all []serverConfig) {
	for _, c := range all[1:] {
		a, b := all[0], c
		if a.order().String() == b.order().String() {
			continue
		}
		sev := report.High
		what := msg.Text("They encrypt with different keys.")
		switch {
		case a.writes() != b.writes() && a.readsAllOf(b.encryptionConfig) && b.readsAllOf(a.encryptionConfig):
			sev, what = report.Medium, msg.Text("Each can read what the other writes, as during a key rotation. Finish the rotation before the next change.")
		case a.writes() == b.writes():
			sev, what = report.Low, msg.Text("They encrypt with the same key, as during a key rotation. Do not continue until all have the same file.")
		}
		p.Report(analyze.Finding{Node: c.node, Subject: "encryption configuration", Severity: sev,
			Text:     msg.Sprintf("The encryption configuration of kube-apiserver differs from the one on %s. This node has [%s], and %s has [%s]. %s", a.node.Name, b.order(), a.node.Name, a.order(), what),
			Evidence: []analyze.Evidence{analyze.See(c.Ref, b.order().String()), analyze.Expect(a.Ref, a.order().String())}})
	}
}

// readsAllOf reports whether what another API server writes can be read here.
func (c *encryptionConfig) readsAllOf(o *encryptionConfig) bool {
	for _, side := range []*encryptionConfig{c, o} {
		for _, r := range side.Rules {
			for _, resource := range r.Resources {
				kind, key := "identity", ""
				if w := o.rule(resource); w != nil && len(w.Providers) > 0 {
					kind = w.Providers[0].Kind
					if len(w.Providers[0].Keys) > 0 {
						key = w.Providers[0].Keys[0]
					}
				}
				if !c.reads(resource, kind, key) {
					return false
				}
			}
		}
	}
	return true
}

// writes is what encrypts each rule's resources.
func (c *encryptionConfig) writes() string {
	var out []string
	for _, r := range c.Rules {
		if len(r.Providers) > 0 {
			x := r.Providers[0]
			key := ""
			if len(x.Keys) > 0 {
				key = x.Keys[0]
			}
			out = append(out, strings.Join(slices.Sorted(slices.Values(r.Resources)), ",")+"="+x.Kind+":"+key)
		}
	}
	return strings.Join(out, ";")
}

func kmsV1(p *analyze.Pass, all []serverConfig) {
	for _, c := range all {
		for _, r := range c.Rules {
			for _, x := range r.Providers {
				if x.Kind == "kms" && x.V1 {
					p.Report(analyze.Finding{Node: c.node, Subject: "kms v1", Severity: report.Medium,
						Text:     msg.Sprintf("KMS provider %s uses the KMS v1 API, which is deprecated since 1.28. It is disabled by default since 1.29.", strings.Join(x.Keys, ", ")),
						Evidence: []analyze.Evidence{analyze.See(c.Ref, "kms "+strings.Join(x.Keys, ", "))}})
					return
				}
			}
		}
	}
}

// leftovers compares what the configuration asks for with what is stored.
func leftovers(p *analyze.Pass, c serverConfig, set *objects.Set) {
	for _, t := range set.Store.Types {
		if t.Live == 0 || t.Type == etcdstore.Foreign {
			continue
		}
		resource := etcdstore.Resource(t.Type)
		r := c.rule(groupResource(t.Type))
		if r == nil || len(r.Providers) == 0 {
			continue
		}
		var clear, enc int64
		for _, f := range t.Formats {
			if f.Encoding == etcdstore.Encrypted {
				enc += f.Live
			} else {
				clear += f.Live
			}
		}
		identity := r.Providers[0].Kind == "identity"
		switch {
		case !identity && clear > 0:
			p.Report(analyze.Finding{Subject: "stored " + resource, Severity: report.Medium,
				Text:     msg.Count(int(clear), "%d of %d %s is unencrypted in etcd. It was written before encryption with %s was enabled.", "%d of %d %s are unencrypted in etcd. They were written before encryption with %s was enabled.", clear+enc, resource, r.Providers[0].Kind),
				Evidence: []analyze.Evidence{analyze.See(set.DB.Ref(), fmt.Sprintf("%s: %d unencrypted, %d encrypted", t.Type, clear, enc)), analyze.Expect(c.Ref, c.order().String())},
				Fix:      []report.Step{look.Do(msg.Sprintf("Rewrite all %s with kubectl replace. Each is then stored with the first provider.", resource))}})
		case identity && enc > 0:
			p.Report(analyze.Finding{Subject: "stored " + resource, Severity: report.Medium,
				Text:     msg.Count(int(enc), "%d of %d %s is still encrypted, although identity is the first provider. Keep the keys until it is rewritten.", "%d of %d %s are still encrypted, although identity is the first provider. Keep the keys until they are rewritten.", clear+enc, resource),
				Evidence: []analyze.Evidence{analyze.See(set.DB.Ref(), fmt.Sprintf("%s: %d unencrypted, %d encrypted", t.Type, clear, enc)), analyze.Expect(c.Ref, c.order().String())}})
		}
	}
}
