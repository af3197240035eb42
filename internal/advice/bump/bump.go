// Package bump chooses the --bump-revision of a restore. Clients cache revisions, so a restored
// etcd must continue above every revision that they may have seen.
package bump

// Label begins the line of a rescue's report that states its bump. The recovery plan reads it.
const Label = "Revision bump: "

const (
	unit   = 1_000_000_000 // what etcd's documentation recommends
	margin = unit / 2      // for writes that no input shows
	// ceiling keeps a damaged revision number from overflowing etcd's counter.
	ceiling = 1 << 62
)

// Past returns the smallest multiple of a billion that takes the revision of a snapshot at least
// half a billion past the highest known revision. Either is 0 if it is unknown.
func Past(snapshot, highest int64) int64 {
	clamp := func(revision int64) int64 { return min(max(revision, 0), ceiling) }
	behind := max(clamp(highest)-clamp(snapshot), 0)
	return (behind + margin + unit - 1) / unit * unit
}
