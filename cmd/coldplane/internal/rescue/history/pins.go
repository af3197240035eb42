package history

import (
	"cmp"
	"context"
	"slices"
	"sort"

	"github.com/cespare/xxhash/v2"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

// A pin says which revision an entry made. The log itself has no revisions.
type pin struct {
	at  int // in the run
	rev int64
	// stored says that a database has the entry's value at that revision. Otherwise a later entry expects it.
	stored bool
	record recordID
}

// A survey is what a first pass over a run finds.
type survey struct {
	pins     []pin // in order of both entry and revision
	expected []pin // candidates
	// mayWrite counts, for each entry, those before it that can make a revision. It has one more for the end.
	mayWrite []int64
	puts     []int          // the entries with a put
	holders  map[*tree]bool // the trees whose newest values are those of such entries
}

type content struct {
	key  keyID
	hash uint64
}

// A chain follows the updates of one key.
type chain struct {
	expected int64 // the highest revision that an entry has expected
	puts     int   // since the first such entry, that one included
	last     int   // where the last of them is
	pin      int   // the number of the candidate that expected gave, or 0
}

func (h *History) survey(ctx context.Context, r *run, progress func(int)) (*survey, error) {
	s := &survey{mayWrite: make([]int64, len(r.entries)+1)}
	const several = -1
	wrote, chains := map[content]int{}, map[keyID]chain{}
	var buf []byte
	for i := range r.entries {
		s.mayWrite[i+1] = s.mayWrite[i]
		req, err := h.request(&r.entries[i], &buf)
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return nil, err
		}
		if progress(i); req == nil {
			continue
		}
		if req.LeaseGrant != nil {
			h.ttls[req.LeaseGrant.ID] = req.LeaseGrant.TTL
		}
		for _, c := range req.GetTxn().GetCompare() {
			s.expect(h, chains, c)
		}
		writing := req.LeaseRevoke != nil
		for w := range writes(req) {
			if writing = true; w.put == nil {
				continue
			}
			if n := len(s.puts); n == 0 || s.puts[n-1] != i {
				s.puts = append(s.puts, i)
			}
			c := content{h.id(w.put.Key), xxhash.Sum64(w.put.Value)}
			if at, ok := wrote[c]; ok && at != i {
				wrote[c] = several
			} else {
				wrote[c] = i
			}
			ch := chains[c.key]
			ch.puts, ch.last = ch.puts+1, i
			chains[c.key] = ch
		}
		if writing {
			s.mayWrite[i+1]++
		}
	}
	for i := range h.records[:h.sorted] {
		if rec := &h.records[i]; !rec.is(tombstone | lost | dropped) {
			if at, ok := wrote[content{rec.key, rec.hash}]; ok && at != several {
				s.pins = append(s.pins, pin{at, rec.main, true, recordID(i)})
			}
		}
	}
	s.pins, s.holders = longestRising(s.pins), h.holders(wrote)
	for _, p := range s.pins {
		h.records[p.record].flags |= pinned
	}
	s.addExpected()
	return s, nil
}

// addExpected adds the pins from comparisons that others bear out. A client may expect a revision
// that its key never had, and a pin that is too low would make up for a wrong guess.
func (s *survey) addExpected() {
	// Two pins have the same offset if every entry between them that can make a revision did.
	offset := func(p pin) int64 { return p.rev - s.mayWrite[p.at+1] }
	stored, candidates := s.pins, longestRising(slices.DeleteFunc(s.expected, func(p pin) bool { return p.rev == 0 }))
	s.pins, s.expected = nil, nil
	for i, c := range candidates {
		for len(stored) > 0 && stored[0].at <= c.at {
			s.pins, stored = append(s.pins, stored[0]), stored[1:]
		}
		n := len(s.pins)
		if n > 0 && (s.pins[n-1].at == c.at || s.pins[n-1].rev >= c.rev) || len(stored) > 0 && stored[0].rev <= c.rev {
			continue
		}
		same := func(j int) bool { return j >= 0 && offset(candidates[j]) == offset(c) }
		if n > 0 && offset(s.pins[n-1]) == offset(c) || same(i-1) && same(i-2) {
			s.pins = append(s.pins, c)
		}
	}
	s.pins = append(s.pins, stored...)
}

// expect pins a put if it is the only one that can have made the revision that a comparison expects.
func (s *survey) expect(h *History, chains map[keyID]chain, c *pb.Compare) {
	key := h.id(c.Key)
	rev, ok := expects(c)
	if ch := chains[key]; ok && rev > ch.expected {
		next := chain{expected: rev}
		if rev == ch.expected+1 && ch.pin > 0 { // also what one write and a client that is off by one look like
			s.expected[ch.pin-1].rev = 0
		} else if ch.puts == 1 && rev > ch.expected+1 {
			s.expected = append(s.expected, pin{at: ch.last, rev: rev})
			next.pin = len(s.expected)
		}
		chains[key] = next
	}
}

// longestRising keeps the most pins that rise in both entry and revision. The others mistook a put that
// failed, or one that repeats a value, for the one that made an older revision.
func longestRising(pins []pin) []pin {
	slices.SortFunc(pins, func(a, b pin) int { return cmp.Or(a.at-b.at, cmp.Compare(b.rev, a.rev)) })
	pins = slices.CompactFunc(pins, func(a, b pin) bool { return a.at == b.at && a.rev == b.rev })
	var ends []int // of the series of each length that ends lowest
	before := make([]int, len(pins))
	for i, p := range pins {
		n := sort.Search(len(ends), func(j int) bool { return pins[ends[j]].rev >= p.rev })
		if n == len(ends) {
			ends = append(ends, i)
		}
		if ends[n] = i; n > 0 {
			before[i] = ends[n-1]
		}
	}
	out := make([]pin, len(ends))
	for n := len(ends) - 1; n >= 0; n-- {
		if out[n] = pins[ends[n]]; n > 0 {
			ends[n-1] = before[ends[n]]
		}
	}
	return out
}
