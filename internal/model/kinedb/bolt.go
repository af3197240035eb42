package kinedb

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"hash/fnv"
	"io"
	"math"
	"slices"
)

// The layout of bbolt's files (go.etcd.io/bbolt/internal/common).
const (
	pageSize    = 4096
	pageHeader  = 16
	elementSize = 16
	branchPage  = 0x01
	leafPage    = 0x02
	metaPage    = 0x04
	bucketFlag  = 0x01
	boltMagic   = 0xED0CDAED
	boltVersion = 2

	leafBytes = 8 * pageSize // large leaves waste little on padding
	fanOut    = 100
)

var le = binary.LittleEndian

// A boltWriter writes a bolt file in one pass from keys in ascending order. bbolt itself
// maps the whole file, which a large datastore would not fit under the memory limit.
type boltWriter struct {
	to     io.WriterAt
	w      *bufio.Writer // its first error sticks until Flush
	pages  uint64
	leaf   []element
	bytes  int       // of leaf
	leaves []element // of the open bucket
	roots  []element
}

type element struct {
	key, value []byte
	flags      uint32
	page       uint64 // in a branch
}

func newBoltWriter(to io.WriterAt) *boltWriter {
	return &boltWriter{to: to, w: bufio.NewWriterSize(io.NewOffsetWriter(to, 2*pageSize), 256<<10), pages: 2}
}

// put adds to the open bucket. It keeps key and value.
func (b *boltWriter) put(key, value []byte) error {
	b.leaf = append(b.leaf, element{key: key, value: value})
	if b.bytes += elementSize + len(key) + len(value); b.bytes >= leafBytes {
		b.endLeaf()
	}
	_, err := b.w.Write(nil)
	return err
}

func (b *boltWriter) endLeaf() {
	b.leaves = append(b.leaves, b.page(leafPage, b.leaf))
	b.leaf, b.bytes = b.leaf[:0], 0
}

// endBucket names what was put since the last bucket. Names must ascend too.
func (b *boltWriter) endBucket(name string) {
	if len(b.leaf) > 0 || len(b.leaves) == 0 {
		b.endLeaf()
	}
	level := b.leaves
	for len(level) > 1 {
		var parents []element
		for children := range slices.Chunk(level, fanOut) {
			parents = append(parents, b.page(branchPage, children))
		}
		level = parents
	}
	rootAndSequence := le.AppendUint64(le.AppendUint64(nil, level[0].page), 0)
	b.roots, b.leaves = append(b.roots, element{key: []byte(name), value: rootAndSequence, flags: bucketFlag}), nil
}

// page writes a page with its overflow and returns the element that points to it.
func (b *boltWriter) page(kind uint16, elements []element) element {
	table := make([]byte, pageHeader, pageHeader+elementSize*len(elements))
	size := cap(table)
	for _, e := range elements {
		offset := uint32(size - len(table))
		if kind == leafPage {
			table = le.AppendUint32(le.AppendUint32(le.AppendUint32(le.AppendUint32(table, e.flags), offset), uint32(len(e.key))), uint32(len(e.value)))
		} else {
			table = le.AppendUint64(le.AppendUint32(le.AppendUint32(table, offset), uint32(len(e.key))), e.page)
		}
		size += len(e.key) + len(e.value)
	}
	pages := (size + pageSize - 1) / pageSize
	putHeader(table, b.pages, kind, len(elements), pages-1)
	b.w.Write(table)
	for _, e := range elements {
		b.w.Write(e.key)
		b.w.Write(e.value)
	}
	b.w.Write(make([]byte, pages*pageSize-size))
	pointer := element{page: b.pages}
	if len(elements) > 0 {
		pointer.key = bytes.Clone(elements[0].key)
	}
	b.pages += uint64(pages)
	return pointer
}

func putHeader(page []byte, id uint64, kind uint16, count, overflow int) {
	le.PutUint64(page, id)
	le.PutUint16(page[8:], kind)
	le.PutUint16(page[10:], uint16(count))
	le.PutUint32(page[12:], uint32(overflow))
}

// finish writes the root, the trailer and the meta pages, and returns the file's size.
func (b *boltWriter) finish(trailer string) (int64, error) {
	root := b.page(leafPage, b.roots)
	b.w.WriteString(trailer)
	const noFreeList = math.MaxUint64
	metas := make([]byte, 2*pageSize)
	for id := range uint64(2) {
		page := metas[id*pageSize:]
		putHeader(page, id, metaPage, 0, 0)
		meta := page[pageHeader:pageHeader]
		for _, n := range []uint32{boltMagic, boltVersion, pageSize, 0} {
			meta = le.AppendUint32(meta, n)
		}
		for _, n := range []uint64{root.page, 0, noFreeList, b.pages, id} {
			meta = le.AppendUint64(meta, n)
		}
		sum := fnv.New64a()
		sum.Write(meta)
		le.PutUint64(page[pageHeader+len(meta):], sum.Sum64())
	}
	if _, err := b.to.WriteAt(metas, 0); err != nil {
		return 0, err
	}
	return int64(b.pages)*pageSize + int64(len(trailer)), b.w.Flush()
}
