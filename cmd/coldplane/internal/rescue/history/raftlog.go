package history

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"github.com/cespare/xxhash/v2"

	"coldplane/bundle/decode/walframe"
)

// An entry is a raft entry whose data stays in its segment.
type entry struct {
	index, term uint64
	hash        uint64
	offset      int64
	size        uint32
	kind        walframe.Kind
	file        uint16
	// follows says that the entry before it in its member's log is the one that its leader had there.
	follows   bool
	committed bool
}

// A memberLog is the entries of one member that no later ones have replaced.
type memberLog struct {
	*walframe.Log
	entries []entry
	// through is, for each term, an index up to which its entries are known to be committed.
	through map[uint64]uint64

	files    map[string]uint16 // by segment
	unbroken int               // the entries from here on were read since the last break
	size     int64
	read     func(bytes int64)
}

func (h *History) readLog(m *member, progress Progress) {
	if len(m.Log) == 0 {
		return
	}
	l := &memberLog{through: map[uint64]uint64{}, files: map[string]uint16{}}
	for _, s := range m.Log {
		l.files[s.Name], l.size = h.addFile(s.R), l.size+s.Size
	}
	done := int64(0)
	l.read = func(bytes int64) {
		done += bytes
		progress("reading the log", done, l.size)
	}
	l.Log, m.log = walframe.Visit(m.Log, l), l
	if n := len(l.Versions.Items); n > 0 && !l.Versions.Items[n-1].Downgrade {
		h.release = max(h.release, l.Versions.Items[n-1].Version)
	}
	for _, t := range m.trees { // a member applies only what is committed
		if i, ok := l.find(t.applied); t.term != 0 {
			l.commit(t.term, t.applied)
		} else if ok && i >= l.unbroken {
			l.commit(l.entries[i].term, t.applied)
		} else if n := len(l.entries); n > l.unbroken && t.applied > l.entries[n-1].index {
			l.commit(l.entries[n-1].term, l.entries[n-1].index)
		}
	}
}

// find returns where the entry of an index is, or would be.
func (l *memberLog) find(index uint64) (int, bool) {
	i := sort.Search(len(l.entries), func(i int) bool { return l.entries[i].index >= index })
	return i, i < len(l.entries) && l.entries[i].index == index
}

func (l *memberLog) commit(term, index uint64) { l.through[term] = max(l.through[term], index) }

func (l *memberLog) truncate(n int) { l.entries, l.unbroken = l.entries[:n], min(l.unbroken, n) }

func (l *memberLog) Entry(e walframe.Entry) {
	l.read(e.Length)
	n := len(l.entries)
	if n > 0 && e.Index <= l.entries[n-1].index {
		n, _ = l.find(e.Index)
		l.truncate(n)
	}
	if e.Length > 2*maxValue || e.Kind == walframe.Undecodable {
		return
	}
	l.entries = append(l.entries, entry{index: e.Index, term: e.Term, hash: xxhash.Sum64(e.Data), offset: e.Offset, size: uint32(e.Length),
		kind: e.Kind, file: l.files[e.Segment], follows: n > l.unbroken && l.entries[n-1].index == e.Index-1})
}

// State takes a commit index only for an entry that no break separates from it, because the lost
// records may have replaced an earlier one.
func (l *memberLog) State(s walframe.HardState) {
	if i, ok := l.find(s.Commit); ok && i >= l.unbroken {
		l.commit(l.entries[i].term, s.Commit)
	}
}

func (l *memberLog) Snapshot(m walframe.SnapshotMark) {
	if i, ok := l.find(m.Index); ok && l.entries[i].term != m.Term { // a leader sent it in the place of these entries
		l.truncate(i)
	}
	l.commit(m.Term, m.Index)
}

func (l *memberLog) Break() { l.unbroken = len(l.entries) }

// fromEmpty reports whether the log begins with a cluster without data. A restore also writes entries
// from index 1, and a snapshot mark after them before any member has run.
func (l *memberLog) fromEmpty() bool {
	first, ok := l.find(1)
	return ok && first == 0 && l.Marks.Dropped == 0 && !slices.ContainsFunc(l.Marks.Items, func(m walframe.SnapshotMark) bool { return m.Index > 0 && m.Term <= 1 })
}

// endsWhole reports whether nothing shows that entries are lost at the end of the log.
func (m *member) endsWhole() bool {
	l := m.log
	if l == nil || len(l.entries) == 0 && l.Entries > 0 || l.Torn != nil || l.Trimmed || l.DamageDropped > 0 || l.Log.State.Commit > l.LastIndex {
		return false
	}
	last := l.LastIndex
	if n := len(l.entries); n > 0 && l.entries[n-1].index < last && !slices.ContainsFunc(l.Marks.Items, func(m walframe.SnapshotMark) bool { return m.Index == last }) {
		return false
	}
	return !slices.ContainsFunc(l.Damage, func(d walframe.Damage) bool { return d.Kind != walframe.BadPadding && d.After == 0 }) &&
		!slices.ContainsFunc(m.trees, func(t *tree) bool { return t.applied > last })
}

func (m *member) describeLog() string {
	l := m.log
	switch {
	case l == nil && m.hasChecksum():
		return ""
	case l == nil:
		return Missing
	case len(l.entries) == 0:
		return "no entries"
	}
	s := fmt.Sprintf("entries %d to %d", l.entries[0].index, l.entries[len(l.entries)-1].index)
	switch {
	case l.Breaks > 0:
		return s + ", damaged"
	case l.Torn != nil:
		return s + ", the last record is torn"
	case !m.endsWhole():
		return s + ", cut short"
	}
	return s
}

// A run is entries with consecutive indexes.
type run struct {
	entries   []entry
	fromEmpty bool
	members   []*member // whose logs it is from
}

func (r *run) first() uint64 { return r.entries[0].index }
func (r *run) last() uint64  { return r.entries[len(r.entries)-1].index }

// committed joins the logs of all members. The last run may end in entries that are not known to be committed.
func committed(all []*member) ([]*run, error) {
	members := slices.DeleteFunc(slices.Clone(all), func(m *member) bool { return m.log == nil || len(m.log.entries) == 0 })
	if len(members) == 0 {
		return nil, nil
	}
	if err := sameCluster(members); err != nil {
		return nil, err
	}
	newest := slices.MaxFunc(members, func(a, b *member) int {
		x, y := a.log.entries[len(a.log.entries)-1], b.log.entries[len(b.log.entries)-1]
		return cmp.Or(cmp.Compare(x.term, y.term), cmp.Compare(x.index, y.index))
	})
	ids := voters(all)
	markCommitted(members, newest, len(ids))
	var entries []entry
	for i, m := range members {
		if err := sameEntries(m, members[:i]); err != nil {
			return nil, err
		}
		entries = append(entries, m.log.entries...)
		entries = slices.DeleteFunc(entries, func(e entry) bool { return !e.committed })
		slices.SortStableFunc(entries, func(a, b entry) int { return cmp.Compare(a.index, b.index) })
		entries = slices.CompactFunc(entries, func(a, b entry) bool { return a.index == b.index })
	}
	for _, e := range newest.log.entries {
		if n := len(entries); n > 0 && e.index == entries[n-1].index+1 && entries[n-1].committed && majorityEndsBy(entries[n-1], members, ids) {
			break
		} else if n == 0 || e.index > entries[n-1].index && e.term >= entries[n-1].term {
			entries = append(entries, e)
		}
	}
	var runs []*run
	for len(entries) > 0 {
		n := 1
		for n < len(entries) && entries[n].index == entries[n-1].index+1 {
			n++
		}
		runs, entries = append(runs, &run{entries: entries[:n], members: members}), entries[n:]
	}
	// A member that joined later got the entries from index 1 only if the cluster began empty.
	runs[0].fromEmpty = runs[0].first() == 1 && !slices.ContainsFunc(members, func(m *member) bool { return m.log.entries[0].index == 1 && !m.log.fromEmpty() })
	return runs, nil
}

// markCommitted marks what any member knows to be committed, what a majority holds of the newest term,
// and all that leads up to such an entry.
func markCommitted(members []*member, newest *member, voters int) {
	through := map[uint64]uint64{}
	term := newest.log.entries[len(newest.log.entries)-1].term
	held := map[uint64]uint64{} // by member ID, because one member's directory may be given twice
	for _, m := range members {
		for t, index := range m.log.through {
			through[t] = max(through[t], index)
		}
		if last := m.log.entries[len(m.log.entries)-1]; last.term == term {
			held[m.log.Identity.Node] = max(held[m.log.Identity.Node], last.index)
		}
	}
	for _, index := range held {
		holders := 0
		for _, other := range held {
			if other >= index {
				holders++
			}
		}
		if voters > 0 && holders > voters/2 {
			through[term] = max(through[term], index)
		}
	}
	for range members { // what one log proves may prove more in another
		for _, m := range members {
			implied := false
			for i := len(m.log.entries) - 1; i >= 0; i-- {
				e := &m.log.entries[i]
				if e.committed = implied || e.index <= through[e.term]; e.committed {
					through[e.term] = max(through[e.term], e.index)
				}
				implied = e.committed && e.follows
			}
		}
	}
}

func sameCluster(members []*member) error {
	for _, m := range members {
		a, b := members[0].log.Identity.Cluster, m.log.Identity.Cluster
		if a != 0 && b != 0 && a != b {
			return &ForkError{members[0].Name, m.Name, fmt.Sprintf("their cluster IDs are %x and %x", a, b)}
		}
	}
	return nil
}

// sameEntries fails if members have committed different entries at one index.
func sameEntries(m *member, others []*member) error {
	for _, o := range others {
		for _, e := range m.log.entries {
			if i, ok := o.log.find(e.index); ok && e.committed && o.log.entries[i].committed && (o.log.entries[i].term != e.term || o.log.entries[i].hash != e.hash) {
				return &ForkError{o.Name, m.Name, fmt.Sprintf("their logs differ at index %d", e.index)}
			}
		}
	}
	return nil
}
