package history

import (
	"cmp"
	"math/bits"
	"slices"
)

// merge returns the history of some trees and their records, with one record for all copies of a
// revision. It takes over the records.
func merge(c *catalog, records []record, trees []*tree) *History {
	h := &History{table: table{catalog: c}, doubts: map[keyID][]Span{}, revoked: map[int64]int64{}, ttls: map[int64]int64{}}
	for _, t := range trees {
		own := *t // the audit depends on the other records
		own.holes = slices.Clone(t.holes)
		h.trees = append(h.trees, &own)
		h.stored.addAll(t.holes.outside(t.compacted+1, t.revision()))
	}
	slices.SortFunc(records, func(a, b record) int {
		if a.main != b.main {
			return cmp.Compare(a.main, b.main)
		}
		return cmp.Or(cmp.Compare(a.sub, b.sub), cmp.Compare(a.file, b.file), cmp.Compare(a.offset, b.offset))
	})
	merged := records[:0]
	var ballot []variant
	for rest := records; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].main == rest[0].main && rest[n].sub == rest[0].sub {
			n++
		}
		ballot = c.vote(ballot[:0], rest[:n])
		for _, v := range ballot {
			// What a tree lacks of a complete revision was never a record.
			if !v.is(carved) || !h.stored.covers(v.main, v.main) {
				merged = append(merged, v.record)
			}
		}
		rest = rest[n:]
	}
	h.records, h.sorted, h.versions = merged, len(merged), make([][]recordID, len(c.names))
	for i := range merged {
		r, versions := &merged[i], h.versions[merged[i].key]
		// A revision writes a value once, so a copy of it at another sub revision has a damaged one.
		if n := len(versions); n > 0 && merged[versions[n-1]].main == r.main && merged[versions[n-1]].agrees(r) {
			first := &merged[versions[n-1]]
			if first.trees |= r.trees; first.trees != 0 {
				first.flags &^= carved
			}
			r.flags |= dropped
		} else if !r.is(dropped) {
			h.versions[r.key] = append(versions, recordID(i))
		}
	}
	for _, t := range h.trees {
		h.audit(t)
		t.leaseTTLs(h.ttls)
	}
	h.complete = slices.Clone(h.stored)
	return h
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

// unrelated reports records of one position that differ by more than damage would explain.
func (r *record) unrelated(o *record) bool {
	return r.size != o.size || r.key != o.key && r.hash != o.hash || r.is(tombstone) != o.is(tombstone)
}

// proof orders variants by what decides between them: the log, and damage that shows. Their number
// does not, because a backup and a member that was sent a snapshot repeat the faults of their origin.
func (v *variant) proof() int {
	switch {
	case v.is(lost):
		return 0
	case v.is(replayed):
		return 3
	case v.is(damaged) && !v.is(confirmed):
		return 1
	}
	return 2
}

// likelihood orders variants that nothing decides between. A snapshot counts only if it is not a member's copy.
func (c *catalog) likelihood(v *variant) int {
	switch members := bits.OnesCount64(v.files &^ c.sealed); {
	case v.is(damaged):
		return 0
	case members == 0:
		return 3
	case members == 1 && v.is(confirmed) && v.copies == 1: // by members that were merged before
		return 4
	default:
		return 2 * members
	}
}

// vote appends the likeliest record of a position. If nothing proves it, it is disputed, and one for each key stays.
func (c *catalog) vote(ballot []variant, copies []record) []variant {
	trees := uint64(0)
	for i := range copies {
		r := &copies[i]
		j := slices.IndexFunc(ballot, func(v variant) bool { return v.agrees(r) && v.is(lost) == r.is(lost) })
		if j < 0 {
			j, ballot = len(ballot), append(ballot, variant{record: *r})
		}
		v := &ballot[j]
		kept := (v.flags | r.flags) & (confirmed | disputed | replayed)
		if !r.is(carved) && (v.is(carved) || c.reachOf(r) > c.reachOf(&v.record)) {
			v.record = *r
		}
		v.flags, v.files, v.copies, trees = v.flags|kept, v.files|1<<r.file, v.copies+1, trees|r.trees
		if bits.OnesCount64(v.files) > 1 && !v.is(lost|disputed) { // copies in one file may share a fault of its memory
			v.flags |= confirmed
		}
	}
	c.markDamage(ballot)
	slices.SortStableFunc(ballot, func(a, b variant) int {
		return cmp.Or(b.proof()-a.proof(), c.likelihood(&b)-c.likelihood(&a), cmp.Compare(b.flags&confirmed, a.flags&confirmed), b.copies-a.copies, cmp.Compare(a.flags&carved, b.flags&carved))
	})
	best := ballot[0]
	if best.trees = trees; trees != 0 {
		best.flags &^= carved
	}
	if best.is(replayed) {
		best.flags &^= disputed
	}
	// etcd goes on writing to the free pages of a snapshot while it is sent.
	if len(ballot) == 1 || best.proof() > ballot[1].proof() || best.is(lost) || ballot[1].is(carved) && ballot[1].files&^c.sealed == 0 && !best.is(carved) && best.is(confirmed) {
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
