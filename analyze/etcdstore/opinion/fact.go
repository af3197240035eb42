package opinion

import (
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/health"
)

// MaxSize is the size in bytes up to which a database is shown to etcd's store.
const MaxSize = 1 << 30

// smallSize is the size below which etcd's store takes too little time to leave it out.
var smallSize int64 = 64 << 20

// maxAsked bounds the databases of one node that they are asked about.
const maxAsked = 4

// Fit reports whether a database may be shown to bbolt and etcd: its pages are
// sound, it is not too large, and its values are still etcd's.
func Fit(s *etcdstore.Store) bool { return sound(s) && s.File().Size() <= MaxSize }

func sound(s *etcdstore.Store) bool { return s != nil && s.Clean() && !s.Scrubbed() }

// OnNode is what bbolt and etcd say about the databases of a node; one that is not
// in the map was not asked about. The files of a running system are left out: they
// change while they are copied.
var OnNode = &analyze.Fact[map[*etcddb.DB]Opinion]{
	Name:  "etcddb.opinion",
	Kinds: []bundle.Kind{bundle.KindStore},
	Needs: []analyze.Need{etcddb.OnNode, health.OnNode},
	Compute: func(c *analyze.Ctx) (map[*etcddb.DB]Opinion, error) {
		out := map[*etcddb.DB]Opinion{}
		helper := c.Helper()
		dbs, err := etcddb.OnNode.Get(c)
		if helper.Exe == "" || err != nil || c.Node().Live {
			return out, nil
		}
		for _, d := range dbs {
			if !sound(d.Store) || len(out) == maxAsked {
				continue
			}
			rev := int64(OpenOnly)
			if Fit(d.Store) && (!helper.Auto || decides(c, dbs, d)) {
				rev = 0
			}
			o, err := Ask(c.Context(), helper.Exe, helper.Dir, d.Store.File(), d.Store.File().Size(), rev)
			if c.Context().Err() != nil {
				return nil, c.Context().Err()
			}
			if err == nil && !d.Changed() {
				out[d] = o
			}
		}
		return out, nil
	},
}

// decides reports whether starting etcd's store on d, one of the node's dbs, is worth
// its time: the file is small, its records are damaged, etcd fails on this
// node, or members are compared.
func decides(c *analyze.Ctx, dbs etcddb.DBs, d *etcddb.DB) bool {
	if d.Store.File().Size() < smallSize || len(d.Store.LacksMessage()) > 0 {
		return true
	}
	if d != member(dbs) {
		return false
	}
	if h, err := health.OnNode.Get(c); err == nil && h.Of(component.Etcd).Broken() {
		return true
	}
	return slices.ContainsFunc(c.Nodes(), func(n *bundle.Node) bool {
		theirs, _ := etcddb.OnNode.Of(c, n)
		other := member(theirs)
		return other != nil && other != d && sound(other.Store) && sameCluster(d.Store, other.Store)
	})
}

// member is the database that stands for a node's etcd member; nil without one.
func member(dbs etcddb.DBs) *etcddb.DB {
	if len(dbs) == 1 && dbs[0].File.Node.StoreOnly {
		return dbs[0]
	}
	return dbs.Live()
}

// sameCluster reports whether two databases list a member in common.
func sameCluster(a, b *etcdstore.Store) bool {
	return slices.ContainsFunc(a.Members, func(x etcdstore.Member) bool {
		return slices.ContainsFunc(b.Members, func(y etcdstore.Member) bool { return x.ID == y.ID })
	})
}
