package history

import (
	"bytes"
	"cmp"
	"slices"
)

// A comparison is how the records of two histories relate. Histories that have parted never meet
// again, so a difference that damage can explain shows a fork only after the last shared write.
type comparison struct {
	shared int64 // the revision of the last write that both hold
	fork   int64 // a revision at which they hold different writes, or 0
	// distinct is the last shared write that is too long to be the same by chance. A difference after
	// it that looks like damage is as likely another write. ambiguous has their revisions.
	distinct  int64
	ambiguous []int64
	// contested are writes before shared that the compaction of an undamaged tree denies.
	contested []expectation
}

// maxDamaged bounds the differences that are examined one by one. More are not damage.
const maxDamaged = 256

// distinctBytes is less than any object with a UID and a time has.
const distinctBytes = 160

// parted returns a revision at which the histories differ or may, or 0.
func (c comparison) parted() int64 {
	if c.fork == 0 && len(c.ambiguous) > 0 {
		return c.ambiguous[0]
	}
	return c.fork
}

func compare(a, b *History) (c comparison) {
	for i := range a.records {
		if r := &a.records[i]; r.main > c.distinct && r.isFact() && !(r.is(tombstone) && r.is(carved)) {
			if o := b.at(r.key, r.main); o != nil && a.sameWrite(r, o) {
				if c.shared = max(c.shared, r.main); r.size >= distinctBytes {
					c.distinct = r.main
				}
			}
		}
	}
	if c.check(a, b); c.fork == 0 {
		c.check(b, a)
	}
	return c
}

// leadsUpTo reports whether all of one history is a part of the other.
func (c comparison) leadsUpTo(a, b *History) bool {
	if c.parted() > 0 || a.latest > b.latest {
		return false
	}
	// A compaction may have removed the last write, if that was a deletion.
	return a.latest <= c.shared || len(a.trees) > 0 && c.shared > 0 && a.trees[0].last <= c.shared && a.latest == a.trees[0].compacted &&
		slices.ContainsFunc(b.trees, func(t *tree) bool { return t.compacted == a.latest })
}

// isFact reports that a record's key was written at its revision.
func (r *record) isFact() bool {
	return !r.is(doubtful|dropped) && !(r.isPlaceholder() && r.until == 0)
}

// distinctive reports a record that is unlikely to be another write if its key differs in one byte.
func (r *record) distinctive(c *catalog) bool {
	return r.size >= distinctBytes || r.is(tombstone|lost) && len(c.names[r.key]) >= distinctBytes/5
}

func (r *record) isPlaceholder() bool { return r.is(lost) && r.is(logged) }

// at returns the record of a key at a revision, or nil.
func (h *History) at(key keyID, rev int64) *record {
	if r := h.newest(key, rev); r != nil && r.main == rev && r.isFact() {
		return r
	}
	return nil
}

// sameWrite reports whether two records of one key and revision are copies, of which one may be damaged.
func (c *catalog) sameWrite(a, b *record) bool {
	if a.is(lost) || b.is(lost) || a.unrelated(b) || !a.is(inferred) && !b.is(inferred) && (a.created != b.created || a.version != b.version) {
		return false
	}
	return a.hash == b.hash || a.is(damaged) != b.is(damaged) || c.differByDamage(a, b)
}

// differByDamage reports whether two values of one size differ in one byte, or from where a page begins.
func (c *catalog) differByDamage(a, b *record) bool {
	first, only := c.difference(a, b)
	return only || a.beginsPage(first) || b.beginsPage(first)
}

// difference returns the first byte in which two values differ, or -1, and whether it is the only one.
func (c *catalog) difference(a, b *record) (first int64, only bool) {
	x, errA := c.value(a, nil)
	y, errB := c.value(b, nil)
	for i := 0; errA == nil && errB == nil && i < min(len(x), len(y)); i++ {
		if x[i] != y[i] {
			return int64(i), bytes.Equal(x[i+1:], y[i+1:])
		}
	}
	return -1, false
}

// beginsPage reports whether a byte of a value is among the first of a database page.
func (r *record) beginsPage(at int64) bool {
	const byChance = 4 // bytes with which a wrong page may begin as the right one does
	return at >= 0 && !r.is(logged) && (r.offset+at)%outputPage < byChance
}

func oneByteApart(a, b string) bool {
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			return a[i+1:] == b[i+1:]
		}
	}
	return false
}

// check looks for writes of one history that the other denies.
func (c *comparison) check(a, b *History) {
	examined, creations := 0, map[int64]bool{}
	for i := 0; i < len(a.records) && c.fork == 0; i++ {
		r := &a.records[i]
		late := r.main > c.shared
		if !r.isFact() || r.is(carved) && (!late || r.is(tombstone)) {
			continue
		}
		// A changed bit can give one record another creation.
		if !r.is(tombstone|inferred) && c.shared < r.created && r.created < r.main && b.stored.covers(r.created, r.created) && b.at(r.key, r.created) == nil {
			if creations[r.created] = true; len(creations) > 1 {
				c.fork = r.created
			}
		}
		if o := b.at(r.key, r.main); o != nil {
			switch {
			case r.is(damaged) || o.is(damaged):
			case late && r.hash != o.hash, !o.is(carved) && r.unrelated(o):
				c.fork = r.main
			case r.hash != o.hash && r.main > c.distinct && len(c.ambiguous) < maxDamaged && !slices.Contains(c.ambiguous, r.main):
				c.ambiguous = append(c.ambiguous, r.main)
			}
			continue
		}
		// A replay also deletes the keys of a range or a lease that only may have existed.
		if r.is(tombstone) && r.is(logged) && !b.hasAt(r.key, r.main) {
			continue
		}
		hard := b.wroteOtherwise(r, late)
		if !hard && !b.keptOtherwise(r, a) {
			continue
		}
		switch examined++; {
		case examined <= maxDamaged && (r.main <= c.distinct || r.distinctive(a.catalog)) && b.renamed(r) != nil:
		case hard, late, r.main > c.distinct && a.sound() && b.sound():
			c.fork = r.main
		case a.sound() && b.sound():
			c.contested = append(c.contested, expectation{key: r.key, rev: r.main})
		}
	}
}

// sound reports whether no database shows damage by itself.
func (h *History) sound() bool {
	return !slices.ContainsFunc(h.trees, func(t *tree) bool { return t.db.flawed })
}

// wroteOtherwise reports whether the revision of a record that the history lacks is another write in it.
func (h *History) wroteOtherwise(r *record, onFreePages bool) bool {
	if h.stored.covers(r.main, r.main) {
		return true
	}
	// A replay does not know all keys that a range or a lease had.
	if touched, _ := h.doubted(r.key, r.main-1, r.main); !touched && !r.is(tombstone) && r.main <= max(h.latest, h.witnessed) && h.complete.covers(r.main, r.main) {
		return true
	}
	stored, _ := h.storedAt(r.main)
	return !r.is(logged) && slices.ContainsFunc(stored, func(o record) bool {
		return o.sub == r.sub && !o.is(dropped|tombstone) && (onFreePages || !o.is(carved))
	})
}

// keptOtherwise reports whether a compaction has kept what a record of another history replaced, or
// has removed it while it was current there.
func (h *History) keptOtherwise(r *record, other *History) bool {
	if old := h.newest(r.key, r.main); old != nil && old.isFact() && !old.is(tombstone) && h.unchangedUntil(old) >= r.main {
		return true
	}
	return !r.is(tombstone) && slices.ContainsFunc(h.trees, func(t *tree) bool {
		return t.survivors.covers(r.main, r.main) && other.newest(r.key, t.compacted) == r && other.hasAt(r.key, t.compacted)
	})
}

// hasAt reports whether a key is known to exist at a revision.
func (h *History) hasAt(key keyID, rev int64) bool {
	v := h.judge(key, rev)
	return v.exists && v.known
}

// renamed returns the record that differs from one of another history only by a damaged key, or nil.
func (h *History) renamed(r *record) *record {
	for i := range h.records {
		if o := &h.records[i]; o.main == r.main && o.isFact() && (o.isPlaceholder() || r.isPlaceholder() || !r.unrelated(o)) && oneByteApart(h.names[o.key], h.names[r.key]) {
			return o
		}
	}
	return nil
}

// dispute makes keys uncertain for as long as they have the version of a revision.
func (h *History) dispute(contested []expectation) {
	for _, e := range contested {
		if r := cmp.Or(h.at(e.key, e.rev), h.newest(e.key, e.rev)); r != nil {
			r.flags = r.flags&^confirmed | disputed
		}
	}
}

func (h *History) disputedAt(rev int64) bool {
	stored, _ := h.storedAt(rev)
	return slices.ContainsFunc(stored, func(r record) bool { return r.is(disputed) })
}
