package resources

import (
	"cmp"
	"context"
	"slices"

	"coldplane/analyze/etcdstore"
)

// Limits of one history. The oldest revisions give way.
const (
	maxHistory      = 10000
	maxHistoryBytes = 256 << 20
)

// Compacted returns the revision of the last compaction, or 0.
func (v *View) Compacted() int64 {
	if !v.HasHistory() {
		return 0
	}
	return max(v.set.Store.Compacted(), v.recoveredBelow)
}

// Recovered returns the same view for a database that was put together from what a
// compaction at a revision has left.
func (v *View) Recovered(compacted int64) *View {
	with := *v
	with.recoveredBelow = compacted
	return &with
}

// History returns the retained revisions of the objects of a name, up to the view's revision
// and oldest first, and how many older ones are beyond the limits. A deletion has a Tombstone
// and no value. It makes a pass over the database, and fails with ErrNoHistory without one.
func (v *View) History(ctx context.Context, q Query) (entries []Entry, omitted int, err error) {
	d, ok := v.backend.(database)
	if !ok {
		return nil, 0, ErrNoHistory
	}
	inScope := d.Store.MatchType(q.Type.Key, q.Namespace)
	match := func(key []byte) bool { return inScope(key) && d.name(key).Object == q.Name }
	size := 0
	err = d.Store.EachRevision(ctx, match, func(record etcdstore.Version) {
		if record.Rev.Main > v.Revision() {
			return
		}
		e := d.entry(record)
		if record.Tombstone {
			e.Tombstone = record.Rev.Main
		}
		entries, size = append(entries, e), size+e.Size
		for len(entries) > maxHistory || len(entries) > 1 && size > maxHistoryBytes {
			size -= entries[0].Size
			entries = entries[1:]
			omitted++
		}
	})
	slices.SortStableFunc(entries, func(a, b Entry) int {
		return cmp.Compare(max(a.Revision, a.Tombstone), max(b.Revision, b.Tombstone))
	})
	return entries, omitted, err
}
