package history

import (
	"bytes"

	"github.com/cespare/xxhash/v2"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/encoding/protowire"
)

// Nearly all of a log is one transaction of kube-apiserver: if a key has a revision, put or delete it,
// and else read it. Decoding and applying those with etcd's code takes most of the time of a rescue,
// so they have a shortcut here. TestShortcutAgreesWithEtcd compares the two.

// A wire reads the fields of a message in the order in which etcd writes them. An absent one is zero.
type wire []byte

func (w *wire) tag(number protowire.Number, kind protowire.Type) ([]byte, bool) {
	tag, n := protowire.ConsumeVarint(*w)
	return (*w)[max(n, 0):], n > 0 && tag == protowire.EncodeTag(number, kind)
}

func (w *wire) bytes(number protowire.Number) wire {
	if rest, ok := w.tag(number, protowire.BytesType); ok {
		if b, n := protowire.ConsumeBytes(rest); n > 0 {
			*w = rest[n:]
			return b
		}
	}
	return nil
}

func (w *wire) varint(number protowire.Number) uint64 {
	if rest, ok := w.tag(number, protowire.VarintType); ok {
		if v, n := protowire.ConsumeVarint(rest); n > 0 {
			*w = rest[n:]
			return v
		}
	}
	return 0
}

// summarizeUsual is summarize for that transaction. It reports false if the data has any other field.
// The numbers are those of etcd's raft_internal.proto and rpc.proto.
func (l *memberLog) summarizeUsual(e *entry, data []byte) bool {
	request := wire(data)
	txn, header := request.bytes(6), request.bytes(100)
	id, user, authRevision := header.varint(1), header.bytes(2), header.varint(3)
	compare, success, failure := txn.bytes(1), txn.bytes(2), txn.bytes(3)
	target, key, rev := compare.varint(2), compare.bytes(3), compare.varint(6)
	read, write := failure.bytes(1), success.bytes(2)
	read.bytes(1)
	o := op{kind: opPut, expects: int64(rev)}
	if write == nil {
		write, o.kind = success.bytes(3), opDelete
	}
	sameKey := len(key) > 0 && bytes.Equal(write.bytes(1), key)
	if o.kind == opPut {
		value := write.bytes(2)
		o.hash, o.size, o.at, o.lease = xxhash.Sum64(value), uint32(len(value)), uint32(min(cap(data)-cap(value), len(data))), int64(write.varint(3))
	}
	unread := len(request) + len(header) + len(txn) + len(compare) + len(success) + len(failure) + len(read) + len(write)
	if unread > 0 || !sameKey || target != uint64(pb.Compare_MOD) || rev >= maxRevision || len(data) < int(e.size) {
		return false
	}
	c := l.catalog
	o.key, l.expected = c.id(key), max(l.expected, o.expects)
	l.noteHeader(e, id, user, authRevision)
	e.firstOp, e.ops, e.writes, e.single, e.usual = uint32(len(c.ops)), 1, true, true, true
	c.ops = append(c.ops, o)
	return true
}

// applyUsual is prepare and etcd's applier for that transaction, while no alarm or permission can refuse it.
func (p *replay) applyUsual(o op) {
	s, t := &p.stretch, transaction{replay: p}
	old, known := p.current(o.key)
	if o.kind == opDelete && old == nil && known {
		return
	}
	s.touched = append(s.touched, o.key)
	value := record{key: o.key, lease: o.lease, size: o.size, hash: o.hash, file: p.entry.file, offset: p.entry.offset + int64(o.at), flags: logged}
	if o.kind == opPut {
		p.noteLease(o.key, o.lease)
		s.offered = append(s.offered, value)
	}
	refused := o.lease != 0 && !p.assumeLease(o.lease)
	if p.lacksRevision(o.key, o.expects) {
		return
	}
	if !p.knowsRevision(o.key) {
		p.guessRevision(o.key, o.expects)
	}
	switch {
	case refused:
	case o.kind == opPut:
		t.put(value)
	default:
		t.delete(o.key)
	}
	t.End()
}
