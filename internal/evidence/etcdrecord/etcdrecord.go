// Package etcdrecord reads the elements of etcd's buckets, and accepts only what etcd writes.
package etcdrecord

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"math"

	"go.etcd.io/etcd/api/v3/authpb"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"coldplane/bundle/decode/kubevalue"
)

// Sizes and limits.
const (
	RevisionBytes = 17       // main, '_', sub
	MaxRevision   = 1 << 60  // no etcd gets there
	MaxValue      = 64 << 20 // etcd accepts 1.5 MiB unless it is told otherwise
	MaxKey        = 64 << 10
)

// ParseRevision reads the revision with which a key of etcd's key bucket begins.
func ParseRevision(b []byte) (main int64, sub uint32, ok bool) {
	if len(b) < RevisionBytes || b[8] != '_' {
		return 0, 0, false
	}
	m, s := binary.BigEndian.Uint64(b), binary.BigEndian.Uint64(b[9:])
	return int64(m), uint32(s), m > 0 && m < MaxRevision && s <= math.MaxUint32
}

// ParseKey reads a whole key of the key bucket.
func ParseKey(b []byte) (main int64, sub uint32, deleted, ok bool) {
	main, sub, ok = ParseRevision(b)
	deleted = len(b) == RevisionBytes+1 && b[RevisionBytes] == 't'
	return main, sub, deleted, ok && (deleted || len(b) == RevisionBytes)
}

// The tags of mvccpb.KeyValue.
const (
	TagKey     = 0x0a
	TagCreated = 0x10
	TagMod     = 0x18
	TagVersion = 0x20
	TagValue   = 0x2a
	TagLease   = 0x30
)

// A KeyValue is an mvccpb.KeyValue in a buffer.
type KeyValue struct {
	Key, Value              []byte
	Created, Version, Lease int64
	ValueAt                 int
	End                     int // beyond the buffer if the value is cut off
}

// Parse reads the record of a revision from the beginning of b. It accepts only what etcd
// writes, so that it can tell a record from other bytes.
func Parse(b []byte, main int64, deleted bool) (kv KeyValue, ok bool) {
	field := func(tag byte) int64 {
		if kv.End >= len(b) || b[kv.End] != tag {
			return 0
		}
		v, n := protowire.ConsumeVarint(b[kv.End+1:])
		if n < 0 {
			return 0
		}
		kv.End += 1 + n
		return int64(v)
	}
	n := field(TagKey)
	if n <= 0 || n > MaxKey || kv.End+int(n) > len(b) {
		return kv, false
	}
	kv.Key, kv.End = b[kv.End:kv.End+int(n)], kv.End+int(n)
	if deleted {
		return kv, true
	}
	kv.Created = field(TagCreated)
	mod := field(TagMod)
	kv.Version = field(TagVersion)
	if n = field(TagValue); mod != main || kv.Created <= 0 || kv.Created > mod || kv.Version <= 0 || n < 0 || n > MaxValue {
		return kv, false
	}
	kv.ValueAt, kv.End = kv.End, kv.End+int(n)
	kv.Value = b[kv.ValueAt:min(kv.End, len(b))]
	kv.Lease = field(TagLease)
	return kv, true
}

// Malformed reports a value that begins as an object of Kubernetes, and is none.
func Malformed(key, value []byte) bool {
	switch kubevalue.FormOf(value) {
	case kubevalue.Protobuf:
		_, ok := kubevalue.Unwrap(value)
		return !ok
	case kubevalue.JSON:
		return bytes.HasPrefix(key, []byte("/registry/")) && !json.Valid(value)
	}
	return false
}

// Decodes reports whether etcd can read a lease, an alarm, a user or a role. It panics on one that it cannot.
// A lease and an alarm hold only numbers, with an ID first. Their own types would link gRPC.
func Decodes(bucket string, key, value []byte) bool {
	switch bucket {
	case "lease":
		var id wrapperspb.Int64Value
		return proto.Unmarshal(value, &id) == nil && len(key) == 8 && binary.BigEndian.Uint64(key) == uint64(id.Value)
	case "alarm":
		return proto.Unmarshal(key, &wrapperspb.UInt64Value{}) == nil
	case "authUsers":
		return proto.Unmarshal(value, &authpb.User{}) == nil
	case "authRoles":
		return proto.Unmarshal(value, &authpb.Role{}) == nil
	case "auth":
		return string(key) != "authRevision" || len(value) == 8
	}
	return true
}
