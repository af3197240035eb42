package etcddb

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"path"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/bundle/decode/boltpage"
	"coldplane/bundle/decode/unpack"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/evidence/dbcheck"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/layout"
)

// maxTried bounds the backups that are read in search of one with a valid checksum.
const maxTried = 16

// Backups are the newest backups of etcd that lie on a node's own disk, the newest first. If none
// of them has a valid checksum, older ones follow up to the first that has.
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
			wanted := len(out) < bundle.MaxBackups || len(out) < maxTried && f.Size%512 == sha256.Size && !slices.ContainsFunc(out, (*DB).verified)
			if wanted && f.Mode.IsRegular() && isEtcd(c.Context(), f) {
				db := &DB{File: f, backup: true}
				if err := db.read(c); err != nil {
					return nil, err
				}
				out = append(out, db)
			}
		}
		return out, nil
	},
}

// verified reports whether the file is a snapshot that restores, with a checksum that matches.
func (d *DB) verified() bool {
	return d.Store != nil && !d.Unchecked() && d.Verdict().Restorability == dbcheck.Restorable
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
					if x.Sealed || x.Size%512 < sha256.Size { // earlier collectors also list files that end inside a page
						out = append(out, Restorable{x, f.Ref()})
					}
				}
				return out, nil
			}
		}
		dbs, err := Backups.Get(c)
		for _, db := range dbs {
			if db.Store == nil || db.Scrubbed() {
				continue
			}
			if r := db.Verdict().Restorability; r.Possible() {
				f := db.File
				out = append(out, Restorable{hostfacts.Backup{Path: cmp.Or(f.Compressed(), f.Origin), Size: f.Size, ModTime: f.ModTime,
					Sealed: r == dbcheck.Restorable, Verified: db.verified(), Compressed: f.Compressed() != ""}, db.Ref()})
			}
		}
		return append(out, stillCompressed(c, out)...), err
	},
}

// stillCompressed returns the newest compressed snapshot with a valid checksum, unless a known
// one is as new. Opening the input unpacks only a few, and none of a whole root file system.
func stillCompressed(c *analyze.Ctx, known []Restorable) []Restorable {
	n := c.Node()
	found := slices.DeleteFunc(layout.Glob(n, slices.Concat(layout.Of(n).Snapshots, distro.CompressedBackups)...), func(f *bundle.File) bool {
		return !f.Mode.IsRegular() || !slices.Contains(unpack.Endings, path.Ext(f.Origin)) ||
			slices.ContainsFunc(known, func(r Restorable) bool { return r.Verified && !r.ModTime.Before(f.ModTime) }) ||
			slices.ContainsFunc(n.Backups(), func(b *bundle.File) bool { return b.Compressed() == f.Origin })
	})
	slices.SortStableFunc(found, func(a, b *bundle.File) int { return b.ModTime.Compare(a.ModTime) })
	for _, f := range found[:min(len(found), maxTried)] {
		content, err := f.Peek()
		if err != nil {
			continue
		}
		ok, _ := unpack.ChecksumMatches(c.Context(), content, content.Size()) // what cannot be read is no backup
		b := hostfacts.Backup{Path: f.Origin, Size: f.Size, ModTime: f.ModTime, Sealed: true, Verified: true, Compressed: true}
		if ok {
			dbcheck.DateCompressed(c.Context(), content, &b)
		}
		content.Close()
		if ok {
			return []Restorable{{b, f.Ref()}}
		}
	}
	return nil
}
