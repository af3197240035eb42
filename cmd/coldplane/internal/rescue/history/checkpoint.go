package history

import (
	"fmt"
	"slices"
	"sort"
)

const (
	// newestValues is how many of a tree's last values are looked for in a log. One of them may be damaged.
	newestValues = 3
	// forkPuts is so many puts that they are not taken to have all failed, or to be deleted and compacted.
	forkPuts = 32
)

// A checkpoint is a tree that has applied a part of a run.
type checkpoint struct {
	*tree
	after int // so many entries of the run
	// numbered says that its revision is known to be the one after these entries.
	numbered bool
	// From these entries on, its users and its alarms were as it has them.
	authFrom, alarmsFrom int
}

// checkpoints returns the trees that stand in a run.
func (h *History) checkpoints(r *run, s *survey) (out []checkpoint, err error) {
	for _, t := range h.trees {
		if t.applied+1 < r.first() || t.applied > r.last() {
			continue
		}
		c := checkpoint{tree: t, after: int(t.applied + 1 - r.first())}
		if !s.shares(r, t) {
			// A restore starts a new log on an old snapshot, so these two can be combined.
			if t.whole() && !t.former && !r.restored() && sort.SearchInts(s.puts, c.after) >= forkPuts {
				return nil, &ForkError{t.member.Name, r.members[0].Name, fmt.Sprintf("the database has applied entry %d, and has none of the writes before it", t.applied)}
			}
			continue
		}
		rev := t.revision()
		next := sort.Search(len(s.pins), func(i int) bool { return s.pins[i].at >= c.after })
		fits := (next == 0 || s.pins[next-1].rev <= rev) && (next == len(s.pins) || s.pins[next].rev > rev)
		// The pages under an older root may have been used again for later revisions.
		c.numbered = fits && t.trusted && t.holes.last() < rev && t == t.member.trees[0]
		if !fits && !slices.Contains(r.members, t.member) {
			continue
		}
		for i, e := range r.entries[:c.after] {
			if e.changesAuth() {
				c.authFrom = i + 1
			} else if e.isAlarm() {
				c.alarmsFrom = i + 1
			}
		}
		out = append(out, c)
	}
	return out, nil
}

// holders returns the trees that have one of some values among their newest.
func (h *History) holders(values map[content]int) map[*tree]bool {
	out := map[*tree]bool{}
	for _, t := range h.trees {
		for i, seen := h.sorted-1, 0; i >= 0 && seen < newestValues; i-- {
			if r := &h.records[i]; r.trees&t.bit != 0 && !r.is(tombstone|lost) {
				_, ok := values[content{r.key, r.hash}]
				out[t], seen = out[t] || ok, seen+1
			}
		}
	}
	return out
}

// shares reports whether the index of a tree is one of a run's log. Every cluster counts its entries from 1,
// and again after a restore. So a tree that comes without a log must have what the entries before its index wrote.
func (s *survey) shares(r *run, t *tree) bool {
	nothingToShow := len(s.puts) == 0 || t.applied < r.entries[s.puts[0]].index
	return slices.Contains(r.members, t.member) || s.holders[t] || nothingToShow && !r.restored()
}

// restored reports whether the run begins with a restore.
func (r *run) restored() bool { return r.first() == 1 && !r.fromEmpty }
