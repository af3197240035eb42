// Package etcddb finds the etcd databases of a node, in data directories and
// as saved snapshots, and reads each of them once for every rule. It only
// joins etcddir and etcdstore.
package etcddb

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"coldplane/analyze"
	"coldplane/analyze/etcddir"
	"coldplane/analyze/etcdstore"
	"coldplane/bundle"
	"coldplane/bundle/decode/boltpage"
	"coldplane/bundle/decode/bound"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/evidence/dbcheck"
	"coldplane/internal/evidence/kine"
	"coldplane/internal/text/msg"
)

// MaxFiles bounds the databases read of one node.
var MaxFiles = bound.New("etcd-databases", 16, "etcd databases of one node")

// A DB is one database file.
type DB struct {
	File *bundle.File
	Dir  *etcddir.Dir // the data directory it belongs to; nil for a saved file
	// Store is what it holds; nil when Err is set. It stays readable as long as
	// the set is open.
	Store *etcdstore.Store
	Err   error // a *bundle.MissingError
	// Kine marks the SQLite database of k3s or k0s. It has objects, but no quota,
	// members or raft state, and OnNode does not list it.
	Kine bool

	verdict *dbcheck.Verdict // a pointer keeps DB comparable
	backup  bool             // one of Backups, on which plans rest
	content bundle.Content
	stamp   bundle.Stamp // when the pass began
}

// Changed reports whether somebody has written to the file since it was read.
func (d *DB) Changed() bool { return d.content != nil && bundle.StampOf(d.content) != d.stamp }

// InUse reports whether the etcd manifest mounts the database's directory.
func (d *DB) InUse() bool { return d.Dir != nil && d.Dir.InUse }

// Saved reports whether the file is a snapshot or a loose copy.
func (d *DB) Saved() bool { return d.Dir == nil }

// Streamed reports the snapshot that the collector took of a running member. It is no backup.
func (d *DB) Streamed() bool { return d.File.Origin == hostfacts.SnapshotPath && streamed(d.File.Node) }

// Scrubbed reports a database whose values the collector, or scrub, overwrote.
func (d *DB) Scrubbed() bool {
	if in := d.File.Input; in != nil && d.File.Collected() && in.Verification.Header != nil && in.Verification.Header.Policy.Etcd == "scrubbed" {
		return true
	}
	return d.File.Filtered() || d.Verdict().Restorability == dbcheck.Scrubbed || d.Store != nil && d.Store.Scrubbed()
}

// Verdict says whether a saved file can be restored. Other files are not judged, and none is if
// checksums are left unchecked.
func (d *DB) Verdict() dbcheck.Verdict { return *cmp.Or(d.verdict, &dbcheck.Verdict{}) }

// Ref points at the file.
func (d *DB) Ref() bundle.Ref { return d.File.Ref() }

// AtKey points at a key of the file.
func (d *DB) AtKey(key string, rev int64) bundle.Ref { return d.File.Ref().AtKey(key, rev) }

// DBs are the databases of a node: the one in use first, then those of other
// data directories, then saved files by path.
type DBs []*DB

// Of returns the database of a data directory, or nil.
func (ds DBs) Of(d *etcddir.Dir) *DB {
	for _, x := range ds {
		if x.Dir != nil && x.Dir.Path == d.Path {
			return x
		}
	}
	return nil
}

// Store returns what the database of a data directory holds, or nil.
func (ds DBs) Store(d *etcddir.Dir) *etcdstore.Store {
	if x := ds.Of(d); x != nil {
		return x.Store
	}
	return nil
}

// Live returns the database that stands for the node's member: the one in use,
// or the only one in a data directory, or the only file of a bare database.
// nil when that cannot be told or it could not be read.
func (ds DBs) Live() *DB {
	var only *DB
	for _, x := range ds {
		if x.InUse() {
			if x.Store == nil {
				return nil
			}
			return x
		}
		if x.Dir == nil || strings.Contains(x.Dir.Path, "/etc/kubernetes/tmp/") {
			continue
		}
		if only != nil {
			return nil
		}
		only = x
	}
	if only != nil && only.Store == nil {
		return nil
	}
	return only
}

// OnNode reads the databases of a node.
var OnNode = &analyze.Fact[DBs]{
	Name:  "etcddb.files",
	Kinds: []bundle.Kind{bundle.KindStore},
	Needs: []analyze.Need{etcddir.OnNode},
	Compute: func(c *analyze.Ctx) (DBs, error) {
		out := find(c)
		if len(out) == 0 {
			return nil, analyze.Missing(bundle.KindStore, c.Node().Name, bundle.NotCollected, "no etcd database in the input")
		}
		var g errgroup.Group
		g.SetLimit(1) // each pass has its own workers
		for _, d := range out {
			g.Go(func() error { return d.read(c) })
		}
		err := g.Wait()
		for _, d := range out {
			if d.InUse() || d == out.Live() || len(out) == 1 {
				d.OmitLost(c)
			}
		}
		return out, err
	},
}

// OmitLost keeps rules from passing on what is left of a database: the alarm or the
// object that they look for may be among what is not.
func (d *DB) OmitLost(c *analyze.Ctx) {
	if d.Store != nil && (d.Store.Lossy || d.Store.Undecoded+d.Store.Malformed > 0) {
		c.Omit(&bundle.MissingError{Evidence: d.File.Origin, Node: d.File.Node.Name, Reason: bundle.Damaged, Detail: msg.Const("part of the database cannot be read"), Ref: d.File.Ref()})
	}
}

// Unread lists the databases of a node as OnNode does, without reading them.
func Unread(c *analyze.Ctx) DBs { return find(c) }

// find lists the databases of a node. Of more than may be read the oldest are
// left out.
func find(c *analyze.Ctx) DBs {
	n := c.Node()
	var out DBs
	if dirs, err := etcddir.OnNode.Get(c); err == nil {
		for _, d := range dirs {
			if d.DB != nil {
				out = append(out, &DB{File: d.DB, Dir: d})
			}
		}
	}
	saved := append(n.Glob("/etcd/*.db"), slices.DeleteFunc(n.Glob("/*.db"), func(f *bundle.File) bool { return n.StoreOnly || !isBolt(f) })...)
	out, saved = adopt(n, out, saved)
	if n.StoreOnly && len(out) == 0 {
		if fs, err := n.ReadDir("/"); err == nil {
			saved = append(saved, fs...)
		}
	}
	for _, f := range saved {
		if f.Mode.IsRegular() && !isKine(f) {
			out = append(out, &DB{File: f})
		}
	}
	byPlace := func(a, b *DB) int { return order(a) - order(b) }
	if most := MaxFiles.Get(); len(out) > most {
		slices.SortStableFunc(out, func(a, b *DB) int { return cmp.Or(byPlace(a, b), b.File.ModTime.Compare(a.File.ModTime)) })
		c.Beyond(MaxFiles, fmt.Sprintf("%d more not read, starting with %s", len(out)-most, out[most].File.Origin))
		out = out[:most]
	}
	slices.SortStableFunc(out, byPlace)
	return out
}

// isBolt tells an etcd snapshot from other files somebody calls *.db.
func isBolt(f *bundle.File) bool {
	c, err := f.Open()
	if err != nil {
		return false
	}
	_, err = boltpage.Open(c, c.Size())
	return err == nil
}

// isKine tells a SQLite database and its companion files.
func isKine(f *bundle.File) bool {
	main, err := f.Node.Stat(strings.TrimSuffix(strings.TrimSuffix(f.Origin, kine.WALSuffix), "-shm"))
	if err != nil {
		return false
	}
	c, err := main.Open()
	if err != nil {
		return false
	}
	defer c.Close()
	return kine.IsSQLite(c)
}

// adopt takes the snapshot in a bundle for the database of the data directory that etcd
// runs on, whose own file stayed on the node: etcd gave it, page by page.
func adopt(n *bundle.Node, dbs DBs, saved []*bundle.File) (DBs, []*bundle.File) {
	i := slices.IndexFunc(dbs, (*DB).InUse)
	j := slices.IndexFunc(saved, func(f *bundle.File) bool { return f.Origin == hostfacts.SnapshotPath })
	if seen, err := collected(n); err == nil && (i < 0 || !seen.Locked(dbs[i].Dir)) {
		if running := slices.IndexFunc(dbs, func(d *DB) bool { return d.Dir.UsedBy == "" && seen.Locked(d.Dir) }); running >= 0 {
			i = running
		}
	}
	if i < 0 || j < 0 {
		return dbs, saved
	}
	if !streamed(n) {
		return dbs, saved
	}
	if _, err := dbs[i].File.Open(); err == nil {
		return dbs, saved
	}
	dbs[i].File = saved[j]
	return dbs, slices.Delete(slices.Clone(saved), j, j+1)
}

func order(d *DB) int {
	switch {
	case d.InUse():
		return 0
	case d.Dir != nil:
		return 1
	}
	return 2
}

// maxPasses bounds how often a database is read that changes meanwhile.
const maxPasses = 3

// read makes the pass. etcd uses pages again that it freed: what is read while it
// writes can look damaged and is not, so the pass is made anew. Only a cancelled
// context is an error of ours.
func (d *DB) read(c *analyze.Ctx) error {
	for range maxPasses {
		if d.content != nil {
			d.content.Close()
		}
		d.Store, d.Err, d.content = nil, nil, nil
		if err := d.pass(c); err != nil {
			return err
		}
		if d.Store != nil && d.Store.Clean() || !d.Changed() {
			return nil
		}
	}
	d.Store = nil
	d.Err = d.missing(bundle.Unreadable, "etcd is writing to the file; use a snapshot (etcdctl snapshot save) or stop etcd first")
	return nil
}

func (d *DB) pass(c *analyze.Ctx) error {
	content, err := d.File.Open()
	if err != nil {
		d.Err = err
		return nil
	}
	d.content, d.stamp = content, bundle.StampOf(content)
	if content.Size() == 0 {
		d.Err = d.missing(bundle.Damaged, "the file has 0 bytes")
		return nil
	}
	var done atomic.Int64
	options := etcdstore.Options{Workers: c.Jobs(), Progress: func(bytes int64) { c.Reading(d.File.Path, done.Add(bytes), content.Size()) }}
	var judge func(*etcdstore.Store) dbcheck.Verdict
	if d.Saved() && !c.NoChecksum() {
		judge = d.startJudging(c, &options)
	}
	s, err := etcdstore.Read(c.Context(), content, content.Size(), options)
	if judge != nil {
		d.verdict = new(judge(s))
	}
	if c.Context().Err() != nil {
		return c.Context().Err()
	}
	if err != nil {
		d.Err = d.missing(bundle.Damaged, err.Error())
		return nil
	}
	d.Store = s
	return nil
}

func (d *DB) missing(r bundle.Reason, detail string) error {
	return &bundle.MissingError{Evidence: d.File.Origin, Node: d.File.Node.Name, Reason: r, Detail: detail, Ref: d.File.Ref()}
}

// Damaged tells a database that is there but cannot be read as one from one
// that is not to be had.
func (d *DB) Damaged() bool {
	var m *bundle.MissingError
	return errors.As(d.Err, &m) && m.Reason == bundle.Damaged
}

// Unserved reports a database that was restored and has never served: etcd gives its members client URLs when they start. d may be nil.
func (d *DB) Unserved() bool {
	return d != nil && d.Store != nil && d.Store.Restored() && len(d.Store.Members) > 0 &&
		!slices.ContainsFunc(d.Store.Members, func(m etcdstore.Member) bool { return len(m.ClientURLs) > 0 })
}
