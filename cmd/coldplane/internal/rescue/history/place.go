package history

import (
	"slices"

	"go.etcd.io/etcd/server/v3/storage/schema"
)

const (
	// enoughValues confirm a place. One does not, because clients repeat values.
	enoughValues = 2
	// tracedRecords is how many of a tree's newest records are looked for in a log.
	tracedRecords = 64
)

// place finds out whether the database ends within a log, and whether the log ends within the database.
// An index alone shows neither: every cluster counts from 1, and again after a restore.
func (d *database) place(l *memberLog) (within, beyond bool) {
	for i, t := range d.alone.trees {
		if d.standsAt(t, l) {
			t.stands[l] = t.applied
		} else if at := l.restoredAt(); at > 0 && i == 0 && t.whole() {
			if _, after, ok := l.around(at); ok && d.continuedBy(t, after, d.bumpBefore(after), true) {
				t.stands[l], t.bumps[l] = at, d.bumpBefore(after)
			}
		}
	}
	own, applied := d.member == l.member, uint64(0)
	if len(d.trees) > 0 {
		if _, ok := d.trees[0].stands[l]; ok {
			return true, false
		}
		applied = d.trees[0].applied
	}
	o := d.overlap(l)
	if o.values < enoughValues {
		return false, false
	}
	_, _, held := l.around(applied)
	if held && applied > 0 && !o.distinctive { // the log has refuted its index, and short values repeat
		return false, false
	}
	inGap := !held && l.entries[0].index < applied && applied < l.LastIndex
	checkable := d.alone.stored.covers(o.rev+1, min(o.rev+o.later, max(d.alone.latest, o.rev+1)))
	return own && (o.newest || inGap) || applied == 0 && o.newest, (own || checkable) && (applied == 0 && !o.newest || applied >= l.LastIndex && !held)
}

// indexIn returns the index at which a tree stands in some logs.
func (t *tree) indexIn(logs []*memberLog) (uint64, bool) {
	for _, l := range logs {
		if at, ok := t.stands[l]; ok {
			return at, true
		}
	}
	return 0, false
}

// standsAt reports whether a log bears out the index that a tree has applied.
func (d *database) standsAt(t *tree, l *memberLog) bool {
	before, after, ok := l.around(t.applied)
	if n := len(before); !ok || n > 0 && t.term != 0 && before[n-1].term != t.term {
		return false
	}
	own := d.member == l.member
	tr := d.trace(t, before, own)
	if len(l.Alarms.Items)+len(t.admin[schema.Alarm.String()]) > 0 {
		tr.missed = false
	}
	compaction := slices.ContainsFunc(before, func(e entry) bool { return t.compacted > 0 && d.compacts(&e) == t.compacted })
	switch {
	case compaction && tr.lacks > t.compacted && (t.sound() || tr.values < enoughValues): // the log has every write since
		return false
	case tr.missed && (!own || t.sound() && tr.lacks > 0 && tr.values > 0 && !l.bootstrapped()):
		return false
	case !own:
		return tr.values >= enoughValues && (compaction || t.compacted <= t.last) || t.whole() && d.continuedBy(t, after, 0, true)
	case tr.values > 0, compaction, t.holes.last() >= t.revision():
		return true
	}
	return !tr.missed && !slices.ContainsFunc(after, entry.mayWrite) || d.continuedBy(t, after, 0, tr.missed)
}

// A trace is how the newest records of a tree compare with the entries before its index.
type trace struct {
	values int   // that the entries wrote, in the same order
	lacks  int64 // the revision of the newest record that none of them wrote, or 0
	missed bool  // the tree lacks a write that would have succeeded on it
}

// trace goes backwards through both. lenient accepts a record that looks like a damaged copy.
func (d *database) trace(t *tree, entries []entry, lenient bool) (tr trace) {
	end, seen, next := len(entries), 0, int64(0) // the entries from end on made the revisions from next on
	distinctive := 0                             // with enough such values, etcd has skipped whatever is missing before them
	for i := len(d.records) - 1; i >= 0 && seen < tracedRecords; i-- {
		r := &d.records[i]
		if r.trees&t.bit == 0 || r.main == next {
			continue
		}
		at, exact := d.writerOf(r, entries[:end], lenient || r.is(damaged) || tr.values >= enoughValues && !t.sound())
		if r.main >= t.compacted && t.whole() && distinctive < enoughValues {
			tr.missed = tr.missed || slices.ContainsFunc(entries[at+1:end], func(e entry) bool { return d.wouldWrite(&e, r.main) })
		}
		if at < 0 {
			tr.lacks = r.main
			break
		}
		if end, seen, next = at, seen+1, r.main; exact {
			if tr.values++; r.size >= distinctBytes {
				distinctive++
			}
		}
	}
	return tr
}

// writerOf returns the last entry that can have written a record, or -1. exact says that it has the key and value.
func (d *database) writerOf(r *record, entries []entry, lenient bool) (at int, exact bool) {
	for i := len(entries) - 1; i >= 0; i-- {
		similar := false
		for _, o := range d.opsOf(&entries[i]) {
			switch {
			case o.expects >= r.main:
			case r.is(tombstone) && o.kind == opDelete && o.key == r.key, !r.is(tombstone) && o.kind == opPut && o.key == r.key && o.hash == r.hash:
				return i, true
			case r.is(tombstone):
				similar = similar || o.kind == opDeleteMany || lenient && o.kind == opDelete && r.distinctive(d.catalog) && oneByteApart(d.names[o.key], d.names[r.key])
			default:
				similar = similar || o.kind == opTouch && o.key == r.key || lenient && o.kind == opPut && (o.key == r.key && (o.size == r.size || r.is(lost)) || o.hash == r.hash && r.distinctive(d.catalog))
			}
		}
		if similar {
			return i, false
		}
	}
	return -1, false
}

// wouldWrite reports a put that only an alarm can have refused after a revision, and of which the database has no trace.
func (d *database) wouldWrite(e *entry, rev int64) bool {
	o, ok := d.single(e)
	if !ok || o.kind != opPut || o.lease != 0 || e.user != 0 {
		return false
	}
	last := d.alone.newest(o.key, d.alone.latest)
	return (last == nil || last.main <= rev) && (o.expects < 0 || o.expects == d.modRevision(o.key))
}

// modRevision is what a comparison finds of a key at the end of the database.
func (d *database) modRevision(key keyID) int64 {
	if v := d.alone.judge(key, d.alone.latest); v.exists {
		return v.record.main
	}
	return 0
}

// bumpBefore returns the --bump-revision that the last comparison of some entries suggests, if it was a round number.
func (d *database) bumpBefore(entries []entry) (bump int64) {
	const round = 1000 // more revisions than so many entries make
	for i := range entries[:min(len(entries), round/2)] {
		if o, _ := d.single(&entries[i]); o.expects > d.alone.latest {
			bump = (o.expects - d.alone.latest) / round * round
		}
	}
	return bump
}

// continuedBy reports whether entries go on from the last revision of the database: counted from there,
// one of them makes the revision that a later one expects. With another base, failed writes can make
// up for the difference, so strict counts only up to the first of them.
func (d *database) continuedBy(t *tree, entries []entry, bump int64, strict bool) (confirmed bool) {
	base := d.alone.latest
	rev, made, counting := base+bump, map[keyID]int64{}, true
	var found, lacked int64 // the highest expected revisions that the database has, and lacks
	permissions := d.permissionsAfter(t)
	defer permissions.stop()
	for i := range entries {
		if counting && permissions.refuse(&entries[i]) {
			continue
		}
		o, ok := d.single(&entries[i])
		if !ok {
			counting = counting && !entries[i].mayWrite()
			continue
		}
		current, written := made[o.key]
		// A key that is written again and again passes the counted revision by chance.
		if strict && written && o.expects > base && o.expects != current {
			made[o.key] = -1
		}
		confirmed = confirmed || o.expects > base && o.expects == current
		if o.expects > 0 && o.expects <= base {
			if r := d.alone.newest(o.key, o.expects); r != nil && r.main == o.expects {
				found = max(found, o.expects)
			} else {
				lacked = max(lacked, o.expects)
			}
		}
		if !counting {
			continue
		}
		if !written {
			current = d.modRevision(o.key)
		}
		switch {
		case o.expects >= 0 && o.expects != current, o.kind == opDelete && current == 0:
			counting = !strict
		case o.kind == opDelete:
			rev, made[o.key] = rev+1, 0
		default:
			rev, made[o.key] = rev+1, rev+1
		}
	}
	return (confirmed || !strict && found == base) && lacked <= found
}

// An overlap is the last values that both a database and a log hold.
type overlap struct {
	values      int   // that follow each other in both, and that the log has only once
	newest      bool  // the last value of the database is among them
	distinctive bool  // one of them is
	rev         int64 // of the last of them
	later       int64 // entries after it that can make a revision
}

func (d *database) overlap(l *memberLog) (o overlap) {
	wrote := d.writers(d.records, l.entries)
	var last, next int // entries
	var nextRev int64
	newest := true
	for i := len(d.records) - 1; i >= 0 && o.values < enoughValues; i-- {
		r := &d.records[i]
		at := wrote[content{r.key, r.hash}]
		if r.is(tombstone|damaged) || at == severalWriters || r.main == nextRev {
			continue
		}
		if at == noWriter {
			o, newest = overlap{}, false
			continue
		}
		if o.values == 0 || at >= next || nextRev-r.main > int64(l.entries[next].index-l.entries[at].index) {
			o, last, newest = overlap{newest: newest, rev: r.main}, at, false
		}
		o.distinctive = o.distinctive || r.distinctive(d.catalog)
		o.values, next, nextRev = o.values+1, at, r.main
	}
	for _, e := range l.entries[min(last+1, len(l.entries)):] {
		if e.writes {
			o.later++
		}
	}
	return o
}
