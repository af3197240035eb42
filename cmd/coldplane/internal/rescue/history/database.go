package history

import (
	"cmp"
	"context"
	"crypto/sha256"
	"slices"
	"sync"

	"coldplane/bundle/decode/boltpage"
	"coldplane/internal/evidence/dbcheck"
)

const (
	maxTrees = 64 / MaxSources // of one file: each has a bit in a record
	maxRoots = 4096            // former root pages that are looked at
)

// A database is a bbolt file. Its name is "" unless a leader has sent it.
type database struct {
	NamedFile
	*catalog
	member  *member
	file    uint16
	trees   []*tree // the newest first
	records []record
	state   dbcheck.Restorability
	sealed  bool // it is a snapshot whose checksum matches
	carved  int  // records on pages that no tree reaches
	// alone is what it shows without any other source.
	alone   *History
	reach   int64  // the last revision of that
	flawed  bool   // that shows damage
	lineage uint64 // of its own log, if it stands in that

	apart         distance
	contradiction string // that has set it apart

	// These serve while it is read.
	in       *inputs
	size     int64 // without a checksum
	pageSize int64
	used     []bool // the pages of leaves that a tree vouches for
}

// A ScrubbedError means that coldplane has overwritten the values of a database. It looks whole.
type ScrubbedError struct{ Source string }

func (e *ScrubbedError) Error() string {
	return e.Source + " is scrubbed: it has the keys, but their values were overwritten"
}

// A distance says with which parts a database is no longer combined.
type distance int

const (
	together distance = iota
	fromLogs
	fromAll
)

func (d *database) setApart(why string) { d.apart, d.contradiction = d.apart+1, why }

func (d *database) source() *member { return d.member }

func (d *database) label() string {
	if d.Name != "" {
		return "file " + d.Name
	}
	return "database"
}

// readDatabase reads the records of a database: those of its trees, and those on all other pages.
func (in *inputs) readDatabase(ctx context.Context, m *member, f NamedFile) error {
	d := &database{NamedFile: f, catalog: in.catalog, in: in, member: m, file: in.addFile(f, m), size: f.Size(), pageSize: 4096}
	if hasChecksum(f.File) {
		d.size -= sha256.Size
	}
	sealed := dbcheck.StartChecksum(ctx, f.File, f.Size())
	check := sync.OnceValues(func() (dbcheck.Verdict, error) { return dbcheck.CheckSummed(ctx, f.File, f.Size(), sealed) })
	go check()
	current, err := d.readTrees(ctx, sealed)
	if err == nil {
		err = d.carve(ctx)
	}
	verdict, _ := check() // the context's error is returned below
	if d.sealed, d.state = sealed(), verdict.Restorability; d.state == dbcheck.Scrubbed {
		return &ScrubbedError{m.Name}
	}
	if d.state == dbcheck.Torn && current != nil {
		current.trusted = false
	}
	if d.sealed {
		in.sealed |= 1 << d.file
		d.trustChecksum()
	}
	in.databases = append(in.databases, d)
	d.alone = merge(in.catalog, d.records, d.trees)
	d.alone.journalTrees(nil)
	d.alone.findLatest()
	d.reach, d.flawed = d.alone.latest, len(d.trees) == 0 || !d.alone.trees[0].whole() || hasChecksum(f.File) && !d.sealed
	d.records, d.used, m.databases = d.alone.records, nil, append(m.databases, d)
	return cmp.Or(err, ctx.Err())
}

// trustChecksum confirms the records of a snapshot. It drops the later ones that etcd wrote to its free pages while it was sent.
func (d *database) trustChecksum() {
	if len(d.trees) > 0 && d.trees[0].whole() {
		d.records = slices.DeleteFunc(d.records, func(r record) bool { return r.main > d.trees[0].revision() })
	}
	for i := range d.records {
		if r := &d.records[i]; !r.is(carved) {
			r.flags = r.flags&^lost | confirmed
		}
	}
}

func hasChecksum(f File) bool { return f != nil && dbcheck.HasChecksum(f.Size()) }

// readTrees reads and returns the tree of the meta page. Where that may not be all, it goes on with the trees of
// other root pages, the newest first: bbolt leaves those of the last transactions as they are.
func (d *database) readTrees(ctx context.Context, sealed func() bool) (current *tree, err error) {
	f, err := boltpage.Open(d.File, d.size)
	if err != nil {
		return nil, nil // carve needs no structure
	}
	d.pageSize = f.PageSize()
	d.used = make([]bool, d.size/d.pageSize+1)
	w, root := f.NewWalk(walkLimits), uint64(0)
	current = d.openTree(ctx, w)
	if current != nil {
		metas, _ := f.Metas()
		root, current.former = f.Meta().Root, metas[0].State != boltpage.MetaValid || metas[1].State != boltpage.MetaValid
		if err := d.readTree(ctx, current); err != nil || current.whole() && !current.former && sealed() {
			return current, err
		}
	}
	leftovers := 0
	for _, o := range d.otherRoots(ctx, f, w, root) {
		t := d.openTree(ctx, f.NewWalkAt(o, walkLimits))
		if t == nil {
			break
		}
		t.former = true
		newer := current != nil && t.applied > current.applied
		if n := len(d.trees); n == maxTrees || !newer && n > 0 && d.trees[n-1].settles(t) {
			break
		}
		if newer && t.compacted < current.compacted {
			continue
		}
		records, used := len(d.records), slices.Clone(d.used)
		if err := d.readTree(ctx, t); err != nil {
			return current, err
		}
		// A restore lowers the index, and leaves the roots from before it on free pages.
		if newer && t.revision() <= current.revision() && t.compacted == current.compacted && current.holes.last() < current.revision() {
			d.records, d.used, d.trees = d.records[:records], used, d.trees[:len(d.trees)-1]
			d.in.trees--
			if leftovers++; leftovers == maxTrees {
				break
			}
		} else if newer {
			current.former = true
		}
	}
	slices.SortStableFunc(d.trees, func(a, b *tree) int {
		return cmp.Or(cmp.Compare(b.compacted, a.compacted), cmp.Compare(b.applied, a.applied))
	})
	return current, nil
}

// settles reports that an older tree has nothing to add. A stale root of the key bucket
// leads to a part of the records, and only the number of leaves or the lack of recent ones shows that.
func (t *tree) settles(older *tree) bool {
	return t.whole() && t.adminWhole && t.last > t.compacted && older.leaves <= t.leaves*5/4+2
}

// otherRoots returns the root pages other than one, by the index that they have applied, the highest first.
func (d *database) otherRoots(ctx context.Context, f *boltpage.File, w *boltpage.Walk, but uint64) (roots []uint64) {
	metas, _ := f.Metas()
	for _, m := range metas {
		if m.State == boltpage.MetaValid {
			roots = append(roots, m.Root)
		}
	}
	leaves, _ := w.Candidates(ctx) // the caller sees the context's error
	for _, l := range leaves {
		if l.Buckets && len(roots) < maxRoots && !slices.Contains(roots, l.Page) {
			roots = append(roots, l.Page)
		}
	}
	applied := map[uint64]uint64{}
	roots = slices.DeleteFunc(roots, func(root uint64) bool {
		if root == but {
			return true
		}
		t := readMeta(ctx, f.NewWalkAt(root, walkLimits))
		if t != nil {
			applied[root] = t.applied
		}
		return t == nil
	})
	slices.SortStableFunc(roots, func(a, b uint64) int { return cmp.Compare(applied[b], applied[a]) })
	return roots
}
