//go:build linux

package collect

import (
	"context"
	"crypto/sha256"
	"slices"

	"coldplane/bundle/decode/boltpage"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/evidence/distro"
)

// maxBackups is how many of the newest snapshots are listed.
const maxBackups = 16

// backups lists the etcd snapshots on the node's disk, so that a recovery plan can name one.
// Only their first pages are read.
func (r *run) backups(ctx context.Context) (out []hostfacts.Backup) {
	paths := r.root.globAll(slices.Concat(distro.Backups, r.paths.layout.Snapshots)...)
	slices.Sort(paths)
	for _, p := range slices.Compact(paths) {
		f, fi, err := r.root.open(p)
		if err != nil {
			continue
		}
		if db, err := boltpage.Open(f, fi.Size()); err == nil && isEtcd(ctx, db) {
			out = append(out, hostfacts.Backup{Path: p, Size: fi.Size(), ModTime: fi.ModTime().UTC(), Sealed: fi.Size()%512 == sha256.Size})
		}
		f.Close()
	}
	slices.SortStableFunc(out, func(a, b hostfacts.Backup) int { return b.ModTime.Compare(a.ModTime) })
	return out[:min(len(out), maxBackups)]
}

func isEtcd(ctx context.Context, db *boltpage.File) bool {
	buckets, err := db.NewWalk(boltpage.Limits{}).Buckets(ctx)
	return err == nil && slices.ContainsFunc(buckets, func(b boltpage.Bucket) bool { return b.Name == "members" })
}
