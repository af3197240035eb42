package history

import (
	"cmp"
	"slices"
)

// A run is entries with consecutive indexes.
type run struct {
	entries   []entry
	fromEmpty bool
}

func (r *run) first() uint64 { return r.entries[0].index }
func (r *run) last() uint64  { return r.entries[len(r.entries)-1].index }

// committed joins the logs. The last run may end in entries that are not known to be committed.
func (g *group) committed() (runs []*run) {
	logs := slices.DeleteFunc(slices.Clone(g.logs), func(l *memberLog) bool { return len(l.entries) == 0 })
	if len(logs) == 0 {
		return nil
	}
	newest := slices.MaxFunc(logs, func(a, b *memberLog) int {
		x, y := a.entries[len(a.entries)-1], b.entries[len(b.entries)-1]
		return cmp.Or(cmp.Compare(x.term, y.term), cmp.Compare(x.index, y.index))
	})
	markCommitted(logs, g.commitIndexes(logs, newest))
	var entries []entry
	for _, l := range logs {
		entries = mergeCommitted(entries, l.entries)
	}
	for _, e := range newest.entries {
		if n := len(entries); n > 0 && e.index == entries[n-1].index+1 && entries[n-1].committed && g.majorityEndsBy(entries[n-1]) {
			break
		} else if n == 0 || e.index > entries[n-1].index && e.term >= entries[n-1].term {
			entries = append(entries, e)
		}
	}
	for len(entries) > 0 {
		n := 1
		for n < len(entries) && entries[n].index == entries[n-1].index+1 {
			n++
		}
		runs, entries = append(runs, &run{entries: entries[:n]}), entries[n:]
	}
	// A member that joined later got the entries from index 1 only if the cluster was not restored.
	runs[0].fromEmpty = !g.notEmpty && runs[0].first() == 1 && !slices.ContainsFunc(logs, func(l *memberLog) bool { return l.entries[0].index == 1 && !l.bootstrapped() })
	return runs
}

// mergeCommitted returns some entries and the committed ones of a log, each index once.
func mergeCommitted(have, log []entry) []entry {
	out := make([]entry, 0, max(len(have), len(log)))
	for _, e := range log {
		for len(have) > 0 && have[0].index <= e.index {
			out, have = append(out, have[0]), have[1:]
		}
		if e.committed && (len(out) == 0 || out[len(out)-1].index < e.index) {
			out = append(out, e)
		}
	}
	return append(out, have...)
}

// commitIndexes has, for each term, an index up to which its entries are known to be committed.
type commitIndexes map[uint64]uint64

func (c commitIndexes) raise(term, index uint64) { c[term] = max(c[term], index) }

// commitIndexes returns what a database has applied, and what a majority holds of the newest term.
func (g *group) commitIndexes(logs []*memberLog, newest *memberLog) commitIndexes {
	through := commitIndexes{}
	term := newest.entries[len(newest.entries)-1].term
	held := map[uint64]uint64{} // by member ID, because one member's directory may be given twice
	for _, l := range logs {
		last := l.entries[len(l.entries)-1]
		if last.term == term && g.voters[l.Identity.Node] {
			held[l.Identity.Node] = max(held[l.Identity.Node], last.index)
		}
		for _, d := range g.databases {
			for _, t := range d.trees {
				stands, beyond := t.stands[l] == t.applied, d.member == l.member && t.applied > last.index
				switch i, ok := l.find(t.applied); {
				case t.term != 0 && (stands || beyond):
					through.raise(t.term, t.applied)
				case stands && ok && i >= l.unbroken && d.member == l.member:
					through.raise(l.entries[i].term, t.applied)
				case beyond && len(l.entries) > l.unbroken:
					through.raise(last.term, last.index)
				}
			}
		}
	}
	for _, index := range held {
		holders := 0
		for _, other := range held {
			if other >= index {
				holders++
			}
		}
		if holders > len(g.voters)/2 {
			through.raise(term, index)
		}
	}
	return through
}

// markCommitted marks what is known to be committed, here or by any of the logs, and all that leads up to such an entry.
func markCommitted(logs []*memberLog, through commitIndexes) {
	for _, l := range logs {
		for term, index := range l.through {
			through.raise(term, index)
		}
	}
	for range logs { // what one log proves may prove more in another
		for _, l := range logs {
			implied := false
			for i := len(l.entries) - 1; i >= 0; i-- {
				e := &l.entries[i]
				known := e.index <= through[e.term]
				if implied && !known {
					through.raise(e.term, e.index)
				}
				e.committed = implied || known
				implied = e.committed && e.follows
			}
		}
	}
}

// majorityEndsBy reports that no entry after a committed one can have been acknowledged, because too many
// voters have whole logs without it. One of them must reach that entry. A log that lacks what the others knew
// to be committed does not count, because it may have been copied earlier.
func (g *group) majorityEndsBy(last entry) bool {
	known := last.index
	for _, l := range g.logs {
		if l.LastIndex >= last.index {
			known = min(known, l.Log.State.Commit)
		}
	}
	ended, reached := map[uint64]bool{}, false
	for _, l := range g.logs {
		if g.voters[l.Identity.Node] && l.endsWhole() && known <= l.LastIndex && l.LastIndex <= last.index {
			ended[l.Identity.Node], reached = true, reached || l.LastIndex == last.index
		}
	}
	for _, l := range g.logs { // the same member may have been copied again later
		if l.LastIndex > last.index {
			delete(ended, l.Identity.Node)
		}
	}
	return reached && len(ended) >= len(g.voters)-len(g.voters)/2
}
