package redact

import (
	"bytes"
	"encoding/json"

	"google.golang.org/protobuf/encoding/protowire"

	"coldplane/bundle/decode/kubevalue"
	"coldplane/internal/text/lazyregexp"
)

// A database has no checksums. A flipped bit in a length makes a key of the value
// behind it, and in a copy taken while etcd wrote, the page of the leases may hold
// Secrets by now. So where bytes lie never makes them harmless: they stay only when
// they also have the shape that etcd writes there (server/storage/schema).

// bucketShapes tell the elements of etcd's buckets, but for "key".
var bucketShapes = map[string]func(key, value []byte) bool{
	"alarm":           func(k, v []byte) bool { return onlyNumbers(k, 2) && len(v) == 0 },
	"auth":            setting,
	"authRoles":       namedInside,
	"authUsers":       namedInside,
	"cluster":         setting,
	"lease":           func(k, v []byte) bool { return len(k) == 8 && onlyNumbers(v, 3) },
	"members":         func(k, v []byte) bool { return memberID(k) && json.Valid(v) },
	"members_removed": func(k, v []byte) bool { return memberID(k) && string(v) == "removed" },
	"meta":            setting,
}

var (
	// schemaName is a name of a bucket or of a setting, also one of a later etcd.
	schemaName = lazyregexp.New(`^[a-z][A-Za-z_]{1,31}$`)
	semver     = lazyregexp.New(`^[0-9]+\.[0-9]+\.[0-9]+(?:-[a-z0-9.]{1,12})?$`)
)

// setting tells a name with a switch, a number, a revision, a version or JSON.
func setting(key, v []byte) bool {
	return schemaName.Match(key) && (len(v) <= 1 || len(v) == 8 || revisionBytes(v) == len(v) || semver.Match(v) || json.Valid(v))
}

func memberID(key []byte) bool { return len(key) <= 16 && isHex(key) }

// namedInside tells a user or a role: its first field is its key, and up to three
// other fields of bytes follow.
func namedInside(key, v []byte) bool {
	v, ok := bytes.CutPrefix(v, protowire.AppendBytes([]byte{1<<3 | byte(protowire.BytesType)}, key))
	for ok && len(v) > 0 {
		num, typ, n := protowire.ConsumeField(v)
		ok, v = n > 0 && num > 1 && num <= 4 && typ == protowire.BytesType, v[max(n, 0):]
	}
	return ok
}

// onlyNumbers tells a message of varints whose field numbers ascend up to most.
func onlyNumbers(b []byte, most protowire.Number) bool {
	var last protowire.Number
	for len(b) > 0 {
		num, typ, n := protowire.ConsumeField(b)
		if n < 0 || typ != protowire.VarintType || num <= last || num > most {
			return false
		}
		last, b = num, b[n:]
	}
	return last > 0
}

// revisionKey reports whether a key has the length and the separator of a record's:
// main and sub revision, and a mark when it is a tombstone.
func revisionKey(k []byte) bool { return (len(k) == 17 || len(k) == 18) && k[8] == '_' }

// revisionBytes returns how many bytes at the beginning of b are a revision, 0 when
// none is there. One of the bytes that all revisions share may be damaged.
func revisionBytes(b []byte) int {
	const shared = "\x00\x00??????_\x00\x00\x00\x00\x00" // a main revision below 2^48, a sub revision below 2^24
	if len(b) < len(shared) {
		return 0
	}
	wrong := 0
	for i := range len(shared) {
		if shared[i] != '?' && shared[i] != b[i] {
			wrong++
		}
	}
	if wrong > 1 {
		return 0
	}
	return min(len(b), 18)
}

// keepRevision overwrites all of a key but the revision that it begins with, and
// reports whether it was nothing else.
func keepRevision(key []byte) bool {
	n := revisionBytes(key)
	kubevalue.FillText(key[n:])
	return n == len(key)
}

// splitRecord returns the key and the value of an mvccpb.KeyValue: 1 key, 2 to 4
// revisions and version, 5 value, 6 lease. ok is false unless the fields ascend and
// have their types. Bytes in fields of a later etcd are overwritten.
func splitRecord(b []byte, tombstone bool) (key, value []byte, ok bool) {
	var last protowire.Number
	revised := false
	for len(b) > 0 {
		num, typ, n := protowire.ConsumeTag(b)
		if n < 0 || num <= last {
			return nil, nil, false
		}
		last, b = num, b[n:]
		switch holdsBytes := typ == protowire.BytesType; {
		case holdsBytes && num == 1:
			key, n = protowire.ConsumeBytes(b)
		case holdsBytes && num == 5:
			value, n = protowire.ConsumeBytes(b)
		case holdsBytes && num > 6:
			var other []byte
			other, n = protowire.ConsumeBytes(b)
			kubevalue.Fill(other)
		case typ == protowire.VarintType && num != 1 && num != 5:
			_, n = protowire.ConsumeVarint(b)
			revised = revised || num == 3
		default:
			n = -1
		}
		if n < 0 {
			return nil, nil, false
		}
		b = b[n:]
	}
	return key, value, revised || tombstone // else the key may have swallowed the rest
}
