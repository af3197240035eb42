package activity

import (
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
)

type writeKey struct {
	Client
	resource, namespace string
	op                  Operation
}

func writeOf(r Request) writeKey {
	return writeKey{r.Client, r.Object.Resource, r.Object.Namespace, r.Operation}
}

func totalOf(r Request) writeKey {
	return writeKey{Client{}, r.Object.Resource, r.Object.Namespace, r.Operation}
}

// leastExplained is the part of the objects or revisions in etcd that a client's logged
// writes must account for. The rest may be older than the log.
const leastExplained = 0.25

// A Writer is the client that wrote what a resource type has in etcd.
type Writer struct {
	Series           // its successful writes
	Namespace string // where they went; "" for the whole cluster
	Creates   bool   // only the writes that created an object are counted
}

// WriterOf finds the client that filled etcd with a resource type: with live objects, or with
// revisions if those take more space or churn is set. The client must have made most of the
// logged writes, and those must account for a good part of what etcd holds.
func WriterOf(c *analyze.Ctx, resource string, churn bool) (w Writer, ok bool) {
	nodes := summaries(c)
	if len(nodes) == 0 {
		return w, false
	}
	set, err := objects.Cluster.Get(c)
	if err != nil {
		return w, false
	}
	i := slices.IndexFunc(set.Store.Types, func(t etcdstore.TypeStats) bool { return ObjectsOf(t.Type).Resource == resource })
	if i < 0 {
		return w, false
	}
	stats := set.Store.Types[i]
	w.Creates = !churn && stats.LiveRec >= stats.History()
	var stored int64
	w.Namespace, stored = bulk(stats, w.Creates)

	inScope := func(k writeKey) bool {
		return k.resource == resource && (w.Namespace == "" || k.namespace == w.Namespace)
	}
	counts := func(k writeKey) bool { return inScope(k) && (k.op == Created || !w.Creates) }
	clients := tally[Client]{}
	total, deleted := 0, 0
	for _, s := range nodes {
		for key, series := range s.writes {
			if counts(key) && key.op != Deleted { // who cleans up did not fill etcd
				clients.merge(key.Client, series)
			}
		}
		for key, series := range s.totals {
			if inScope(key) && key.op == Deleted {
				deleted += series.Count
			} else if counts(key) {
				total += series.Count
			}
		}
	}
	for _, s := range clients {
		if 2*s.Count > total && (w.Count == 0 || s.Count > w.Count || s.Count == w.Count && s.Time.Before(w.Time)) {
			w.Series = *s
		}
	}
	explained := w.Count
	if w.Creates {
		explained -= deleted
	} else if rev := set.Store.Compacted(); rev > 0 {
		if at, known := set.Clock().At(rev); known && w.Last.Before(at.Add(-clockSlack)) {
			return w, false // its writes have been compacted away
		}
	}
	return w, explained > 0 && float64(explained) >= leastExplained*float64(stored)
}

// bulk returns the namespace that has most of a type's live bytes or of its history, if one
// has, and how many live objects or old revisions there are in it, or else in all.
func bulk(t etcdstore.TypeStats, live bool) (namespace string, n int64) {
	if live {
		for _, ns := range t.Namespaces {
			if 2*ns.LiveRec > t.LiveRec {
				return ns.Namespace, ns.Live
			}
		}
		return "", t.Live
	}
	old := t.Records - t.Live
	// The size of a namespace's history is estimated from that of its live objects.
	for _, ns := range t.Namespaces {
		size := t.History() / max(old, 1)
		if ns.Live > 0 {
			size = ns.LiveRec / ns.Live
		}
		if n := ns.Records - ns.Live; 2*n*size > t.History() {
			return ns.Namespace, n
		}
	}
	return "", old
}
