package redact

import (
	"bytes"

	"coldplane/bundle/decode/boltpage"
)

// structure returns what may stay of a reached page that no element was read
// from: a branch page with its keys, an empty leaf, a leaf of the root bucket, a
// free list. Its extent is that of the header, as far as nothing else was written
// there.
func (s *storeScrub) structure(id uint64) (img []byte, n uint64) {
	ps := s.f.PageSize()
	h := make([]byte, 32) // the header and the first entry
	if k, _ := s.in.ReadAt(h, int64(id)*ps); k < len(h) {
		return nil, 1
	}
	flags, count, overflow := le16(h[8:]), int(le16(h[10:])), uint64(le32(h[12:]))
	switch {
	case flags != 0x10 && count > 0 && int(le32(h[16:])) == 16*count && s.branchEntry(h[16:]):
		flags = 0x01 // whatever its header says, an analysis of the source reads it as a branch
	case le64(h) != id:
		return nil, 1
	}
	n = 1
	for n <= overflow && n < 256 && id+n < s.pages && s.walk.Reached(id+n) && !s.isDone(id+n) {
		n++
	}
	size := int64(n) * ps
	raw := make([]byte, size)
	k, _ := s.in.ReadAt(raw, int64(id)*ps)
	raw = raw[:k]
	img = make([]byte, len(raw))
	copy(img, h[:16])
	switch flags {
	case 0x02:
		table(img, raw, count, leafEntry)
	case 0x01:
		table(img, raw, count, s.branchEntry)
		for i := range count {
			e := 16 + 16*i
			if e+16 > len(img) || le64(img[e+8:]) == 0 {
				continue
			}
			from, size := int64(e)+int64(le32(raw[e:])), int64(le32(raw[e+4:]))
			if from+size > int64(len(raw)) {
				continue
			}
			key := raw[from : from+size]
			if !s.separators[string(key)] {
				key = key[:revisionBytes(key)]
			}
			copy(img[from:], key)
		}
	case 0x10:
		for i := 16; i+8 <= len(raw); i += 8 { // page ids only
			if le64(raw[i:]) < s.f.HWM() {
				copy(img[i:], raw[i:i+8])
			}
		}
	default:
		return nil, 1
	}
	return img, n
}

// leafEntry tells an entry of a leaf's table: flags, position, two lengths.
func leafEntry(e []byte) bool {
	return le32(e) <= 1 && le32(e[4:]) < 1<<26 && le32(e[8:]) < 1<<16 && le32(e[12:]) < 1<<26
}

// branchEntry tells an entry of a branch's table: position, length, page.
func (s *storeScrub) branchEntry(e []byte) bool {
	return le32(e[4:]) < 1<<16 && le64(e[8:]) < s.f.HWM()
}

// leafHead copies the header and the table of a leaf. Entries of elements that were not
// understood stay when they are numbers: the damage they are remains visible.
func leafHead(img, head []byte) {
	copy(img, head[:16])
	table(img, head, (len(head)-16)/16, leafEntry)
}

// table copies the entries of an element table that look like one.
func table(img, raw []byte, count int, ok func(e []byte) bool) {
	for i := range count {
		e := 16 + 16*i
		if e+16 > len(raw) {
			return
		}
		if ok(raw[e : e+16]) {
			copy(img[e:], raw[e:e+16])
		}
	}
}

// A pageWriter builds pages from their elements and writes runs of neighbours
// together. One worker owns it.
type pageWriter struct {
	s      *storeScrub
	bucket string
	inline bool
	source func(*boltpage.Elem) // sees an element before it is scrubbed
	run    []byte               // consecutive pages
	at     int64                // file offset of run
	page   int64                // offset of the current page inside run; -1 none
	base   int64                // file offset of the current page
	firsts []string             // the first key of each leaf, scrubbed; none of the key bucket
	have   bool
	err    error
}

const (
	maxRun  = 256 << 10
	maxPage = 16 << 20 // of a page with its overflow, in memory
)

func (w *pageWriter) element(e *boltpage.Elem) {
	if w.err != nil {
		return
	}
	w.s.elements.Add(1)
	if w.source != nil {
		w.source(e)
	}
	if w.inline {
		w.inlineElement(e)
		return
	}
	if !w.have || e.Base != w.base {
		w.begin(e)
	}
	img := w.run[w.page:]
	entry := 16 + 16*e.Index
	copy(img[entry:entry+16], e.Head[entry:entry+16])
	key := put(img, e.KeyOff-e.Base, e.Key)
	w.s.element(w.bucket, key, put(img, e.ValOff-e.Base, wholeValue(e)))
	if e.Index == 0 && w.bucket != "key" {
		w.firsts = append(w.firsts, string(key))
	}
}

// wholeValue is the value of an element, nil when only its beginning is at hand.
func wholeValue(e *boltpage.Elem) []byte {
	if len(e.Val) < e.ValLen {
		return nil
	}
	return e.Val
}

func put(img []byte, at int64, b []byte) []byte {
	if at < 0 || at+int64(len(b)) > int64(len(img)) {
		return nil
	}
	copy(img[at:], b)
	return img[at : at+int64(len(b)) : at+int64(len(b))]
}

func (w *pageWriter) begin(e *boltpage.Elem) {
	ext := e.Extent
	if ext > maxPage {
		ext = maxPage // the rest stays zero: no value of etcd is that large
	}
	if w.have && (w.at+int64(len(w.run)) != e.Base || int64(len(w.run))+ext > maxRun) {
		w.flush()
	}
	if !w.have {
		w.at, w.run, w.have = e.Base, w.run[:0], true
	}
	w.page, w.base = int64(len(w.run)), e.Base
	old := len(w.run)
	if cap(w.run) < old+int(ext) {
		grown := make([]byte, old, max(maxRun, old+int(ext)))
		copy(grown, w.run)
		w.run = grown
	}
	w.run = w.run[:old+int(ext)]
	clear(w.run[old:])
	leafHead(w.run[w.page:], e.Head)
	ps := w.s.f.PageSize()
	w.s.mark(uint64(e.Base/ps), uint64((e.Extent+ps-1)/ps))
	if w.s.o.InPlace && e.Extent > ext {
		if err := w.s.write(nil, e.Base+ext, e.Base+e.Extent); err != nil {
			w.err = err
		}
	}
}

func (w *pageWriter) flush() {
	if w.have && w.err == nil {
		_, w.err = w.s.out.WriteAt(w.run, w.at)
	}
	w.have = false
	if cap(w.run) > 4*maxRun {
		w.run = nil
	}
}

// inlineElement keeps an element of a bucket that lives in its parent's page.
func (w *pageWriter) inlineElement(e *boltpage.Elem) {
	if !w.have {
		w.have, w.at = true, e.Base
		head := make([]byte, len(e.Head))
		leafHead(head, e.Head)
		w.s.patches = append(w.s.patches, patch{e.Base, head})
	}
	entry := 16 + 16*e.Index
	key, val := bytes.Clone(e.Key), bytes.Clone(wholeValue(e))
	w.s.element(w.bucket, key, val)
	w.s.patches = append(w.s.patches, patch{e.Base + int64(entry), bytes.Clone(e.Head[entry:][:16])}, patch{e.KeyOff, key}, patch{e.ValOff, val})
}

func le16(b []byte) uint16 { return uint16(b[0]) | uint16(b[1])<<8 }

func le32(b []byte) uint32 { return uint32(le16(b)) | uint32(le16(b[2:]))<<16 }

func le64(b []byte) uint64 { return uint64(le32(b)) | uint64(le32(b[4:]))<<32 }
