package activity

import (
	"slices"
	"sort"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/report"
)

// maxSkew is how far the clocks that date revisions may be from an API server's.
const maxSkew = 2 * time.Minute

// A store is the cluster's objects, against which requests are checked. Each type is read
// when it is first needed. Without objects in the input it knows nothing.
type store struct {
	ctx   *analyze.Ctx
	set   *objects.Set // or nil
	types map[string]*storedType

	ended      map[report.ObjectRef][]ending
	unreadable bool // the history
}

type storedType struct {
	live     map[report.ObjectRef]objects.Object[objects.Head]
	complete bool
}

// An ending is a deletion in etcd's history.
type ending struct {
	last      etcdstore.Version // the record before it; zero if that was compacted
	tombstone int64
}

func newStore(c *analyze.Ctx) *store {
	s := &store{ctx: c, types: map[string]*storedType{}}
	if set, err := objects.Any.Get(c); err == nil {
		s.set = set
	}
	return s
}

// typeOf names a resource as etcd's keys do.
func typeOf(resource string) string {
	switch resource {
	case nodes:
		return "minions"
	case crds:
		return "apiextensions.k8s.io/" + crds
	}
	return resource
}

func (s *store) of(resource string) *storedType {
	t := s.types[resource]
	if t != nil {
		return t
	}
	t = &storedType{live: map[report.ObjectRef]objects.Object[objects.Head]{}}
	s.types[resource] = t
	if s.set != nil {
		list := s.set.Heads(typeOf(resource), "")
		t.complete = list.Encrypted == 0 && list.Failed == 0 && (!list.More || !s.hasHistory())
		for _, x := range list.Items {
			t.live[report.ObjectRef{Resource: resource, Namespace: x.Value.Namespace, Name: x.Value.Name}] = x
		}
	}
	return t
}

// lookUp returns a live object.
func (s *store) lookUp(o report.ObjectRef) (objects.Object[objects.Head], bool) {
	x, ok := s.of(o.Resource).live[o]
	return x, ok
}

// lists reports whether an object that lookUp does not find is absent.
func (s *store) lists(o report.ObjectRef) bool {
	return s.of(o.Resource).complete && s.set.Lists(typeOf(o.Resource), o.Namespace)
}

// shows reports whether the store has the state after a request.
func (s *store) shows(r *Request) bool {
	if s.set == nil {
		return false
	}
	written, dated := s.set.LastWrite()
	return dated && written.Time.After(r.answered)
}

func (s *store) hasHistory() bool { return s.set != nil && s.set.Source() == nil }

// precedes reports whether a revision was surely written before a request.
func (s *store) precedes(rev int64, r *Request) bool {
	if !s.hasHistory() {
		return false
	}
	t, ok := s.set.Clock().NotAfter(rev)
	return ok && r.Time.Sub(t) > maxSkew
}

// follows reports whether a revision was surely written after a request.
func (s *store) follows(rev int64, r *Request) bool {
	points := s.set.Clock().Points
	i := sort.Search(len(points), func(i int) bool { return points[i].Rev > rev })
	return i > 0 && points[i-1].Time.Sub(r.answered) > maxSkew
}

// endings returns the deletions that etcd remembers, the oldest first, or nil if its history
// cannot be read. That takes one more pass over the database.
func (s *store) endings() map[report.ObjectRef][]ending {
	if s.ended != nil || s.unreadable || !s.hasHistory() {
		return s.ended
	}
	db := s.set.Store
	var matches []func([]byte) bool
	for resource := range kinds {
		matches = append(matches, db.MatchType(typeOf(resource), ""))
	}
	match := func(key []byte) bool {
		return slices.ContainsFunc(matches, func(m func([]byte) bool) bool { return m(key) })
	}
	ended, last := map[report.ObjectRef][]ending{}, map[string]etcdstore.Version{}
	err := db.EachRevision(s.ctx.Context(), match, func(v etcdstore.Version) {
		if !v.Tombstone {
			last[v.Key] = v
			return
		}
		name := etcdstore.Classify(db.Prefix, []byte(v.Key))
		o := report.ObjectRef{Resource: etcdstore.Resource(name.Type), Namespace: name.Namespace, Name: name.Object}
		ended[o] = append(ended[o], ending{last[v.Key], v.Rev.Main})
		delete(last, v.Key)
	})
	if err != nil {
		s.unreadable = true
		return nil
	}
	s.ended = ended
	return ended
}
