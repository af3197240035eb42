package history

import (
	"bytes"
	"slices"

	"coldplane/bundle/decode/boltpage"
	"coldplane/internal/evidence/dbcheck"
)

// keepGoodLeaves makes holes of all revisions that no undamaged leaf covers. It drops the records of
// the other leaves, which begin at first in the table: carve finds them again, and vouches for none.
func (d *database) keepGoodLeaves(t *tree, leaves []leaf, first int) {
	var covered position
	if t.markDamaged(leaves) {
		if len(leaves) == 0 {
			return
		}
		covered = leaves[0].from
	}
	kept := d.records[:first]
	for i, l := range leaves {
		end := len(d.records)
		if i+1 < len(leaves) {
			end = leaves[i+1].records
		}
		if l.bad {
			if i == 0 {
				covered = position{}
			}
			continue
		}
		if l.from != covered {
			t.holes.add(covered.main, l.from.main-1+int64(min(l.from.sub, 1)))
		}
		kept, covered = append(kept, d.records[l.records:end]...), l.next
		for p := range l.pages {
			d.used[l.page+p] = true
		}
	}
	if d.records = kept; covered.main < maxRevision {
		t.holes.add(covered.main, maxRevision)
	}
}

// markDamaged marks the leaves that the walk found fault with, and reports whether nothing is lost
// before the first one. A branch page that could be read despite a fault may be an old copy.
func (t *tree) markDamaged(leaves []leaf) (fromStart bool) {
	damage, dropped := t.walk.Damage()
	t.trusted, fromStart = dropped == 0, true
	byPage := map[uint64]*leaf{}
	for i := 0; i < len(leaves) && len(damage) > 0; i++ {
		byPage[uint64(leaves[i].page)] = &leaves[i]
	}
	for _, d := range damage {
		switch l := byPage[d.Page]; {
		case d.Bucket != "key":
		case l != nil:
			l.bad = true
		case d.Elements == -1:
			fromStart = fromStart && len(leaves) > 0 && bytes.Compare(d.Lo, appendRevision(nil, leaves[0].from.main, leaves[0].from.sub)) > 0
		case d.Elements == 0 && !slices.Contains([]boltpage.Class{boltpage.BeyondEnd, boltpage.ReachedTwice, boltpage.Overflow}, d.Class):
			t.trusted = false
		default: // a leaf of which no element is left
			fromStart = false
		}
	}
	return fromStart
}

// findMissing adds holes where records are missing although the pages fit together. After the
// compaction every revision has records, which are numbered from 0.
func (t *tree) findMissing(records []record) {
	before := position{main: max(t.compacted, 1)}
	for i := range records {
		r := &records[i]
		if t.last = max(t.last, r.main); i == 0 {
			t.first = r.main
		}
		if r.main <= t.compacted {
			continue
		}
		at := position{r.main, r.sub}
		if at != (position{before.main + 1, 0}) && at != (position{before.main, before.sub + 1}) {
			t.holes.add(max(min(before.main, r.main), t.compacted+1), max(before.main, r.main))
		}
		before = at
	}
}

// audit looks for signs that a page of a tree is an older one whose replacement never reached the
// disk. Such a page is valid in itself, but it keeps what was compacted and lacks what was added.
func (h *History) audit(t *tree) {
	orphans, later := 0, false
	for _, versions := range h.versions {
		for i, id := range versions {
			r, newest := &h.records[id], i == len(versions)-1
			switch {
			case r.trees&t.bit != 0:
				if r.is(tombstone) && r.main < t.finished || !newest && h.records[versions[i+1]].main <= t.finished {
					t.trusted = false
				}
			case r.is(tombstone) || r.file != t.db.file:
			case r.main > t.compacted:
				later = later || r.is(carved)
			case newest && r.main < t.first:
				orphans++
			}
		}
	}
	if later && t.last <= t.compacted && len(t.holes) == 0 && !t.db.sealed {
		t.trusted = false
	}
	if !t.db.sealed && (orphans >= dbcheck.ManyOrphans || orphans > 0 && len(t.holes) > 0 && t.first > t.compacted) {
		t.holes.add(0, t.first-1)
	}
	if t.trusted && (!t.former || len(t.holes) == 0) {
		t.survivors = t.holes.outside(1, t.compacted)
	}
}
