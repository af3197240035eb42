package etcddb

import (
	"cmp"
	"context"
	"slices"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/bundle/decode/boltpage"
	"coldplane/internal/layout"
)

// shelves are where people keep backups on the node itself.
var shelves = []string{"/var/backups", "/var/lib", "/backup", "/backups", "/data", "/opt", "/srv", "/root"}

// Kept is the newest backup of etcd that lies on a node's own disk; nil without one.
// It is nobody's database: only questions about backups read it.
var Kept = &analyze.Fact[*DB]{
	Name:  "etcddb.kept",
	Kinds: []bundle.Kind{bundle.KindStore},
	Compute: func(c *analyze.Ctx) (*DB, error) {
		n := c.Node()
		if n.StoreOnly {
			return nil, nil
		}
		found := layout.Glob(n, layout.Of(n).Snapshots...)
		for _, dir := range shelves {
			found = append(found, append(n.Glob(dir+"/*.db"), n.Glob(dir+"/*/*.db")...)...)
		}
		slices.SortStableFunc(found, func(a, b *bundle.File) int {
			return cmp.Or(b.ModTime.Compare(a.ModTime), cmp.Compare(b.Path, a.Path)) // names often hold the date
		})
		for _, f := range found {
			if f.Mode.IsRegular() && isEtcd(c.Context(), f) {
				db := &DB{File: f}
				return db, db.read(c)
			}
		}
		return nil, nil
	},
}

// isEtcd tells an etcd database from other programs' bolt files.
func isEtcd(ctx context.Context, f *bundle.File) bool {
	c, err := f.Open()
	if err != nil {
		return false
	}
	db, err := boltpage.Open(c, c.Size())
	if err != nil {
		return false
	}
	buckets, err := db.NewWalk(boltpage.Limits{}).Buckets(ctx)
	return err == nil && slices.ContainsFunc(buckets, func(b boltpage.Bucket) bool { return b.Name == "key" }) &&
		slices.ContainsFunc(buckets, func(b boltpage.Bucket) bool { return b.Name == "members" })
}
