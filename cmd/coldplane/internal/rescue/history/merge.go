package history

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
)

// merge makes one record of all copies of a revision, and indexes the records by key.
func (h *History) merge() error {
	for _, t := range h.trees {
		h.stored.addAll(t.holes.outside(t.compacted+1, t.revision()))
	}
	slices.SortFunc(h.records, func(a, b record) int {
		if a.main != b.main {
			return cmp.Compare(a.main, b.main)
		}
		return cmp.Or(cmp.Compare(a.sub, b.sub), cmp.Compare(a.file, b.file), cmp.Compare(a.offset, b.offset))
	})
	forks := forkDetector{}
	merged := h.records[:0]
	var ballot []variant
	for rest := h.records; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].main == rest[0].main && rest[n].sub == rest[0].sub {
			n++
		}
		forks.compare(h, rest[:n])
		ballot = vote(ballot[:0], rest[:n])
		for _, v := range ballot {
			// What a tree lacks of a complete revision was never a record.
			if !v.is(carved) || !h.stored.covers(v.main, v.main) {
				merged = append(merged, v.record)
			}
		}
		rest = rest[n:]
	}
	if err := forks.err(); err != nil {
		return err
	}
	h.records, h.sorted = merged, len(merged)
	for i := range merged {
		h.versions[merged[i].key] = append(h.versions[merged[i].key], recordID(i))
	}
	for _, t := range h.trees {
		h.audit(t)
	}
	h.complete = slices.Clone(h.stored)
	return nil
}

// A variant is the copies of a record that agree.
type variant struct {
	record
	files  uint64 // a bit for each database
	copies int
}

func (r *record) agrees(o *record) bool {
	return r.key == o.key && r.hash == o.hash && r.lease == o.lease && r.is(tombstone) == o.is(tombstone)
}

// weight orders variants by the evidence for them. Copies in one file may share a fault of its memory.
func (v *variant) weight() int {
	switch files := bits.OnesCount64(v.files); {
	case v.is(lost):
		return 0
	case v.is(confirmed):
		return 2 * MaxSources
	case v.is(damaged) && files == 1:
		return 1
	default:
		return 1 + files
	}
}

// vote appends the record that most databases have at a position. In a tie it is disputed, and one for each key stays.
func vote(ballot []variant, copies []record) []variant {
	trees := uint64(0)
	for i := range copies {
		c := &copies[i]
		j := slices.IndexFunc(ballot, func(v variant) bool { return v.agrees(c) && v.is(lost) == c.is(lost) })
		if j < 0 {
			j, ballot = len(ballot), append(ballot, variant{record: *c})
		}
		v := &ballot[j]
		if c.is(confirmed) || !v.is(confirmed) && v.is(carved) && !c.is(carved) {
			seen := v.trees
			v.record, v.trees = *c, seen|c.trees
		}
		v.trees, v.files, trees = v.trees|c.trees, v.files|1<<c.file, trees|c.trees
		v.copies++
	}
	slices.SortStableFunc(ballot, func(a, b variant) int {
		return cmp.Or(b.weight()-a.weight(), b.copies-a.copies, cmp.Compare(a.flags&carved, b.flags&carved))
	})
	best := ballot[0]
	if best.trees = trees; trees != 0 {
		best.flags &^= carved
	}
	if len(ballot) == 1 || best.weight() > ballot[1].weight() || best.is(lost) {
		if best.weight() > 2 {
			best.flags = best.flags&^damaged | confirmed
		}
		return append(ballot[:0], best)
	}
	rival := ballot[1]
	best.flags, rival.flags = best.flags&^confirmed|disputed, rival.flags&^confirmed|disputed
	if ballot = append(ballot[:0], best); rival.key != best.key {
		if trees != 0 { // the trees have kept this position, whichever key is right
			rival.trees, rival.flags = trees, rival.flags&^carved
		}
		ballot = append(ballot, rival)
	}
	return ballot
}

// A forkDetector compares the trees of different databases. Damage changes single records, and leaves
// their length. After a restore, the same revisions hold other writes.
type forkDetector map[[2]*member]*agreement

// An agreement counts how the records of two sources differ, in order of revision.
type agreement struct {
	unrelated int   // records that are other writes
	streak    int   // different ones since the last that agrees
	ends      bool  // the last is another write
	first     int64 // the revision of the first that differs
}

// unrelated reports records of one position that differ by more than damage would explain.
func (r *record) unrelated(o *record) bool {
	return r.size != o.size || r.key != o.key && r.hash != o.hash || r.is(tombstone) != o.is(tombstone)
}

func (a *agreement) add(rev int64, agrees, unrelated bool) {
	if a.ends = unrelated; agrees {
		a.streak = 0
		return
	}
	a.streak, a.first = a.streak+1, cmp.Or(a.first, rev)
	if unrelated {
		a.unrelated++
	}
}

func (f forkDetector) compare(h *History, copies []record) {
	for i := range copies {
		for j := range i {
			a, b := &copies[j], &copies[i]
			if a.file == b.file || a.is(carved|damaged) || b.is(carved|damaged) {
				continue
			}
			pair := [2]*member{h.trees[bits.TrailingZeros64(a.trees)].member, h.trees[bits.TrailingZeros64(b.trees)].member}
			if f[pair] == nil {
				f[pair] = &agreement{}
			}
			f[pair].add(a.main, a.agrees(b), a.unrelated(b))
			break
		}
	}
}

func (f forkDetector) err() error {
	var found *ForkError
	for pair, a := range f {
		e := &ForkError{pair[0].Name, pair[1].Name, fmt.Sprintf("they hold different writes at revision %d", a.first)}
		if (a.ends || a.unrelated > 1 || a.streak > 4) && (found == nil || e.A+e.B < found.A+found.B) {
			found = e
		}
	}
	if found == nil {
		return nil
	}
	return found
}
