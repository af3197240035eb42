package history

import (
	"bytes"
	"encoding/binary"

	"github.com/cespare/xxhash/v2"

	"coldplane/internal/evidence/etcdrecord"
)

const (
	maxRevision = etcdrecord.MaxRevision
	sectorBytes = 512
)

func appendRevision(b []byte, main int64, sub uint32) []byte {
	return binary.BigEndian.AppendUint64(append(binary.BigEndian.AppendUint64(b, uint64(main)), '_'), uint64(sub))
}

// newRecord makes the record of a KeyValue that begins at an offset of a file.
func (c *catalog) newRecord(kv etcdrecord.KeyValue, main int64, sub uint32, deleted bool, file uint16, offset int64) record {
	r := record{main: main, sub: sub, key: c.id(kv.Key), created: kv.Created, version: kv.Version, lease: kv.Lease,
		file: file, offset: offset + int64(kv.ValueAt), size: uint32(len(kv.Value)), hash: xxhash.Sum64(kv.Value)}
	if deleted {
		r.flags = tombstone
	}
	return r
}

// overwritten reports whether a page begins within the first n bytes of b, which lie at an offset of a
// file. Whatever bbolt writes over the rest of a long record starts with a page header.
func overwritten(b []byte, n int, offset, pageSize int64) bool {
	const header = 16
	for at := (pageSize - offset%pageSize) % pageSize; at < int64(n) && at+header <= int64(len(b)); at += pageSize {
		id, kind, overflow := binary.LittleEndian.Uint64(b[at:]), binary.LittleEndian.Uint16(b[at+8:]), binary.LittleEndian.Uint32(b[at+12:])
		// A branch, leaf, meta or free list page. One that was written to the wrong place has another ID.
		if (kind == 0x01 || kind == 0x02 || kind == 0x04 || kind == 0x10) && (id == uint64((offset+at)/pageSize) || id < 1<<24 && overflow < 1<<14) {
			return true
		}
	}
	return false
}

var zeroSector [sectorBytes]byte

// inspect returns what is wrong with a value that lies at an offset of a file without checksums.
func inspect(key, value []byte, offset, pageSize int64) (f flags) {
	if overwritten(value, len(value), offset, pageSize) {
		f |= suspect
	}
	// A value's last sector counts too: nothing follows it that would show the zeros.
	const least = 4
	for at := (sectorBytes - offset%sectorBytes) % sectorBytes; at+least <= int64(len(value)); at += sectorBytes {
		if s := value[at:min(at+sectorBytes, int64(len(value)))]; s[0] == 0 && bytes.Equal(s, zeroSector[:len(s)]) {
			f |= suspect
		}
	}
	if etcdrecord.Malformed(key, value) {
		f |= malformed
	}
	return f
}
