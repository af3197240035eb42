package history

import (
	"cmp"
	"slices"
	"sort"
)

// A pin says which revision an entry made. The log itself has no revisions.
type pin struct {
	at  int // in the run
	rev int64
	key keyID
	// stored says that a database has the entry's value at that revision. Otherwise a later entry expects it.
	stored bool
	record recordID
}

// A survey is what the ops of a run show before it is replayed.
type survey struct {
	pins     []pin // in order of both entry and revision
	expected []pin // candidates
	// seen has, for an entry, the revision that clients next expect of its key, if no other put can have made that.
	seen []int64
	// mayWrite counts, for each entry, those before it that can make a revision. It has one more for the end.
	mayWrite []int64
	// inherits says that an entry expects a version of a key that none before it has written.
	inherits bool
}

type content struct {
	key  keyID
	hash uint64
}

const noWriter, severalWriters = -1, -2

// writers returns, for the value of each record, the position of the entry that puts it.
func (c *catalog) writers(records []record, entries []entry) map[content]int {
	wrote := make(map[content]int, len(records))
	for i := range records {
		wrote[content{records[i].key, records[i].hash}] = noWriter
	}
	for i := range entries {
		for _, o := range c.opsOf(&entries[i]) {
			switch at, ok := wrote[content{o.key, o.hash}]; {
			case !ok || o.kind != opPut:
			case at == noWriter:
				wrote[content{o.key, o.hash}] = i
			case at != i:
				wrote[content{o.key, o.hash}] = severalWriters
			}
		}
	}
	return wrote
}

// A chain follows the updates of one key.
type chain struct {
	expected int64 // the highest revision that an entry has expected
	puts     int   // since the first such entry, that one included
	last     int   // where the last of them is
	pin      int   // the number of the candidate that expected gave, or 0
}

// survey finds the pins of a run. open says that databases may have records from after it.
func (h *History) survey(r *run, checkpoints []checkpoint, open bool) *survey {
	s := &survey{mayWrite: make([]int64, len(r.entries)+1), seen: make([]int64, len(r.entries))}
	wrote, chains := h.writers(h.records[:h.sorted], r.entries), make([]chain, len(h.names))
	for i := range r.entries {
		e := &r.entries[i]
		if s.mayWrite[i+1] = s.mayWrite[i]; e.writes {
			s.mayWrite[i+1]++
		}
		for _, o := range h.opsOf(e) {
			if o.expects > 0 && o.kind != opCompact {
				s.expect(&chains[o.key], o)
			}
			if o.kind == opPut || o.kind == opTouch {
				chains[o.key].puts++
				chains[o.key].last = i
			}
		}
	}
	for i := range h.records[:h.sorted] {
		rec := &h.records[i]
		at := wrote[content{rec.key, rec.hash}]
		if at < 0 || rec.is(tombstone|lost|dropped) {
			continue
		}
		o, _ := h.single(&r.entries[at])
		if o.expects < rec.main && !slices.ContainsFunc(checkpoints, func(c checkpoint) bool { return rec.trees&c.bit != 0 && !c.former && at >= c.after }) {
			s.pins = append(s.pins, pin{at, rec.main, rec.key, true, recordID(i)})
		}
	}
	s.expected = longestRising(slices.DeleteFunc(s.expected, func(p pin) bool { return p.rev == 0 }))
	s.dropRepeated(open)
	for _, p := range s.pins {
		h.records[p.record].flags |= pinned
	}
	s.addExpected()
	return s
}

// offset is the same for two pins if every entry between them that can make a revision did.
func (s *survey) offset(p pin) int64 { return p.rev - s.mayWrite[p.at+1] }

// dropRepeated drops the stored pins whose entries may only repeat a value from outside the run: those
// that the entries between cannot count up to, and one at either end that no other bears out.
func (s *survey) dropRepeated(open bool) {
	var best []pin
	for rest := longestRising(s.pins); len(rest) > 0; {
		n := 1
		for n < len(rest) && s.offset(rest[n]) <= s.offset(rest[n-1]) {
			n++
		}
		if n >= len(best) {
			best = rest[:n]
		}
		rest = rest[n:]
	}
	alone := func(p pin) bool {
		same := func(o pin) bool { return o != p && s.offset(o) == s.offset(p) }
		return !slices.ContainsFunc(best, same) && !slices.ContainsFunc(s.expected, same)
	}
	if len(best) > 0 && alone(best[0]) {
		best = best[1:]
	}
	if n := len(best); n > 0 && open && alone(best[n-1]) {
		best = best[:n-1]
	}
	s.pins = best
}

// addExpected adds the pins from comparisons that others bear out. A client may expect a revision
// that its key never had, and a pin that is too low would make up for a wrong guess.
func (s *survey) addExpected() {
	offset, stored, candidates := s.offset, s.pins, s.expected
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
func (s *survey) expect(ch *chain, o op) {
	rev := o.expects
	if rev <= ch.expected {
		return
	}
	s.inherits = s.inherits || rev > 1 && ch.expected == 0 && ch.puts == 0
	next := chain{expected: rev}
	if rev == ch.expected+1 && ch.pin > 0 { // also what one write and a client that is off by one look like
		s.expected[ch.pin-1].rev = 0
	} else if ch.puts == 1 && rev > ch.expected+1 {
		s.expected, s.seen[ch.last] = append(s.expected, pin{at: ch.last, rev: rev, key: o.key}), rev
		next.pin = len(s.expected)
	}
	*ch = next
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
