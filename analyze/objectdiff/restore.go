package objectdiff

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A Restore is what restoring a saved database would do to the cluster, by its
// newest known state.
type Restore struct {
	Now      *objects.Set
	Snapshot *etcddb.DB
	// Types are those that would differ, without what components write anew by
	// themselves: A is now, B the snapshot.
	Types              []report.ObjectChange
	Lost, Back, Undone int // objects
}

// selfMade are types that running components write anew within minutes.
var selfMade = []string{"events", "leases", "masterleases", "peerserverleases", "endpointslices", "services/endpoints", etcdstore.Foreign}

// OfRestore compares the newest saved database with the cluster's; nil when there
// are no two databases of one cluster.
var OfRestore = &analyze.Fact[*Restore]{
	Name:  "objectdiff.restore",
	Scope: analyze.PerCluster,
	Kinds: []bundle.Kind{bundle.KindStore},
	Needs: []analyze.Need{objects.Cluster, etcddb.OnNode},
	Compute: func(c *analyze.Ctx) (*Restore, error) {
		now, err := objects.Cluster.Get(c)
		if err != nil {
			return nil, err
		}
		uid := clusterUID(now)
		var newest *objects.Set
		for _, n := range c.Nodes() {
			dbs, err := etcddb.OnNode.Of(c, n)
			if err != nil {
				continue
			}
			for _, db := range dbs {
				if db == now.DB || !db.Saved() || db.Store == nil || db.Store.Lossy {
					continue
				}
				if s := objects.New(db); uid != "" && clusterUID(s) == uid && (newest == nil || later(s, newest)) {
					newest = s
				}
			}
		}
		if newest == nil {
			return nil, nil
		}
		all, err := Compare(c.Context(), now, newest)
		if err != nil {
			return nil, err
		}
		r := &Restore{Now: now, Snapshot: newest.DB}
		for _, t := range all {
			if t.Differs() == 0 || slices.Contains(selfMade, t.Type) {
				continue
			}
			r.Types = append(r.Types, t)
			r.Lost += t.OnlyA + t.Recreated
			r.Back += t.OnlyB + t.Recreated
			r.Undone += t.Changed
		}
		return r, nil
	},
}

// later compares the states of two databases. Revisions do not tell: a restore goes
// back in them.
func later(a, b *objects.Set) bool {
	x, _ := a.LastWrite()
	y, _ := b.LastWrite()
	return x.Time.After(y.Time)
}

// clusterUID tells clusters apart: kube-system is made once.
func clusterUID(s *objects.Set) string {
	ns, err := s.Namespace("kube-system")
	if err != nil {
		return ""
	}
	return string(ns.Value.UID)
}

// String says it in a clause: "would lose 3 objects (pods 2, secrets 1) and …".
func (r *Restore) String() string { return r.Message().String() }

// Message is String as a translatable message.
func (r *Restore) Message() msg.Text {
	if len(r.Types) == 0 {
		return msg.Text("would change only objects that components recreate automatically")
	}
	var parts []msg.Text
	most := func(of func(report.ObjectChange) int) string {
		types := slices.Clone(r.Types)
		slices.SortStableFunc(types, func(a, b report.ObjectChange) int { return cmp.Compare(of(b), of(a)) })
		var top []string
		for _, t := range types {
			if of(t) > 0 && len(top) < 3 {
				top = append(top, fmt.Sprintf("%s %d", etcdstore.Resource(t.Type), of(t)))
			}
		}
		return strings.Join(top, ", ")
	}
	if r.Lost > 0 {
		parts = append(parts, msg.Count(r.Lost, "lose %d object (%s)", "lose %d objects (%s)", most(func(t report.ObjectChange) int { return t.OnlyA + t.Recreated })))
	}
	if r.Back > 0 {
		parts = append(parts, msg.Count(r.Back, "bring back %d deleted object (%s)", "bring back %d deleted objects (%s)", most(func(t report.ObjectChange) int { return t.OnlyB + t.Recreated })))
	}
	if r.Undone > 0 {
		parts = append(parts, msg.Count(r.Undone, "undo changes to %d object (%s)", "undo changes to %d objects (%s)", most(func(t report.ObjectChange) int { return t.Changed })))
	}
	return msg.Sprintf("would %s", msg.List(parts, 0))
}
