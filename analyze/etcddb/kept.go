package etcddb

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/bundle/decode/boltpage"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/model/dbcheck"
)

// Backups are the newest backups of etcd that lie on a node's own disk, the newest first.
// They are nobody's database: only questions about backups read them.
var Backups = &analyze.Fact[DBs]{
	Name:  "etcddb.backups",
	Kinds: []bundle.Kind{bundle.KindStore},
	Compute: func(c *analyze.Ctx) (DBs, error) {
		n := c.Node()
		if n.StoreOnly {
			return nil, nil
		}
		found := append(layout.Glob(n, layout.Of(n).Snapshots...), n.Backups()...)
		found = append(found, layout.Glob(n, distro.Backups...)...)
		slices.SortStableFunc(found, func(a, b *bundle.File) int {
			return cmp.Or(b.ModTime.Compare(a.ModTime), cmp.Compare(b.Path, a.Path)) // names often hold the date
		})
		var out DBs
		for _, f := range slices.CompactFunc(found, func(a, b *bundle.File) bool { return a.Origin == b.Origin }) {
			if len(out) < bundle.MaxBackups && f.Mode.IsRegular() && isEtcd(c.Context(), f) {
				db := &DB{File: f}
				if err := db.read(c); err != nil {
					return nil, err
				}
				out = append(out, db)
			}
		}
		return out, nil
	},
}

// Kept is the newest of Backups; nil without one.
var Kept = &analyze.Fact[*DB]{
	Name:  "etcddb.kept",
	Kinds: []bundle.Kind{bundle.KindStore},
	Needs: []analyze.Need{Backups},
	Compute: func(c *analyze.Ctx) (*DB, error) {
		dbs, err := Backups.Get(c)
		if len(dbs) == 0 {
			return nil, err
		}
		return dbs[0], nil
	},
}

// isEtcd tells an etcd database from other programs' bolt files. Of one that is too
// damaged for that, the name decides.
func isEtcd(ctx context.Context, f *bundle.File) bool {
	c, err := f.Peek()
	if err != nil {
		return false
	}
	defer c.Close()
	db, err := boltpage.Open(c, c.Size())
	if err != nil {
		return false
	}
	buckets, err := db.NewWalk(boltpage.Limits{}).Buckets(ctx)
	if err != nil || len(buckets) == 0 {
		return strings.Contains(f.Origin, "etcd") || strings.Contains(f.Name(), "snapshot")
	}
	return slices.ContainsFunc(buckets, func(b boltpage.Bucket) bool { return b.Name == "key" }) &&
		slices.ContainsFunc(buckets, func(b boltpage.Bucket) bool { return b.Name == "members" })
}

// A Restorable is a backup on a node's disk that nothing is known to keep from being restored.
type Restorable struct {
	hostfacts.Backup
	Ref bundle.Ref
}

// Restorables are the backups that the collector listed, else those of Backups that can be restored.
var Restorables = &analyze.Fact[[]Restorable]{
	Name:  "etcddb.restorables",
	Needs: []analyze.Need{Backups},
	Compute: func(c *analyze.Ctx) (out []Restorable, err error) {
		if f, err := c.Node().Stat(hostfacts.BackupsPath); err == nil {
			var listed []hostfacts.Backup
			if b, err := f.Within(bundle.MaxFile); err == nil && json.Unmarshal(b, &listed) == nil {
				for _, x := range listed {
					out = append(out, Restorable{x, f.Ref()})
				}
				return out, nil
			}
		}
		dbs, err := Backups.Get(c)
		for _, db := range dbs {
			if db.Store == nil || db.Scrubbed() {
				continue
			}
			if r := dbcheck.Of(db.Store); r.Possible() {
				out = append(out, Restorable{hostfacts.Backup{Path: db.File.Origin, Size: db.File.Size, ModTime: db.File.ModTime, Sealed: r == dbcheck.Restorable}, db.Ref()})
			}
		}
		return out, err
	},
}
