package history

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"math"

	"github.com/cespare/xxhash/v2"
	"google.golang.org/protobuf/encoding/protowire"

	"coldplane/bundle/decode/kubevalue"
)

const (
	revisionBytes = 17       // main, '_', sub
	maxRevision   = 1 << 60  // no etcd gets there
	maxValue      = 64 << 20 // etcd accepts 1.5 MiB unless it is told otherwise
	maxKey        = 64 << 10
	sectorBytes   = 512
)

// parseRevision reads the revision with which a key of etcd's key bucket begins.
func parseRevision(b []byte) (main int64, sub uint32, ok bool) {
	if len(b) < revisionBytes || b[8] != '_' {
		return 0, 0, false
	}
	m, s := binary.BigEndian.Uint64(b), binary.BigEndian.Uint64(b[9:])
	return int64(m), uint32(s), m > 0 && m < maxRevision && s <= math.MaxUint32
}

func appendRevision(b []byte, main int64, sub uint32) []byte {
	return binary.BigEndian.AppendUint64(append(binary.BigEndian.AppendUint64(b, uint64(main)), '_'), uint64(sub))
}

// The tags of mvccpb.KeyValue.
const (
	tagKey     = 0x0a
	tagCreated = 0x10
	tagMod     = 0x18
	tagVersion = 0x20
	tagValue   = 0x2a
	tagLease   = 0x30
)

// A keyValue is an mvccpb.KeyValue in a buffer.
type keyValue struct {
	key, value              []byte
	created, version, lease int64
	valueAt                 int
	end                     int // beyond the buffer if the value is cut off
}

// parseKeyValue reads the record of a revision from the beginning of b. It accepts only what etcd
// writes, so that it can tell a record from other bytes.
func parseKeyValue(b []byte, main int64, deleted bool) (kv keyValue, ok bool) {
	field := func(tag byte) int64 {
		if kv.end >= len(b) || b[kv.end] != tag {
			return 0
		}
		v, n := protowire.ConsumeVarint(b[kv.end+1:])
		if n < 0 {
			return 0
		}
		kv.end += 1 + n
		return int64(v)
	}
	n := field(tagKey)
	if n <= 0 || n > maxKey || kv.end+int(n) > len(b) {
		return kv, false
	}
	kv.key, kv.end = b[kv.end:kv.end+int(n)], kv.end+int(n)
	if deleted {
		return kv, true
	}
	kv.created = field(tagCreated)
	mod := field(tagMod)
	kv.version = field(tagVersion)
	if n = field(tagValue); mod != main || kv.created <= 0 || kv.created > mod || kv.version <= 0 || n < 0 || n > maxValue {
		return kv, false
	}
	kv.valueAt, kv.end = kv.end, kv.end+int(n)
	kv.value = b[kv.valueAt:min(kv.end, len(b))]
	kv.lease = field(tagLease)
	return kv, true
}

// newRecord makes the record of a keyValue that begins at an offset of a file.
func (c *catalog) newRecord(kv keyValue, main int64, sub uint32, deleted bool, file uint16, offset int64) record {
	r := record{main: main, sub: sub, key: c.id(kv.key), created: kv.created, version: kv.version, lease: kv.lease,
		file: file, offset: offset + int64(kv.valueAt), size: uint32(len(kv.value)), hash: xxhash.Sum64(kv.value)}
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
	switch kubevalue.FormOf(value) {
	case kubevalue.Protobuf:
		if _, ok := kubevalue.Unwrap(value); !ok {
			f |= malformed
		}
	case kubevalue.JSON:
		if bytes.HasPrefix(key, []byte("/registry/")) && !json.Valid(value) {
			f |= malformed
		}
	}
	return f
}
