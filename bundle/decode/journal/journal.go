// Package journal reads journald's own files, such as those below /var/log/journal of a dead disk.
//
// The format is documented at https://systemd.io/JOURNAL_FILE_FORMAT/. Entries
// are found through the file's chain of entry arrays, as journalctl finds them,
// so a damaged object costs its entry and no more. Fields compressed with zstd,
// LZ4 or xz are read. Every offset is checked; memory does not grow with the file.
package journal

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// Magic is how a journal file begins.
const Magic = "LPKSHHRH"

// MaxField is how much of one field is kept.
const MaxField = 8 << 10

// ErrUnsupported says that the file uses a feature this package does not know.
var ErrUnsupported = errors.New("unknown feature of the journal format")

// Features a reader must know, from systemd src/libsystemd/sd-journal/journal-def.h.
const (
	featureKeyedHash = 1 << 2
	featureCompact   = 1 << 4
	features         = 1<<5 - 1
)

const (
	typeData       = 1
	typeEntry      = 3
	typeEntryArray = 6

	objectHead = 16
	entryHead  = 64
	arrayHead  = 24

	maxItems = 1024 // fields of an entry that are looked at
	maxCache = 1 << 15
)

// An Entry is one message with the fields that were asked for.
type Entry struct {
	Offset    int64  // of the entry in the file
	Number    int    // 1-based, in the order of the file
	Realtime  uint64 // microseconds since 1970, UTC
	Monotonic uint64 // microseconds since boot
	Boot      [16]byte
	// Fields holds the values by name, at most MaxField bytes of each. They are
	// valid until the next call of Next.
	Fields map[string][]byte
	// Cut counts bytes of these fields that were left out, or could not be
	// decompressed.
	Cut int64
}

// A Reader returns the entries of one file in order.
type Reader struct {
	f       *window
	want    map[string]bool
	compact bool

	array   uint64 // the array read now, 0 at the end
	item    uint64 // the next item of it
	items   uint64
	next    uint64 // the array after it
	last    uint64 // offset of the entry before: they only grow
	number  int
	fields  map[uint64]field // data objects seen before, by offset
	unpack  unpacker
	skipped int
}

// A field is a data object; name is "" for one nobody asked for.
type field struct {
	name  string
	value []byte
	cut   int64
}

// NewReader reads a journal file of size bytes for the named fields. The error is
// ErrUnsupported, or says that this is no journal.
func NewReader(r io.ReaderAt, size int64, want ...string) (*Reader, error) {
	j := &Reader{f: newWindow(r, size), want: map[string]bool{}, fields: map[uint64]field{}}
	head := j.f.at(0, 208)
	if len(head) < 208 || string(head[:8]) != Magic {
		return nil, errors.New("not a journal file, or its header is missing")
	}
	flags := binary.LittleEndian.Uint32(head[12:])
	if unknown := flags &^ features; unknown != 0 {
		return nil, fmt.Errorf("%w: flags %#x", ErrUnsupported, unknown)
	}
	j.compact = flags&featureCompact != 0
	for _, w := range want {
		j.want[w] = true
	}
	j.open(binary.LittleEndian.Uint64(head[176:]))
	return j, nil
}

// Skipped is how many entries could not be read so far.
func (j *Reader) Skipped() int { return j.skipped }

// open begins the entry array at an offset; a damaged one ends the file.
func (j *Reader) open(off uint64) {
	prev := j.array
	j.array, j.item, j.items, j.next = 0, 0, 0, 0
	if off == 0 {
		return
	}
	size, _, ok := j.object(off, typeEntryArray)
	if !ok || size < arrayHead || off <= prev { // arrays are appended: a link back is a loop
		j.skipped++
		return
	}
	j.array, j.items = off, (size-arrayHead)/j.width()
	if b := j.f.at(int64(off)+objectHead, 8); len(b) == 8 {
		j.next = binary.LittleEndian.Uint64(b)
	}
}

// width is the size of an item of an entry array.
func (j *Reader) width() uint64 {
	if j.compact {
		return 4
	}
	return 8
}

// object returns size and flags of the object at an offset if it is of a type
// and lies within the file.
func (j *Reader) object(off uint64, typ byte) (size uint64, flags byte, ok bool) {
	if off%8 != 0 || off > uint64(j.f.size) {
		return 0, 0, false
	}
	h := j.f.at(int64(off), objectHead)
	if len(h) < objectHead || h[0] != typ {
		return 0, 0, false
	}
	size = binary.LittleEndian.Uint64(h[8:])
	return size, h[1], size >= objectHead && size <= uint64(j.f.size)-off
}

// Next returns the next entry that can be read, or io.EOF.
func (j *Reader) Next() (Entry, error) {
	for j.array != 0 {
		if j.item == j.items {
			j.open(j.next)
			continue
		}
		b := j.f.at(int64(j.array+arrayHead+j.item*j.width()), int(j.width()))
		j.item++
		var off uint64
		switch len(b) {
		case 8:
			off = binary.LittleEndian.Uint64(b)
		case 4:
			off = uint64(binary.LittleEndian.Uint32(b))
		}
		if off == 0 { // arrays are made larger than what they hold
			j.item = j.items
			continue
		}
		j.number++
		if e, ok := j.entry(off); ok {
			return e, nil
		}
		j.skipped++
	}
	return Entry{}, io.EOF
}

func (j *Reader) entry(off uint64) (Entry, bool) {
	size, _, ok := j.object(off, typeEntry)
	if !ok || size < entryHead || off <= j.last {
		return Entry{}, false
	}
	j.last = off
	h := j.f.at(int64(off), entryHead)
	if len(h) < entryHead {
		return Entry{}, false
	}
	e := Entry{Offset: int64(off), Number: j.number, Realtime: binary.LittleEndian.Uint64(h[24:]), Monotonic: binary.LittleEndian.Uint64(h[32:]),
		Boot: [16]byte(h[40:56]), Fields: make(map[string][]byte, len(j.want))}
	width := uint64(16)
	if j.compact {
		width = 4
	}
	n := int(min((size-entryHead)/width, maxItems))
	refs := bytes.Clone(j.f.at(int64(off)+entryHead, n*int(width)))
	for i := 0; i+int(width) <= len(refs); i += int(width) {
		data := uint64(binary.LittleEndian.Uint32(refs[i:]))
		if !j.compact {
			data = binary.LittleEndian.Uint64(refs[i:])
		}
		if f := j.data(data); f.name != "" && e.Fields[f.name] == nil {
			e.Fields[f.name] = f.value
			e.Cut += f.cut
		}
	}
	return e, true
}

// data returns the field that a data object holds, if it was asked for.
func (j *Reader) data(off uint64) field {
	if f, ok := j.fields[off]; ok {
		return f
	}
	f := j.read(off)
	if len(j.fields) >= maxCache {
		clear(j.fields)
	}
	if len(f.value) <= 256 { // long ones are messages that hardly come again
		j.fields[off] = f
	}
	return f
}

func (j *Reader) read(off uint64) field {
	size, flags, ok := j.object(off, typeData)
	head := uint64(64)
	if j.compact {
		head = 72
	}
	if !ok || size <= head {
		return field{}
	}
	size -= head
	start := int64(off + head)
	var b []byte
	var cut int64
	if flags&7 == 0 {
		if b = j.f.at(start, int(min(size, 64))); !j.wanted(b) {
			return field{}
		}
		b = j.f.at(start, int(min(size, MaxField+64)))
		cut = int64(size) - int64(len(b))
	} else if b, cut = j.unpack.field(io.NewSectionReader(j.f.r, start, int64(size)), int64(size), flags); !j.wanted(b) {
		return field{}
	}
	name, value, _ := bytes.Cut(b, []byte("="))
	return field{string(name), bytes.Clone(value), cut}
}

// wanted reports whether the field that begins so was asked for.
func (j *Reader) wanted(b []byte) bool {
	i := bytes.IndexByte(b, '=')
	return i > 0 && j.want[string(b[:i])]
}
