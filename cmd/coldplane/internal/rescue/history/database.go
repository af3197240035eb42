package history

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"slices"
	"sync"

	"coldplane/bundle/decode/boltpage"
)

const (
	maxTrees = 64 / MaxSources // of one file: each has a bit in a record
	maxRoots = 4096            // former root pages that are looked at
)

// A database is a bbolt file that is being read.
type database struct {
	*member
	h        *History
	file     uint16
	size     int64 // without a checksum
	pageSize int64
	used     []bool // the pages of leaves that a tree vouches for
	filler   fillerCount
	progress Progress
}

// readDatabase adds the records of a member's database: those of its trees, and those on all other pages.
func (h *History) readDatabase(ctx context.Context, m *member, progress Progress) error {
	if m.Database == nil {
		return nil
	}
	d := &database{member: m, h: h, file: h.addFile(m.Database), size: m.Database.Size(), pageSize: 4096, progress: progress}
	var sum sync.WaitGroup
	if m.hasChecksum() {
		d.size -= sha256.Size
		sum.Go(func() { m.sealed = checksumMatches(ctx, m.Database, d.size) })
	}
	first := len(h.records)
	err := d.readTrees(ctx)
	if err == nil {
		err = d.carve(ctx)
	}
	if sum.Wait(); d.scrubbed() {
		return &ScrubbedError{m.Name}
	}
	for i := first; i < len(h.records); i++ {
		if r := &h.records[i]; m.sealed && !r.is(carved) {
			r.flags = r.flags&^damaged | confirmed
		}
	}
	return cmp.Or(err, ctx.Err())
}

// hasChecksum tells a snapshot by its length, as etcdutl does.
func (m *member) hasChecksum() bool {
	return m.Database != nil && m.Database.Size()%sectorBytes == sha256.Size
}

func checksumMatches(ctx context.Context, f File, size int64) bool {
	const step = 64 << 20
	sum, buf := sha256.New(), make([]byte, 256<<10)
	for at := int64(0); at < size; at += step {
		if _, err := io.CopyBuffer(sum, io.NewSectionReader(f, at, min(step, size-at)), buf); err != nil || ctx.Err() != nil {
			return false
		}
	}
	n, _ := f.ReadAt(buf[:sha256.Size], size)
	return bytes.Equal(sum.Sum(nil), buf[:n])
}

// readTrees reads the tree of the meta page. Where that may not be all, it goes on with the trees of
// other root pages, the newest first: bbolt leaves those of the last transactions as they are.
func (d *database) readTrees(ctx context.Context) error {
	f, err := boltpage.Open(d.Database, d.size)
	if err != nil {
		return nil // carve needs no structure
	}
	d.pageSize = f.PageSize()
	d.used = make([]bool, d.size/d.pageSize+1)
	w, root := f.NewWalk(walkLimits), uint64(0)
	current := d.openTree(ctx, w)
	if current != nil {
		metas, _ := f.Metas()
		root, current.former = f.Meta().Root, metas[0].State != boltpage.MetaValid || metas[1].State != boltpage.MetaValid
		if err := d.readTree(ctx, current); err != nil {
			return err
		}
	}
	for _, o := range d.otherRoots(ctx, f, w, root) {
		t := d.openTree(ctx, f.NewWalkAt(o, walkLimits))
		if t == nil {
			break
		}
		t.former = true
		if current != nil && t.applied > current.applied {
			current.former = true
		} else if n := len(d.trees); n == maxTrees || n > 0 && d.trees[n-1].settles(t) {
			break
		}
		if err := d.readTree(ctx, t); err != nil || len(d.trees) == maxTrees {
			return err
		}
	}
	slices.SortStableFunc(d.trees, func(a, b *tree) int { return cmp.Compare(b.applied, a.applied) })
	return nil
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

func (m *member) describeDatabase() string {
	switch {
	case m.Database == nil:
		return Missing
	case m.Database.Size() == 0:
		return "empty"
	case len(m.trees) == 0:
		return fmt.Sprintf("no usable root page, %d records found on its pages", m.carved)
	}
	t, state := m.trees[0], "no damage found"
	switch {
	case m.sealed && t.whole():
		state = "checksum matches"
	case !t.trusted:
		state = "some pages are out of date"
	case !t.whole() || !t.adminWhole:
		state = "damaged pages"
	case t.former:
		state = "damaged meta page or root page"
	case m.hasChecksum():
		state = "wrong checksum"
	}
	return fmt.Sprintf("revision %d, %s", t.revision(), state)
}
