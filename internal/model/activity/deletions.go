package activity

import (
	"slices"
	"time"
)

// cascadeDelay bounds the time from the deletion of a namespace until a working namespace
// controller empties it. The controller waits five seconds before it begins.
const cascadeDelay = 30 * time.Second

// deletion returns the request that ended a life: the first that took effect.
func (l life) deletion(s *store) (Change, bool) {
	var requests []Change
	var emptied time.Time
	for _, c := range l.changes {
		if c.cascade && emptied.IsZero() {
			emptied = c.Time
		} else if c.Operation == Deleted && emptied.IsZero() { // later ones found it terminating
			requests = append(requests, c)
		}
	}
	if len(requests) == 0 {
		return Change{}, false
	}
	last := requests[len(requests)-1]
	now, same := l.stored(s, &last.Request)
	if same && now.Value.Deleted != nil {
		return setterOf(*now.Value.Deleted, requests)
	}
	// If the controller emptied a namespace that is stored as before, etcd was restored.
	if same && emptied.IsZero() {
		return likeliest(slices.DeleteFunc(requests, func(c Change) bool { return s.shows(&c.Request) }), false)
	}
	gone := l.recreated
	if s.shows(&last.Request) && !same {
		if now.Value != nil {
			gone = gone || now.Value.Created.After(last.Time)
		} else {
			gone = gone || s.lists(last.Object)
		}
		for _, e := range slices.Backward(s.endings()[last.Object]) {
			if e.last.Len == 0 || s.precedes(e.tombstone, &requests[0].Request) {
				break
			}
			h, _, err := s.set.HeadOf(e.last)
			switch {
			case err != nil || !l.is(&h, &last.Request):
			case h.Deleted != nil:
				return setterOf(*h.Deleted, requests)
			case s.follows(e.tombstone, &last.Request):
				return Change{}, false // it outlived them all
			default:
				return likeliest(requests[len(requests)-1:], true) // it went at once, so the others were dry runs
			}
		}
	}
	if !emptied.IsZero() {
		if i := slices.IndexFunc(requests, func(c Change) bool { return emptied.Sub(c.Time) <= cascadeDelay }); i >= 0 {
			return likeliest(requests[i:i+1], true)
		}
		gone = true
	}
	return likeliest(requests, gone)
}

// setterOf returns the request that set a deletionTimestamp, if that is in the log.
func setterOf(stamp time.Time, requests []Change) (Change, bool) {
	for _, c := range requests {
		if c.during(stamp) {
			return likeliest([]Change{c}, true)
		}
	}
	for _, c := range slices.Backward(requests) {
		if c.mayHaveSet(stamp) {
			return likeliest([]Change{c}, true)
		}
	}
	return Change{}, false
}

// likeliest chooses among deletions that nothing tells apart. gone says that one took effect.
func likeliest(requests []Change, gone bool) (Change, bool) {
	if len(requests) == 0 {
		return Change{}, false
	}
	// Namespaces and CRDs terminate first, so a repeat succeeds. Other kinds seldom have
	// finalizers, and a request after the real one fails.
	if r := requests[0].Object.Resource; r != namespaces && r != crds {
		slices.Reverse(requests)
	}
	c := requests[0]
	for _, other := range requests[1:] {
		if other.User != c.User {
			c.Rival = &other
		}
	}
	c.Confirmed = gone && c.Rival == nil
	return c, true
}

// matchedNothing reports whether the store refutes the deletion of a collection: since that
// request, no object of the type was removed or began to terminate.
func (s *store) matchedNothing(c *Change) bool {
	if c.Operation != Deleted || !s.shows(&c.Request) || !s.lists(c.Object) || s.endings() == nil {
		return false
	}
	if rev := s.set.Store.Compacted(); rev > 0 && !s.precedes(rev, &c.Request) {
		return false
	}
	inScope := func(namespace string) bool { return c.Object.Namespace == "" || namespace == c.Object.Namespace }
	for o, list := range s.endings() {
		if o.Resource == c.Object.Resource && inScope(o.Namespace) && !s.precedes(list[len(list)-1].tombstone, &c.Request) {
			return false
		}
	}
	for o, x := range s.of(c.Object.Resource).live {
		if at := x.Value.Deleted; at != nil && inScope(o.Namespace) && c.mayHaveSet(*at) {
			return false
		}
	}
	return true
}
