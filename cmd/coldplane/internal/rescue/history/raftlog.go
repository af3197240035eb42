package history

import (
	"cmp"
	"context"
	"slices"
	"sort"

	"github.com/cespare/xxhash/v2"

	"coldplane/bundle/decode/walframe"
	"coldplane/internal/evidence/etcdrecord"
)

// An entry is a raft entry whose data stays in its segment.
type entry struct {
	index, term    uint64
	hash           uint64
	offset         int64
	size           uint32
	kind           walframe.Kind
	firstOp, ops   uint32 // in the catalog
	user           uint32 // stands for its user and their permissions; 0 if etcd has no users
	file           uint16
	writes, single bool // it can make a revision; see catalog.single
	usual          bool // see usual.go
	// follows says that the entry before it in its member's log is the one that its leader had there.
	follows   bool
	committed bool
}

// A memberLog is the entries of one member that no later ones have replaced.
type memberLog struct {
	*walframe.Log
	catalog   *catalog
	member    *member
	entries   []entry
	through   commitIndexes
	proposals map[uint16]proposal // by the low bits of the member's ID
	ttls      map[int64]int64     // of the leases that it grants
	expected  int64               // the highest revision in a comparison

	files    map[string]uint16 // by segment
	unbroken int               // the entries from here on were read since the last break
	read     func(bytes int64)
	decoder  decoder
	err      error // of the first entry that cannot be read
}

func (l *memberLog) source() *member { return l.member }
func (l *memberLog) label() string   { return "log" }

func (in *inputs) readLog(ctx context.Context, m *member) error {
	if len(m.Log) == 0 {
		return nil
	}
	l := &memberLog{catalog: in.catalog, member: m, through: commitIndexes{}, proposals: map[uint16]proposal{}, ttls: map[int64]int64{}, files: map[string]uint16{}, decoder: decoder{catalog: in.catalog}}
	var size, done int64
	for _, s := range m.Log {
		l.files[s.Name], size = in.addFile(s.R, m), size+s.Size
	}
	const usualEntry = 1500 // bytes
	expected := int(min(size, 1<<30) / usualEntry)
	l.entries, in.ops = make([]entry, 0, expected), slices.Grow(in.ops, expected)
	l.read = func(bytes int64) {
		done += bytes
		in.progress("reading the log", done, size)
	}
	l.Log, m.log = walframe.Visit(m.Log, l), l
	markCommitted([]*memberLog{l}, commitIndexes{})
	return cmp.Or(l.err, ctx.Err())
}

// around returns the consecutive entries up to an index and after it. ok says that the log touches that index.
func (l *memberLog) around(index uint64) (before, after []entry, ok bool) {
	next, _ := l.find(index + 1)
	consecutive := func(i int) bool { return l.entries[i].index == index+1+uint64(i-next) }
	from := sort.Search(next, consecutive)
	to := next + sort.Search(len(l.entries)-next, func(i int) bool { return !consecutive(next + i) })
	return l.entries[from:next], l.entries[next:to], from < to || index > 0 && l.marks(index)
}

// marks reports whether the log notes a raft snapshot at an index.
func (l *memberLog) marks(index uint64) bool {
	return slices.ContainsFunc(l.Marks.Items, func(m walframe.SnapshotMark) bool { return m.Index == index })
}

// find returns where the entry of an index is, or would be.
func (l *memberLog) find(index uint64) (int, bool) {
	i := sort.Search(len(l.entries), func(i int) bool { return l.entries[i].index >= index })
	return i, i < len(l.entries) && l.entries[i].index == index
}

func (l *memberLog) truncate(n int) { l.entries, l.unbroken = l.entries[:n], min(l.unbroken, n) }

func (l *memberLog) Entry(e walframe.Entry) {
	l.read(e.Length)
	n := len(l.entries)
	if n > 0 && e.Index <= l.entries[n-1].index {
		n, _ = l.find(e.Index)
		l.truncate(n)
	}
	if e.Length > 2*etcdrecord.MaxValue || e.Kind == walframe.Undecodable {
		return
	}
	l.entries = append(l.entries, entry{index: e.Index, term: e.Term, hash: xxhash.Sum64(e.Data), offset: e.Offset, size: uint32(e.Length),
		kind: e.Kind, file: l.files[e.Segment], follows: n > l.unbroken && l.entries[n-1].index == e.Index-1})
	if added := &l.entries[len(l.entries)-1]; (added.changesState() || e.Kind == walframe.MemberAttrSet) && !l.summarizeUsual(added, e.Data) {
		if req, err := l.decoder.decode(added, e.Data); err == nil {
			l.summarize(added, req)
		} else {
			l.err = cmp.Or(l.err, err)
		}
	}
}

// State takes a commit index only for an entry that no break separates from it, because the lost
// records may have replaced an earlier one.
func (l *memberLog) State(s walframe.HardState) {
	if i, ok := l.find(s.Commit); ok && i >= l.unbroken {
		l.through.raise(l.entries[i].term, s.Commit)
	}
}

func (l *memberLog) Snapshot(m walframe.SnapshotMark) {
	if i, ok := l.find(m.Index); ok && l.entries[i].term != m.Term { // a leader sent it in the place of these entries
		l.truncate(i)
	}
	l.through.raise(m.Term, m.Index)
}

func (l *memberLog) Break() { l.unbroken = len(l.entries) }
