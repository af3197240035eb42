package activity

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// maxSeries bounds a tally.
const maxSeries = 8192

// A Series is requests that are alike. The embedded Request is the first of them.
type Series struct {
	Request
	Count int
	Last  time.Time
}

func (s *Series) merge(o *Series) {
	if s.Count == 0 || cmp.Or(o.Time.Compare(s.Time), cmp.Compare(o.Ref.Path, s.Ref.Path), cmp.Compare(o.Ref.Line, s.Ref.Line)) < 0 {
		s.Request = o.Request
	}
	if s.Count += o.Count; o.Last.After(s.Last) {
		s.Last = o.Last
	}
}

// A tally counts requests by a key. When it is full it forgets the rare keys, so a count
// may be too low, but never too high.
type tally[K comparable] map[K]*Series

func (t tally[K]) add(r *Request, key func(Request) K) {
	s := t[key(*r)]
	if s == nil {
		makeRoom(t, maxSeries, func(s *Series) int { return s.Count })
		s = &Series{Request: r.clone()}
		t[key(s.Request)] = s
	}
	if s.Count++; r.Time.After(s.Last) {
		s.Last = r.Time
	}
}

// merge adds a series under a key.
func (t tally[K]) merge(key K, s *Series) {
	if t[key] == nil {
		t[key] = &Series{}
	}
	t[key].merge(s)
}

// makeRoom deletes the entries up to the median count from a map that has reached its limit.
func makeRoom[K comparable, V any](m map[K]V, limit int, count func(V) int) {
	if len(m) < limit {
		return
	}
	counts := make([]int, 0, len(m))
	for _, v := range m {
		counts = append(counts, count(v))
	}
	slices.Sort(counts)
	maps.DeleteFunc(m, func(_ K, v V) bool { return count(v) <= counts[len(counts)/2] })
}
