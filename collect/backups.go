//go:build linux

package collect

import (
	"bytes"
	"context"
	"io"
	"path"
	"slices"

	"coldplane/bundle/decode/boltpage"
	"coldplane/bundle/decode/unpack"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/evidence/dbcheck"
	"coldplane/internal/evidence/distro"
)

const (
	// maxBackups is how many of the newest snapshots are listed. Older ones are listed only
	// in search of one with a valid checksum.
	maxBackups = 16
	// backupHead holds both meta pages of a database, whatever its page size.
	backupHead = 128 << 10
)

// backups lists the etcd snapshots on the node's disk, the newest first, so that a recovery plan
// can name one. Files are read whole until one restores with a valid checksum. Of older ones, and when the
// time is short, only the first pages are read.
func (r *run) backups(ctx context.Context) (out []hostfacts.Backup) {
	paths := r.root.globAll(slices.Concat(distro.Backups, distro.CompressedBackups, r.paths.layout.Snapshots)...)
	slices.Sort(paths)
	var found []hostfacts.Backup
	for _, p := range slices.Compact(paths) {
		if fi, err := r.root.stat(p); err == nil {
			found = append(found, hostfacts.Backup{Path: p, Size: fi.Size(), ModTime: fi.ModTime().UTC(), Compressed: slices.Contains(unpack.Endings, path.Ext(p))})
		}
	}
	slices.SortStableFunc(found, func(a, b hostfacts.Backup) int { return b.ModTime.Compare(a.ModTime) })
	hashing, cancel := context.WithTimeout(ctx, r.o.Deadline*2/3)
	defer cancel()
	verified := false
	for _, b := range found {
		if len(out) >= maxBackups && (verified || hashing.Err() != nil) {
			break
		}
		f, _, err := r.root.open(b.Path)
		if err != nil {
			continue
		}
		ok := describeBackup(ctx, f, &b)
		if ok && !verified && !r.dry && (b.Sealed || len(out) < maxBackups) {
			ok = judgeBackup(hashing, f, &b) || hashing.Err() != nil
		}
		f.Close()
		if ok && (len(out) < maxBackups || b.Verified) {
			out, verified = append(out, b), verified || b.Verified
		}
	}
	return out
}

// judgeBackup sets Verified, and reports whether a file can be restored. A compressed one cannot be
// read page by page without room on the disk, so its checksum decides.
func judgeBackup(ctx context.Context, f io.ReaderAt, b *hostfacts.Backup) bool {
	if b.Compressed {
		b.Verified, _ = unpack.ChecksumMatches(ctx, f, b.Size) // what cannot be read is no backup
		return b.Verified
	}
	v, err := dbcheck.Check(ctx, f, b.Size)
	b.Verified = err == nil && v.Restorability == dbcheck.Restorable
	return err == nil && v.Restorability.Possible()
}

// describeBackup sets Sealed, and reports whether a file looks like a whole etcd database. A compressed
// one counts as sealed until it is read: nothing else would show that it is whole.
func describeBackup(ctx context.Context, f io.ReaderAt, b *hostfacts.Backup) bool {
	if !b.Compressed {
		b.Sealed = dbcheck.HasChecksum(b.Size)
		db, err := boltpage.Open(f, b.Size)
		return err == nil && int64(db.Meta().HWM)*db.PageSize() <= b.Size && isEtcd(ctx, db)
	}
	content, done, err := unpack.Single(f, b.Size)
	if err != nil {
		return false
	}
	defer done()
	head := make([]byte, backupHead)
	n, _ := io.ReadFull(content, head) // a small database is shorter
	_, err = boltpage.Open(bytes.NewReader(head[:n]), int64(n))
	b.Sealed = true
	return err == nil
}

func isEtcd(ctx context.Context, db *boltpage.File) bool {
	buckets, err := db.NewWalk(boltpage.Limits{}).Buckets(ctx)
	return err == nil && slices.ContainsFunc(buckets, func(b boltpage.Bucket) bool { return b.Name == "members" })
}
