package cap

import (
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/bundle"
)

// A point is one database of the cluster at one time.
type point struct {
	at  time.Time
	db  *etcddb.DB
	uid string // of namespace kube-system
}

// A span is the oldest and the newest database of one cluster.
type span struct{ from, to point }

func (s *span) days() float64 { return s.to.at.Sub(s.from.at).Hours() / 24 }

// growth compares two databases of the cluster, whatever time lies between them.
// One alone tells what was created and still lives, not what was deleted, so it
// has no rate of growth.
var growth = &analyze.Fact[*span]{
	Name: "cap.growth", Scope: analyze.PerCluster,
	Kinds: []bundle.Kind{bundle.KindStore},
	Needs: []analyze.Need{etcddb.OnNode},
	Compute: func(c *analyze.Ctx) (*span, error) {
		var pts []point
		for _, n := range c.Nodes() {
			dbs, err := etcddb.OnNode.Of(c, n)
			if err != nil {
				continue
			}
			for _, db := range dbs {
				if db.Store == nil || db.Store.Lossy || db.Store.Live == 0 {
					continue
				}
				s := objects.New(db)
				last, ok := s.LastWrite()
				ns, err := s.Namespace("kube-system")
				if ok && err == nil {
					pts = append(pts, point{last.Time, db, string(ns.Value.UID)})
				}
			}
		}
		if len(pts) < 2 {
			return nil, analyze.Missing(bundle.KindStore, "", bundle.NotCollected,
				"the growth rate needs a second database of the same cluster, taken at least a day apart")
		}
		slices.SortStableFunc(pts, func(a, b point) int { return a.at.Compare(b.at) })
		to := pts[len(pts)-1]
		from := pts[slices.IndexFunc(pts, func(p point) bool { return p.uid == to.uid })]
		if from.db == to.db {
			return nil, analyze.Missing(bundle.KindStore, "", bundle.Undecided, "the databases are from different clusters")
		}
		return &span{from, to}, nil
	},
}

// live is how many objects of a type a store holds.
func live(s *etcdstore.Store, typ string) int64 {
	for _, t := range s.Types {
		if t.Type == typ {
			return t.Live
		}
	}
	return 0
}
