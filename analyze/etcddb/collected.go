package etcddb

import (
	"encoding/json"
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/etcddir"
	"coldplane/bundle"
	"coldplane/bundle/hostfacts"
)

// Collected is what a collector saw of a node's databases before it overwrote
// their values.
type Collected struct {
	Ref   bundle.Ref
	Files []hostfacts.EtcdFacts
}

// Of returns the digest of a database, nil without one.
func (c *Collected) Of(d *DB) *hostfacts.StoreDigest {
	for i := range c.Files {
		f := &c.Files[i]
		if d.Dir != nil && f.Origin == d.Dir.Path || f.Origin == d.File.Origin || d.File.Origin == hostfacts.SnapshotPath && f.Consistency == "rpc-snapshot" {
			if f.Digest != nil {
				return f.Digest
			}
		}
	}
	return nil
}

// Locked reports whether the collector found a running etcd on a directory. c may be nil.
func (c *Collected) Locked(d *etcddir.Dir) bool {
	return c != nil && slices.ContainsFunc(c.Files, func(f hostfacts.EtcdFacts) bool { return f.Locked && (f.Origin == d.Path || f.Origin == d.Resolved) })
}

// CollectedOn reads a node's etcd/facts.json.
var CollectedOn = &analyze.Fact[*Collected]{
	Name:    "etcddb.collected",
	Kinds:   []bundle.Kind{bundle.KindStore},
	Compute: func(c *analyze.Ctx) (*Collected, error) { return collected(c.Node()) },
}

func collected(n *bundle.Node) (*Collected, error) {
	f, err := n.Stat(hostfacts.EtcdFactsPath)
	if err != nil {
		return nil, analyze.Missing(bundle.KindStore, n.Name, bundle.NotCollected, "no database summary was collected")
	}
	b, err := f.Within(bundle.MaxFile)
	if err != nil {
		return nil, err
	}
	out := &Collected{Ref: f.Ref()}
	if err := json.Unmarshal(b, &out.Files); err != nil {
		return nil, &bundle.MissingError{Evidence: f.Origin, Node: n.Name, Reason: bundle.Damaged, Detail: err.Error(), Ref: f.Ref()}
	}
	return out, nil
}

// streamed reports whether the node's snapshot came from the collector, as opposed to
// a file that someone saved earlier.
func streamed(n *bundle.Node) bool {
	c, err := collected(n)
	return err == nil && !slices.ContainsFunc(c.Files, func(f hostfacts.EtcdFacts) bool { return f.Origin == hostfacts.SnapshotPath })
}
