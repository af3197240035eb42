package history

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"slices"

	"go.etcd.io/etcd/server/v3/storage/schema"

	"coldplane/bundle/decode/boltpage"
	"coldplane/internal/evidence/etcdrecord"
)

// A tree is the state of a database under one root page.
type tree struct {
	db  *database
	bit uint64 // in record.trees
	// stands has the index of its last entry in each log that is shown to lead up to it or go on from it.
	stands map[*memberLog]uint64
	bumps  map[*memberLog]int64 // of the restores from it

	applied, term uint64 // of the last raft entry that it has applied; term is 0 before etcd 3.5
	// compacted is the revision of its last compaction. That has finished up to finished.
	compacted, finished int64
	first, last         int64 // revisions of its records
	leaves              int

	holes spans // revisions of which it may have lost records
	// trusted says that all its pages are from the same transaction, as far as anything shows.
	trusted bool
	// former says that its root may not be the newest, so that bbolt may have used its pages again.
	former bool
	// survivors are the compacted revisions of which it has every record that the compaction kept.
	survivors spans

	admin      buckets // all but the key bucket
	adminWhole bool

	walk    *boltpage.Walk
	buckets []boltpage.Bucket
	keys    *boltpage.Leaves
}

func (t *tree) whole() bool { return t.trusted && len(t.holes) == 0 }

func (t *tree) sound() bool { return t.whole() && !t.former }

// removed reports whether the tree's compaction, if that is no later than a revision, has removed a record.
func (t *tree) removed(r *record, rev int64) bool {
	return r.trees&t.bit == 0 && t.compacted <= rev && t.survivors.covers(r.main, r.main)
}

// newestTree returns the first with the highest revision, or nil.
func newestTree(trees []*tree) *tree {
	if len(trees) == 0 {
		return nil
	}
	return slices.MaxFunc(trees, func(a, b *tree) int { return cmp.Compare(a.revision(), b.revision()) })
}

func (t *tree) revision() int64 { return max(t.last, t.compacted, 1) }

var walkLimits = boltpage.Limits{MaxDamage: 1 << 20}

// readMeta begins a tree with its meta bucket. It returns nil for a root that is not etcd's.
func readMeta(ctx context.Context, w *boltpage.Walk) *tree {
	list, err := w.Buckets(ctx)
	t := &tree{walk: w, buckets: list, admin: buckets{}, trusted: true}
	if err != nil || t.bucket(schema.Key.Name()) < 0 || !t.readBucket(ctx, schema.Meta.Name()) {
		return nil
	}
	meta := t.admin[string(schema.Meta.Name())]
	number := func(name []byte) uint64 {
		if v := meta[string(name)]; len(v) == 8 {
			return binary.BigEndian.Uint64(v)
		}
		return 0
	}
	revision := func(name []byte) int64 {
		if main, _, ok := etcdrecord.ParseRevision(meta[string(name)]); ok {
			return main
		}
		return 0
	}
	t.applied, t.term = number(schema.MetaConsistentIndexKeyName), number(schema.MetaTermKeyName)
	t.finished = revision(schema.FinishedCompactKeyName)
	t.compacted = max(t.finished, revision(schema.ScheduledCompactKeyName))
	return t
}

func (t *tree) bucket(name []byte) int {
	return slices.IndexFunc(t.buckets, func(b boltpage.Bucket) bool { return b.Name == string(name) })
}

// readBucket reads a bucket into admin, and reports whether it is there and undamaged.
func (t *tree) readBucket(ctx context.Context, name []byte) bool {
	i := t.bucket(name)
	if i < 0 {
		return false
	}
	before, _ := t.walk.Damage()
	whole, content := true, map[string][]byte{}
	err := t.walk.Scan(ctx, t.walk.List(t.buckets[i]), boltpage.ScanOptions{Whole: 1 << 20}, func(int) func(*boltpage.Elem) {
		return func(e *boltpage.Elem) {
			if len(e.Val) == e.ValLen && etcdrecord.Decodes(string(name), e.Key, e.Val) {
				content[string(e.Key)] = bytes.Clone(e.Val)
			} else {
				whole = false
			}
		}
	})
	t.admin[string(name)] = content
	after, _ := t.walk.Damage()
	return err == nil && whole && len(after) == len(before)
}

// openTree reads all of a tree but the leaves of its key bucket.
func (d *database) openTree(ctx context.Context, w *boltpage.Walk) *tree {
	t := readMeta(ctx, w)
	if t == nil {
		return nil
	}
	t.db, t.adminWhole, t.stands, t.bumps = d, true, map[*memberLog]uint64{}, map[*memberLog]int64{}
	for _, b := range adminBuckets {
		// Snapshots that other programs write may lack a bucket that is empty.
		if !t.readBucket(ctx, b.Name()) && (t.bucket(b.Name()) >= 0 || !w.Clean()) {
			t.adminWhole = false
		}
	}
	t.keys = w.List(t.buckets[t.bucket(schema.Key.Name())])
	t.leaves = t.keys.Len()
	return t
}

// A position is a key of the key bucket.
type position struct {
	main int64
	sub  uint32
}

// A leaf is a page of the key bucket.
type leaf struct {
	page, pages uint32
	records     int      // where they begin in the table
	from, next  position // its key in the branch page, and that of the next leaf
	bad         bool
}

// readTree adds the records of a tree's key bucket and finds its holes.
func (d *database) readTree(ctx context.Context, t *tree) error {
	t.bit, d.trees = 1<<d.in.trees, append(d.trees, t)
	d.in.trees++
	var leaves []leaf
	first, done := len(d.records), int64(0)
	options := boltpage.ScanOptions{InOrder: true, Whole: etcdrecord.MaxValue + etcdrecord.MaxKey, Progress: func(pages int) {
		done += int64(pages)
		d.in.progress("reading the database", d.size*min(done, int64(t.leaves))/int64(t.leaves), d.size)
	}}
	err := t.walk.Scan(ctx, t.keys, options, func(int) func(*boltpage.Elem) {
		return func(e *boltpage.Elem) {
			if len(leaves) == 0 || leaves[len(leaves)-1].page != uint32(e.Page) {
				leaves = append(leaves, d.newLeaf(e))
			}
			if !d.addRecord(t, e) {
				leaves[len(leaves)-1].bad = true
			}
		}
	})
	if err != nil {
		return err
	}
	d.keepGoodLeaves(t, leaves, first)
	t.findMissing(d.records[first:])
	t.walk, t.keys = nil, nil
	return nil
}

func (d *database) newLeaf(first *boltpage.Elem) leaf {
	l := leaf{page: uint32(first.Page), pages: uint32(first.Extent / d.pageSize), records: len(d.records), next: position{main: maxRevision}}
	if len(first.Lo) > 0 { // another first key is that of an older page that was never overwritten
		l.from.main, l.from.sub, _ = etcdrecord.ParseRevision(first.Lo)
		l.bad = !bytes.Equal(first.Lo, first.Key)
	}
	if len(first.Hi) > 0 {
		main, sub, ok := etcdrecord.ParseRevision(first.Hi)
		l.next, l.bad = position{main, sub}, l.bad || !ok
	}
	return l
}

// addRecord reports false for an element that etcd did not write.
func (d *database) addRecord(t *tree, e *boltpage.Elem) bool {
	main, sub, deleted, ok := etcdrecord.ParseKey(e.Key)
	if !ok {
		return false
	}
	if e.ValLen == 0 { // left by a restore with --bump-revision, which also marks it as compacted
		return true
	}
	kv, ok := etcdrecord.Parse(e.Val, main, deleted)
	if !ok || kv.End > len(e.Val) {
		return false
	}
	r := d.newRecord(kv, main, sub, deleted, d.file, e.ValOff)
	r.trees = t.bit
	if r.flags |= inspect(kv.Key, kv.Value, r.offset, d.pageSize); kv.End < e.ValLen {
		r.flags |= lost // the lease after the value is overwritten
	}
	d.records = append(d.records, r)
	return true
}
