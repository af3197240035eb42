package adm

import (
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/event"
	"coldplane/internal/model/health"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// whereKeyIs looks for the keys that a node's configuration lacks: in its API server's memory, and on the other nodes.
func whereKeyIs(p *analyze.Pass, set *objects.Set, n *bundle.Node, own *encryptionConfig) defect.KeyMissing {
	d := defect.KeyMissing{Node: n.Name}
	if own.Rules != nil {
		d.File = own.Ref.Origin
		up, outdated := runsWith(p, n, own)
		d.Loaded = up && outdated
	}
	for _, other := range p.Nodes() {
		c, err := encryption.Try(p, other)
		if err != nil || c.NoServer || c.Plugins != nil || !c.readsAll(set) || slices.ContainsFunc(own.Names(), func(key msg.Text) bool { return !slices.Contains(c.Names(), key) }) {
			continue
		}
		// Names are all that a bundle has of keys. Only an API server that works with the file shows that they are the right ones.
		if up, outdated := runsWith(p, other, c); up && !outdated {
			d.From, d.FromFile = other.Name, c.Ref.Origin
			break
		}
	}
	return d
}

// runsWith reports that a node's API server is up, and that it started before its configuration was last written.
// up is false unless both times are known.
func runsWith(p *analyze.Pass, n *bundle.Node, c *encryptionConfig) (up, outdated bool) {
	h, err := health.OnNode.Try(p, n)
	file, statErr := n.Stat(c.Ref.Origin)
	if err != nil || statErr != nil {
		return false, false
	}
	api := h.Of(component.APIServer)
	return api.Now().State == health.Up && !api.Started().IsZero() && !file.ModTime.IsZero(), file.ModTime.Unix() > api.Started().Unix()
}

// readsAll reports that the configuration has a provider for every stored value.
func (c *encryptionConfig) readsAll(set *objects.Set) bool {
	for _, t := range set.Store.Types {
		for _, f := range t.Formats {
			provider := f.Provider
			if f.Encoding != etcdstore.Encrypted {
				provider = "identity"
			}
			if f.Live > 0 && t.Type != etcdstore.Foreign && !c.reads(groupResource(t.Type), provider, f.Key) {
				return false
			}
		}
	}
	return true
}

// replacedKey reports an API server that has a key of every stored name, and still fails to decrypt.
func replacedKey(p *analyze.Pass, n *bundle.Node, c *encryptionConfig) {
	l, err := logs.OnNode.Try(p, n)
	if err != nil || c.Rules == nil || c.Plugins != nil {
		return
	}
	hits := l.Events(signature.APIServer, event.WrongEncryptionKey)
	if len(hits) == 0 {
		return
	}
	last := hits[len(hits)-1]
	p.Report(analyze.Finding{Node: n, Subject: "secret of a key", Severity: report.Critical, Confidence: report.Probable, ObservedAt: l.Since(last),
		Args:     report.Args{Flag: "encryption-provider-config", Path: c.Ref.Origin},
		Text:     msg.Sprintf("kube-apiserver cannot decrypt objects in etcd, because a key in %s has their key's name and another secret.", c.Ref.Origin),
		Evidence: []analyze.Evidence{last.See(), analyze.Context(c.Ref, msg.Join(c.Names(), ", ").String())}, Defect: defect.KeyReplaced{File: c.Ref.Origin}})
}
