package objects

import (
	"cmp"
	"slices"
	"sync"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/etcdwal"
	"coldplane/bundle"
	"coldplane/internal/model/kinedb"
	"coldplane/internal/text/msg"
)

// A Set gives the objects of one etcd database or of a Source. Its methods decode when
// first asked and are safe for concurrent use.
type Set struct {
	DB    *etcddb.DB       // nil for a Source
	Store *etcdstore.Store // nil for a Source

	source Source
	cache  *sync.Map // name -> *cached
	omit   func(*bundle.MissingError)
}

type cached struct {
	once    sync.Once
	val     any
	omitted []*bundle.MissingError
}

// once computes a value of the set one time. What it omits is told to all who ask.
func once[T any](s *Set, name string, f func(*Set) T) T {
	entry, _ := s.cache.LoadOrStore(name, &cached{})
	c := entry.(*cached)
	c.once.Do(func() {
		c.val = f(s.Telling(func(m *bundle.MissingError) { c.omitted = append(c.omitted, m) }))
	})
	for _, m := range c.omitted {
		s.omit(m)
	}
	return c.val.(T)
}

// Telling returns the same set, which calls omit for every list that is asked of it and
// lacks objects.
func (s *Set) Telling(omit func(*bundle.MissingError)) *Set {
	view := *s
	view.omit = omit
	return &view
}

// New makes the set of a database that was read.
func New(db *etcddb.DB) *Set {
	return &Set{DB: db, Store: db.Store, cache: &sync.Map{}, omit: func(*bundle.MissingError) {}}
}

// OnNode are the objects as a node's own database has them: the live one, else
// the newest saved file.
var OnNode = &analyze.Fact[*Set]{
	Name:  "objects.node",
	Kinds: []bundle.Kind{bundle.KindStore},
	Needs: []analyze.Need{etcddb.OnNode, kinedb.OnNode},
	View:  (*Set).Telling,
	Compute: func(c *analyze.Ctx) (*Set, error) {
		dbs, err := etcddb.OnNode.Get(c)
		// Beside a kine database, etcd files are snapshots of something else, unless etcd runs here.
		if k, kerr := kinedb.OnNode.Get(c); kerr == nil && dbs.Live() == nil {
			if k.Store == nil {
				return nil, k.Err
			}
			k.OmitLost(c)
			omitUnread(c, k.DB)
			return New(k.DB), nil
		}
		if err != nil {
			return nil, err
		}
		if db := Choose(dbs); db != nil {
			omitUnread(c, db)
			return New(db), nil
		}
		for _, d := range dbs {
			if d.Err != nil {
				return nil, d.Err
			}
		}
		return nil, analyze.Missing(bundle.KindStore, c.Node().Name, bundle.Damaged, msg.Const("no key bucket could be read"))
	},
}

// omitUnread names the objects that no question will see.
func omitUnread(c *analyze.Ctx, db *etcddb.DB) {
	db.OmitLost(c)
	if l := db.Store.Largest; len(l) > 0 && l[0].Size > int64(MaxObject.Get()) {
		c.Beyond(MaxObject, l[0].Key)
	}
}

// Choose prefers the live database; a damaged one gives way to a whole one.
func Choose(dbs etcddb.DBs) *etcddb.DB {
	var best *etcddb.DB
	rank := func(d *etcddb.DB) int {
		r := 0
		if !d.Store.Lossy {
			r += 2
		}
		if d == dbs.Live() {
			r++
		}
		return r
	}
	for _, d := range dbs {
		if d.Store != nil && d.Store.Clean() && d.Streamed() && d.Dir != nil && !d.InUse() { // it was renamed under the running etcd
			return d
		}
		if d.Store == nil || d.Store.Records == 0 || d.Dir != nil && !d.InUse() && dbs.Live() != d && slices.ContainsFunc(dbs, (*etcddb.DB).InUse) {
			continue
		}
		if best == nil {
			best = d
			continue
		}
		if c := cmp.Or(cmp.Compare(rank(d), rank(best)), cmp.Compare(d.Store.MaxRev, best.Store.MaxRev)); c > 0 {
			best = d
		}
	}
	return best
}

// Cluster are the objects of the cluster: those of the node whose database has
// the highest revision. With several files of one cluster that is the one that
// saw most. Use Any unless the database itself matters. A database that the log beside it shows to be another cluster's says
// nothing of this one.
var Cluster = &analyze.Fact[*Set]{
	Name:  "objects.cluster",
	Scope: analyze.PerCluster,
	Kinds: []bundle.Kind{bundle.KindStore},
	Needs: []analyze.Need{OnNode, etcdwal.OnNode},
	View:  (*Set).Telling,
	Compute: func(c *analyze.Ctx) (*Set, error) {
		var best *Set
		var miss error
		for _, n := range c.Nodes() {
			s, err := OnNode.Of(c, n)
			if err != nil {
				if miss == nil || bundle.IsAbsent(miss) {
					miss = err
				}
				continue
			}
			if foreign(c, n, s.DB) {
				miss = analyze.Missing(bundle.KindStore, n.Name, bundle.Undecided, s.DB.File.Origin+" is the database of another cluster")
				continue
			}
			if best == nil || better(s, best) {
				best = s
			}
		}
		if best == nil {
			if miss == nil {
				miss = analyze.Missing(bundle.KindStore, "", bundle.NotCollected, "no etcd database in the input")
			}
			return nil, miss
		}
		omitUnread(c, best.DB)
		return best, nil
	},
}

func foreign(c *analyze.Ctx, n *bundle.Node, db *etcddb.DB) bool {
	if db.Dir == nil {
		return false
	}
	dirs, err := etcdwal.OnNode.Of(c, n)
	if err != nil {
		return false
	}
	return slices.ContainsFunc(dirs, func(d *etcdwal.Dir) bool { return d.Path == db.Dir.Path && d.Foreign(db.Store) })
}

func better(a, b *Set) bool {
	if a.Store.Lossy != b.Store.Lossy {
		return b.Store.Lossy
	}
	return a.Store.MaxRev > b.Store.MaxRev
}

// Ref points at a key of the set's database.
func (s *Set) Ref(v etcdstore.Version) bundle.Ref {
	r := s.DB.AtKey(v.Key, v.Rev.Main)
	if !s.DB.Kine { // its records are in a converted copy
		r.Offset = v.Off
	}
	return r
}
