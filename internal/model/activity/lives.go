package activity

import (
	"slices"
	"time"

	"coldplane/analyze/objects"
)

// clockSlack allows for timestamps in whole seconds, and for the time that a request takes.
const clockSlack = 5 * time.Second

// A life is the changes of one incarnation of an object, in their order: up to its next creation.
type life struct {
	changes   []Change
	recreated bool // another life follows
}

// effective removes from the changes of one object, in their order, the requests that did
// nothing, and confirms those whose effect is seen. Success proves little: a dry run succeeds,
// and so do deleting an object that is already terminating and applying what is already there.
func effective(list []Change, s *store) (out []Change) {
	for len(list) > 0 {
		n := 1 + slices.IndexFunc(list[1:], func(c Change) bool { return c.Operation == Created })
		if n == 0 {
			n = len(list)
		}
		l := life{list[:n], n < len(list)}
		list = list[n:]
		deletion, deleted := l.deletion(s)
		for _, c := range l.writes(s) {
			if !deleted || !deletion.Confirmed || byTime(c, deletion) < 0 {
				out = append(out, c)
			}
		}
		if deleted {
			out = append(out, deletion)
		}
	}
	slices.SortStableFunc(out, byTime)
	return out
}

// stored returns the live object if it is the incarnation that a request of this life went to.
func (l life) stored(s *store, r *Request) (objects.Object[objects.Head], bool) {
	x, exists := s.lookUp(r.Object)
	return x, exists && !l.recreated && l.is(x.Value, r)
}

// is reports whether a stored object is the incarnation that a request of this life went to.
func (l life) is(h *objects.Head, r *Request) bool {
	if first := &l.changes[0]; first.Operation == Created && !h.Created.IsZero() {
		return first.mayHaveSet(h.Created)
	}
	return h.Created.Before(r.Time.Truncate(time.Second))
}

// writes returns the creation and those updates that the store does not refute.
func (l life) writes(s *store) (out []Change) {
	var sure *Change // the last write that is known to have taken effect
	var stamps []time.Time
	for _, c := range l.changes {
		switch c.Operation {
		case Deleted:
			continue
		case Created:
			c.Confirmed = true
		case Updated:
			if x, ok := l.stored(s, &c.Request); ok {
				// The generation of a webhook configuration counts the changes of its webhooks.
				asCreated := x.Rev > 0 && x.Rev == x.CreateRev || c.webhook() && x.Value.Generation == 1
				if s.shows(&c.Request) && (asCreated || s.precedes(x.Rev, &c.Request)) {
					continue
				}
				// A time in managedFields confirms one request, the first that can have set it.
				for _, m := range x.Value.Managers {
					if c.during(m.Time) && !m.Time.Equal(x.Value.Created) && !slices.ContainsFunc(stamps, m.Time.Equal) {
						c.Confirmed, stamps = true, append(stamps, m.Time)
						break
					}
				}
			}
		}
		if c.Confirmed {
			sure = &c
		} else {
			c.Rival = sure
		}
		out = append(out, c)
	}
	return out
}

// during reports whether the API server took a timestamp, in whole seconds, while it served the request.
func (r *Request) during(stamp time.Time) bool {
	return !stamp.Before(r.Time.Truncate(time.Second)) && !stamp.After(r.answered)
}

// mayHaveSet is during for a log that may not say when the request was answered.
func (r *Request) mayHaveSet(stamp time.Time) bool {
	return !stamp.Before(r.Time.Truncate(time.Second)) && stamp.Sub(r.answered) <= clockSlack
}
