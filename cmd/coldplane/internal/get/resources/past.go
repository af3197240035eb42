package resources

import (
	"context"
	"sync"

	"coldplane/analyze/etcdstore"
)

// maxChanged bounds the keys that are held for a past state.
const maxChanged = 1 << 20

// A past is a moment other than the latest. It holds only the keys that differ from the
// latest state, which one pass finds. The others are in the database's index.
type past struct {
	Moment

	mu    sync.Mutex
	found *changes
}

// changes are the states that keys had at a moment, by type and key.
type changes struct {
	states    map[string]map[string]*keyState
	deleted   bool // the deleted keys are wanted, not the live ones
	truncated bool
}

type keyState struct {
	record    etcdstore.Version // the last value, or else a tombstone
	tombstone int64             // the revision that deleted it, or 0
}

// changes makes the pass when first called. A pass that was canceled is made again.
func (p *past) changes(ctx context.Context, d database) (*changes, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.found != nil {
		return p.found, nil
	}
	later := func(v etcdstore.Version) bool { return p.Revision > 0 && v.Rev.Main > p.Revision }
	differs := func(key []byte) bool {
		v, ok := d.Store.Latest(string(key))
		return ok && (later(v) || p.Deleted && v.Tombstone)
	}
	c := &changes{states: map[string]map[string]*keyState{}, deleted: p.Deleted}
	held := 0
	err := d.Store.EachRevision(ctx, differs, func(v etcdstore.Version) {
		if later(v) {
			return
		}
		typ := d.name([]byte(v.Key)).Type
		if s := c.states[typ][v.Key]; s != nil {
			s.apply(v)
			return
		}
		if held++; held > maxChanged {
			c.truncated = true
			return
		}
		if c.states[typ] == nil {
			c.states[typ] = map[string]*keyState{}
		}
		s := &keyState{record: v}
		s.apply(v)
		c.states[typ][v.Key] = s
	})
	if err != nil {
		return nil, err
	}
	p.found = c
	return c, nil
}

// apply moves the state on to a record, unless that is older.
func (s *keyState) apply(v etcdstore.Version) {
	switch {
	case v.Rev.Less(s.record.Rev) || v.Rev.Main < s.tombstone:
	case v.Tombstone:
		s.tombstone = v.Rev.Main
	default:
		*s = keyState{record: v}
	}
}

// list returns the entries that a query selects, in no order.
func (c *changes) list(d database, q Query) List {
	l := List{Truncated: c.truncated}
	for _, s := range c.states[q.Type.Key] {
		if (s.tombstone != 0) != c.deleted || s.record.Key <= q.After {
			continue
		}
		e := d.entry(s.record)
		e.Tombstone = s.tombstone
		if (q.Namespace == "" || e.Namespace == q.Namespace) && (q.Name == "" || e.Name == q.Name) {
			l.Entries = append(l.Entries, e)
		}
	}
	return l
}
