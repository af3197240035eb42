package etcddata

import (
	"cmp"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
)

// A Snapshot is a backup that can be restored.
type Snapshot struct {
	etcddb.Restorable
	Content Content // zero in a bundle, which only lists the file
}

func snapshotsOn(c *analyze.Ctx) (all []*Snapshot) {
	for _, file := range optional(etcddb.Restorables, c) {
		s := &Snapshot{Restorable: file}
		for _, db := range optional(etcddb.Backups, c) {
			if cmp.Or(db.File.Compressed(), db.File.Origin) == file.Path {
				s.Content = ContentOf(db)
				s.Revision, s.LastWrite = s.Content.Revision, s.Content.LastWrite()
			}
		}
		all = append(all, s)
	}
	return all
}

// NewerThanFiles reports a snapshot that was taken after the last write to any file of a directory.
func (s *Snapshot) NewerThanFiles(d *Dir) bool {
	return !d.Modified().IsZero() && s.Taken().After(d.Modified())
}

// NewerThanDatabase reports a snapshot that was taken after the last write which a database holds.
func (s *Snapshot) NewerThanDatabase(c Content) bool {
	written := c.LastWrite()
	if written.IsZero() {
		return false
	}
	if s.LastWrite.IsZero() { // a file is finished some time after its data
		written = written.Add(time.Minute)
	}
	return s.Taken().After(written)
}

// Trust ranks a valid checksum above one that was not checked, and that above none.
func (s *Snapshot) Trust() int {
	switch {
	case s.Verified:
		return 2
	case s.Sealed:
		return 1
	}
	return 0
}

// BestFirst orders snapshots by trust, and then by the time of their data.
func BestFirst(a, b *Snapshot) int {
	return cmp.Or(b.Trust()-a.Trust(), b.Taken().Compare(a.Taken()), b.ModTime.Compare(a.ModTime))
}
