package dbcheck

import (
	"bytes"
	"cmp"
	"context"

	"github.com/cespare/xxhash/v2"

	"coldplane/bundle/decode/boltpage"
	"coldplane/internal/evidence/etcdrecord"
	"coldplane/internal/text/msg"
)

const (
	// recordHead holds the key and the numbers of nearly every record.
	recordHead = 448
	// misfitsOfOneKey is how many records stop to fit if the key of one is changed: it and the next version.
	misfitsOfOneKey = 2
)

// keys is what the records of the key bucket show, in the order of their revisions.
type keys struct {
	first, last int64 // revisions
	lastSub     uint32
	nextLeaf    []byte // the key with which the branch pages say that it begins
	misplaced   uint64 // the first leaf that begins otherwise
	undecoded   int
	missing     int64
	firstGap    [2]int64

	seen        map[uint64]struct{} // hashes of keys, of a raw copy only
	misfits     int
	firstMisfit msg.Text
}

// A record is an element of the key bucket.
type record struct {
	etcdrecord.KeyValue
	revision int64
	deleted  bool
}

var wholeRecords = boltpage.ScanOptions{InOrder: true, Whole: etcdrecord.MaxValue + etcdrecord.MaxKey}

func (p *pass) readKeys(ctx context.Context) error {
	options := boltpage.ScanOptions{InOrder: true, Head: recordHead}
	if p.raw {
		options = wholeRecords
	}
	return p.walk.Scan(ctx, p.walk.List(*p.keyBucket), options, func(int) func(*boltpage.Elem) { return p.addRecord })
}

func (p *pass) addRecord(e *boltpage.Elem) {
	if e.Index == 0 {
		if len(e.Lo) > 0 && !bytes.Equal(e.Lo, e.Key) || len(p.nextLeaf) > 0 && !bytes.Equal(p.nextLeaf, e.Key) {
			p.misplaced = cmp.Or(p.misplaced, e.Page)
		}
		p.nextLeaf = e.Hi
	}
	main, sub, _, ok := etcdrecord.ParseKey(e.Key)
	if !ok {
		p.undecoded++
		return
	}
	bump := e.ValLen == 0 // left by a restore with --bump-revision
	if main > p.compacted && !bump {
		p.follow(main, sub)
	}
	p.first, p.last, p.lastSub = cmp.Or(p.first, main), main, sub
	switch r, ok := p.decode(e); {
	case bump:
	case !ok:
		p.undecoded++
	case p.raw:
		p.fit(r)
		p.inspect(r, e.ValOff+int64(r.ValueAt))
	}
}

func (p *pass) decode(e *boltpage.Elem) (r record, ok bool) {
	if r.revision, _, r.deleted, ok = etcdrecord.ParseKey(e.Key); !ok {
		return r, false
	}
	b := e.Val
	if r.KeyValue, ok = etcdrecord.Parse(b, r.revision, r.deleted); !ok && len(b) < e.ValLen { // a long key
		b = make([]byte, min(e.ValLen, etcdrecord.MaxKey+recordHead))
		n, _ := p.file.ReadAt(b, e.ValOff) // fewer bytes do not parse
		r.KeyValue, ok = etcdrecord.Parse(b[:n], r.revision, r.deleted)
	}
	return r, ok && (r.End == e.ValLen || r.End < e.ValLen && !p.raw)
}

// follow counts the revisions that are missing, in whole or in part, before a record. After the
// compaction every revision has records, which are numbered from 0.
func (p *pass) follow(main int64, sub uint32) {
	from, to := max(p.last, p.compacted, 1)+1, main-1
	if sub > 0 && (main != p.last || sub != p.lastSub+1) {
		from, to = min(from, main), main
	}
	if from > to {
		return
	}
	if p.missing == 0 {
		p.firstGap = [2]int64{from, to}
	}
	p.missing += to - from + 1
}

// fit checks a record against the earlier ones of its key. A compaction keeps one version of each
// key that exists, and nothing else.
func (p *pass) fit(r record) {
	hash := xxhash.Sum64(r.Key)
	_, earlier := p.seen[hash]
	p.seen[hash] = struct{}{}
	orphan := r.revision > p.compacted && !earlier && (r.deleted || r.Version > 1)
	if !orphan && (r.revision >= p.finished || !earlier && !r.deleted) {
		return
	}
	switch p.misfits++; {
	case p.misfits > 1:
	case orphan:
		p.firstMisfit = msg.Sprintf("revision %d changes a key whose earlier version is missing", r.revision)
	default:
		p.firstMisfit = msg.Sprintf("it holds a record that the compaction at revision %d has removed", p.finished)
	}
}

// misfit tells of more records that do not fit than one damaged key explains.
func (p *pass) misfit() msg.Text {
	if p.scrubbed || p.misfits <= misfitsOfOneKey {
		return ""
	}
	return p.firstMisfit
}
