package history

import (
	"bytes"
	"context"
	"encoding/binary"
	"io"

	"coldplane/internal/evidence/etcdrecord"
)

// carveBytes is how much is searched at a time.
const carveBytes = 1 << 20

// revisionMiddle is in every key of the key bucket: the separator, and the high half of the sub revision.
var revisionMiddle = []byte("_\x00\x00\x00\x00")

// carve adds the records on all pages that no tree vouches for. It does not need their leaf's first
// page, which bbolt often uses again while the overflow pages stay: a record is its revision, followed
// by a KeyValue that repeats it.
func (d *database) carve(ctx context.Context) error {
	free := func(at int64) bool { return d.used == nil || !d.used[at/d.pageSize] }
	c := carver{database: d}
	for from := int64(0); from < d.size; from += d.pageSize {
		if !free(from) {
			continue
		}
		to := from
		for to < d.size && free(to) {
			to += d.pageSize
		}
		for at := from; at < min(to, d.size); {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			d.in.progress("searching free pages", at, d.size)
			at = c.search(at, min(to, d.size))
		}
		from = to
	}
	return nil
}

type carver struct {
	*database
	window, long []byte
}

// read returns the bytes of a range. What cannot be read is left out at the end.
func (c *carver) read(buf *[]byte, from, to int64) []byte {
	if int64(cap(*buf)) < to-from {
		*buf = make([]byte, to-from)
	}
	n, _ := io.NewSectionReader(c.File, from, to-from).ReadAt((*buf)[:to-from], 0)
	return (*buf)[:n]
}

// search adds the records that begin in the next bytes of a run of free pages, and returns where to go on.
func (c *carver) search(from, end int64) int64 {
	b := c.read(&c.window, from, min(from+carveBytes+etcdrecord.MaxKey+64, end))
	at := 0
	for at < min(len(b), carveBytes) {
		i := bytes.Index(b[min(at+8, len(b)):], revisionMiddle)
		if i < 0 || at+i >= carveBytes {
			break
		}
		at += i
		at += max(1, c.record(b[at:], from+int64(at), end))
	}
	return from + int64(max(at, carveBytes))
}

// record adds the record with which b begins, and returns its length. That is 0 if there is none,
// or if other pages lie in the place of its value.
func (c *carver) record(b []byte, offset, end int64) int {
	main, sub, ok := etcdrecord.ParseRevision(b)
	if !ok || len(b) == etcdrecord.RevisionBytes {
		return 0
	}
	deleted, head := b[etcdrecord.RevisionBytes] == 't', etcdrecord.RevisionBytes
	if deleted {
		head++
	}
	b, offset = b[head:], offset+int64(head)
	kv, ok := etcdrecord.Parse(b, main, deleted)
	// After the value comes a lease, and a page header is recognized by its first bytes.
	if need := int64(kv.End + 32); ok && need > int64(len(b)) && offset+int64(len(b)) < end {
		b = c.read(&c.long, offset, min(offset+need, end))
		kv, ok = etcdrecord.Parse(b, main, deleted)
	}
	if !ok || overwritten(b, min(kv.End, len(kv.Key)+4), offset, c.pageSize) || deleted && bytes.IndexByte(kv.Key, 0) >= 0 {
		return 0
	}
	r := c.newRecord(kv, main, sub, deleted, c.file, offset)
	r.flags |= carved | inspect(kv.Key, kv.Value, r.offset, c.pageSize)
	// A lease that begins on the next page is lost with that page.
	leaseGone := !deleted && kv.Lease == 0 && kv.End < len(b) && b[kv.End] != 0
	if kv.End > len(b) || leaseGone || c.misplaced(offset-int64(head), offset+int64(kv.End)) || overwritten(b, kv.End, offset, c.pageSize) {
		r.flags, kv.End = r.flags|lost, -head
	}
	c.records = append(c.records, r)
	c.carved++
	return head + kv.End
}

// misplaced reports a record that begins on a page with another page's ID, and goes on behind it.
func (c *carver) misplaced(from, to int64) bool {
	page := from / c.pageSize
	if (to-1)/c.pageSize == page {
		return false
	}
	var header [16]byte
	n, _ := c.File.ReadAt(header[:], page*c.pageSize)
	return overwritten(header[:n], 1, page*c.pageSize, c.pageSize) && binary.LittleEndian.Uint64(header[:]) != uint64(page)
}
