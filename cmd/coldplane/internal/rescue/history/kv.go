package history

import (
	"cmp"
	"context"

	"github.com/cespare/xxhash/v2"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/pkg/v3/traceutil"
	"go.etcd.io/etcd/server/v3/lease"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
)

// A store is the keys of a replay as etcd's applier sees them. mvcc's own store needs a
// database with all keys, and cannot be told which revision to go on from.
type store struct {
	mvcc.KV // nil: the applier calls nothing else
	replay  *replay
}

func (s store) Rev() int64 { return s.replay.rev }

func (s store) Read(mvcc.ReadTxMode, *traceutil.Trace) mvcc.TxnRead {
	return &transaction{replay: s.replay}
}
func (s store) Write(*traceutil.Trace) mvcc.TxnWrite { return &transaction{replay: s.replay} }

func (s store) Range(ctx context.Context, key, end []byte, o mvcc.RangeOptions) (*mvcc.RangeResult, error) {
	return s.Write(nil).Range(ctx, key, end, o)
}

// Compact keeps the records. It only makes reads of older revisions fail.
func (s store) Compact(_ *traceutil.Trace, rev int64) (<-chan struct{}, error) {
	if rev <= s.replay.rev {
		s.replay.compacted = max(s.replay.compacted, rev)
	}
	return nil, nil
}

// A transaction adds its changes to the stretch.
type transaction struct {
	*replay
	changes []*mvccpb.KeyValue // only their number matters
}

func (t *transaction) Rev() int64                  { return t.rev }
func (t *transaction) FirstRev() int64             { return t.compacted }
func (t *transaction) Changes() []*mvccpb.KeyValue { return t.changes }

func (t *transaction) End() {
	if len(t.changes) > 0 {
		t.rev++
	}
}

// keys is inRange for mvcc, where an empty end that is not nil means all keys from one on.
func (t *transaction) keys(key, end []byte) []keyID {
	if end != nil && len(end) == 0 {
		end = []byte{0}
	}
	return t.inRange(key, end)
}

func (t *transaction) Range(_ context.Context, key, end []byte, _ mvcc.RangeOptions) (*mvcc.RangeResult, error) {
	result := &mvcc.RangeResult{Rev: t.rev}
	for _, id := range t.keys(key, end) {
		r, _ := t.current(id)
		if r == nil {
			continue
		}
		kv := &mvccpb.KeyValue{Key: []byte(t.names[id]), CreateRevision: r.created, ModRevision: r.main, Version: r.version, Lease: r.lease}
		if t.withValues && !r.is(lost) {
			var err error
			kv.Value, err = t.value(r, nil)
			t.err = cmp.Or(t.err, err)
		}
		result.KVs = append(result.KVs, kv)
	}
	result.Count = len(result.KVs)
	return result, nil
}

func (t *transaction) Put(key, value []byte, id lease.LeaseID) int64 {
	r := record{key: t.id(key), lease: int64(id), size: uint32(len(value)), hash: xxhash.Sum64(value), flags: logged}
	// The value is in the entry, unless the request keeps the old one.
	if at := t.decoder.find(value); at >= 0 {
		r.file, r.offset = t.entry.file, t.entry.offset+int64(at)
	} else if old, _ := t.current(r.key); old != nil {
		r.file, r.offset, r.flags = old.file, old.offset, old.flags&^(pinned|inferred)
	}
	t.put(r)
	return t.rev + 1
}

func (t *transaction) put(r record) {
	if r.created, r.version = t.rev+1, 1; r.is(logged) {
		r.flags |= confirmed
	}
	old, known := t.current(r.key)
	if old != nil {
		r.created, r.version = min(old.created, r.created), old.version+1
	}
	if !known || old != nil && old.is(inferred) {
		r.flags |= inferred
	}
	t.change(r)
}

func (t *transaction) delete(key keyID) {
	t.change(record{key: key, hash: xxhash.Sum64(nil), flags: tombstone | logged | confirmed})
}

func (t *transaction) DeleteRange(key, end []byte) (deleted, rev int64) {
	for _, id := range t.keys(key, end) {
		if r, known := t.current(id); r != nil || !known && end == nil {
			t.delete(id)
			deleted++
		}
	}
	return deleted, t.rev + int64(min(len(t.changes), 1))
}

func (t *transaction) change(r record) {
	s := &t.stretch
	r.main, r.sub = t.rev+1, uint32(len(t.changes))
	s.pending[r.key] = len(s.records)
	s.records = append(s.records, pending{r, t.entry, !s.entryGuessed && !s.spoiled && t.authKnown && t.alarmsKnown})
	t.changes = append(t.changes, nil)
}
