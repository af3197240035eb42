package history

import (
	"github.com/cespare/xxhash/v2"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"coldplane/bundle/decode/walframe"
)

// An op is one thing that an entry asks for, whatever its outcome. Only the replay needs whole requests.
type op struct {
	hash uint64 // of the value of a put
	// expects is the revision that the key must have, or -1. In an entry that is not single, only a comparison has one.
	expects  int64
	lease    int64 // of a put; -1 if it keeps the old one
	key      keyID
	size, at uint32 // of the value in the entry; at is set only in a usual one
	kind     opKind
}

type opKind uint8

const (
	opPut        opKind = iota
	opTouch             // a put that keeps the value
	opDelete            // of one key
	opDeleteMany        // of a range, or of the keys of a lease
	opCompare
	opCompact // up to expects
)

// A proposal is the newest request of a member. Its ID begins with the member and with the time at
// which that started, in milliseconds, and counts on from there (etcd's pkg/idutil).
type proposal struct{ index, started uint64 }

func (c *catalog) opsOf(e *entry) []op { return c.ops[e.firstOp : e.firstOp+e.ops] }

// single returns the op of an entry that writes one key, and compares at most the revision of that
// key. Those are all writes of kube-apiserver.
func (c *catalog) single(e *entry) (op, bool) {
	if !e.single {
		return op{}, false
	}
	return c.ops[e.firstOp], true
}

// compacts returns the revision up to which an entry compacts, or 0.
func (c *catalog) compacts(e *entry) int64 {
	if e.kind != walframe.Compaction || e.ops == 0 {
		return 0
	}
	return c.ops[e.firstOp].expects
}

func (e entry) mayWrite() bool { return e.writes }

// summarize gives an entry the ops of its request.
func (l *memberLog) summarize(e *entry, req *pb.InternalRaftRequest) {
	c := l.catalog
	if h := req.Header; h != nil {
		l.noteHeader(e, h.ID, []byte(h.Username), h.AuthRevision)
	}
	first := len(c.ops)
	for _, comparison := range req.GetTxn().GetCompare() {
		if rev, ok := expects(comparison); ok {
			c.ops, l.expected = append(c.ops, op{kind: opCompare, key: c.id(comparison.Key), expects: rev}), max(l.expected, rev)
		}
	}
	compared := len(c.ops) - first
	for w := range writes(req) {
		c.ops = append(c.ops, c.newOp(w))
	}
	if req.LeaseRevoke != nil {
		c.ops = append(c.ops, op{kind: opDeleteMany, expects: -1})
	}
	ops := c.ops[first:]
	e.writes = len(ops) > compared
	if t := req.Txn; len(ops) == compared+1 && compared <= 1 && (t == nil || len(t.Compare) == compared && !branches(t)) {
		if w := ops[compared]; (w.kind == opPut || w.kind == opDelete) && w.key == ops[0].key {
			w.expects = ops[0].expects
			c.ops, e.single = append(c.ops[:first], w), true
		}
	}
	switch {
	case req.Compaction != nil:
		c.ops = append(c.ops, op{kind: opCompact, expects: req.Compaction.Revision})
	case req.LeaseGrant != nil:
		l.ttls[req.LeaseGrant.ID] = req.LeaseGrant.TTL
	}
	e.firstOp, e.ops = uint32(first), uint32(len(c.ops)-first)
}

func (l *memberLog) noteHeader(e *entry, id uint64, user []byte, authRevision uint64) {
	member := uint16(id >> 48)
	l.proposals[member] = proposal{e.index, max(l.proposals[member].started, id<<16>>24)}
	if authRevision > 1 { // no user was ever added before that
		e.user = uint32(xxhash.Sum64(user)+authRevision<<1) | 1
	}
}

func (c *catalog) newOp(w write) op {
	switch p := w.put; {
	case p == nil && len(w.delete.RangeEnd) > 0:
		return op{kind: opDeleteMany, expects: -1}
	case p == nil:
		return op{kind: opDelete, key: c.id(w.delete.Key), expects: -1}
	case p.IgnoreValue:
		return op{kind: opTouch, key: c.id(p.Key), expects: -1}
	default:
		o := op{kind: opPut, key: c.id(p.Key), expects: -1, hash: xxhash.Sum64(p.Value), size: uint32(len(p.Value)), lease: p.Lease}
		if p.IgnoreLease {
			o.lease = -1
		}
		return o
	}
}
