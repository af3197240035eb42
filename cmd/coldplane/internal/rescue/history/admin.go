package history

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"maps"
	"slices"
	"sync"

	"go.etcd.io/etcd/server/v3/lease/leasepb"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"google.golang.org/protobuf/proto"
)

// buckets are the contents of etcd's small buckets, by name and key.
type buckets map[string]map[string][]byte

var (
	authBuckets  = []backend.Bucket{schema.Auth, schema.AuthUsers, schema.AuthRoles}
	adminBuckets = append([]backend.Bucket{schema.Lease, schema.Alarm, schema.Cluster, schema.Members, schema.MembersRemoved}, authBuckets...)
)

// A journal is the changes of the small buckets, which have no revisions of their own.
type journal []change

type change struct {
	rev         int64 // that was current after it
	op          operation
	bucket, key string
	value       []byte
}

type operation uint8

const (
	put      operation = iota
	remove             // a key
	reset              // the bucket: its whole content follows
	doubt              // changes of the bucket may be missing from here on
	disabled           // authentication is off, which says nothing of the users and roles
)

func (j *journal) reset(rev int64, from buckets, which ...backend.Bucket) {
	for _, b := range which {
		*j = append(*j, change{rev: rev, op: reset, bucket: b.String()})
		for key, value := range from[b.String()] {
			*j = append(*j, change{rev, put, b.String(), key, value})
		}
	}
}

// prepend adds the changes of an older journal, which ends at a revision, up to where this one knows a bucket.
func (j *journal) prepend(older journal, end int64) {
	known := map[string]int64{}
	for _, c := range *j {
		if from, ok := known[c.bucket]; c.op == reset && (!ok || c.rev < from) {
			known[c.bucket] = c.rev
		}
	}
	older = append(slices.Clone(older), change{rev: end + 1, op: doubt, bucket: schema.Auth.String()})
	*j = append(slices.DeleteFunc(older, func(c change) bool { from, ok := known[c.bucket]; return ok && c.rev >= from }), *j...)
}

// A passage is what the replay of one run has covered.
type passage struct {
	checkpoints []checkpoint
	changes     journal
	revision    int64  // at its end
	index       uint64 // of its last entry
}

// knows reports whether a replay has a bucket as it was at the time of a tree.
func (p passage) knows(t *tree, rev int64, bucket backend.Bucket) bool {
	if slices.ContainsFunc(p.checkpoints, func(c checkpoint) bool { return c.tree == t }) {
		return true
	}
	return t.applied <= p.index && (rev <= p.revision || !t.sound()) &&
		slices.ContainsFunc(p.changes, func(c change) bool { return c.op == reset && c.bucket == bucket.String() && c.rev <= rev })
}

// journalTrees adds the small buckets of the trees where no replay knows them. A tree's revision is weak
// evidence for their time: an old root page keeps its buckets, and leads to pages that bbolt has used again.
func (h *History) journalTrees(replays []passage) {
	var others journal
	newer := map[*database]int64{} // the lowest revision of the newer trees of a file
	for _, t := range h.trees {
		if !t.adminWhole {
			continue
		}
		rev := min(t.revision(), cmp.Or(newer[t.db], maxRevision))
		newer[t.db] = rev
		var own journal
		for _, b := range append(authBuckets, schema.Lease) {
			if !slices.ContainsFunc(replays, func(p passage) bool { return p.knows(t, rev, b) }) {
				own.reset(rev, t.admin, b)
			}
		}
		others = append(own, others...)
	}
	h.journal = append(others, h.journal...)
}

// compareUsers checks users and roles against those of the trees with the same revision of authorization,
// because pages have no checksums. It takes those of a verified snapshot, and reports false if other copies differ.
func (h *History) compareUsers(admin buckets) (agreed bool) {
	revision := func(b buckets) string { return string(b[schema.Auth.String()][string(schema.AuthRevisionKeyName)]) }
	differs := func(t *tree) bool {
		return slices.ContainsFunc(authBuckets, func(b backend.Bucket) bool {
			return !maps.EqualFunc(t.admin[b.String()], admin[b.String()], bytes.Equal)
		})
	}
	copies := slices.DeleteFunc(slices.Clone(h.trees), func(t *tree) bool {
		return !t.adminWhole || revision(admin) == "" || revision(t.admin) != revision(admin) ||
			!bytes.Equal(t.admin[schema.Auth.String()][string(schema.AuthEnabledKeyName)], admin[schema.Auth.String()][string(schema.AuthEnabledKeyName)])
	})
	// What no tree has like this comes from the log.
	if !slices.ContainsFunc(copies, differs) || !slices.ContainsFunc(copies, func(t *tree) bool { return !differs(t) }) {
		return true
	}
	i := slices.IndexFunc(copies, func(t *tree) bool { return t.db.sealed })
	for _, b := range authBuckets {
		if i >= 0 {
			admin[b.String()] = maps.Clone(copies[i].admin[b.String()])
		}
	}
	return i >= 0
}

func (t *tree) leaseTTLs(ttls map[int64]int64) {
	for _, v := range t.admin[schema.Lease.String()] {
		if l := (&leasepb.Lease{}); proto.Unmarshal(v, l) == nil {
			ttls[l.ID] = l.TTL
		}
	}
}

// at returns a bucket as it was at a revision, and whether that is sure. If the journal does not begin
// that early, the first known content stands for it.
func (j journal) at(rev int64, bucket backend.Bucket) (content map[string][]byte, sure bool) {
	changes := slices.DeleteFunc(slices.Clone(j), func(c change) bool { return c.bucket != bucket.String() })
	slices.SortStableFunc(changes, func(a, b change) int { return cmp.Compare(a.rev, b.rev) })
	until := rev
	if i := slices.IndexFunc(changes, func(c change) bool { return c.op == reset }); i >= 0 && bucket.ID() != schema.Lease.ID() {
		until = max(rev, changes[i].rev)
	}
	content = map[string][]byte{}
	for _, c := range changes {
		switch {
		case c.rev > until:
		case c.op == put:
			content[c.key] = c.value
		case c.op == remove:
			delete(content, c.key)
		case c.op == reset:
			clear(content)
			sure = until == rev
		case c.op == disabled:
			delete(content, string(schema.AuthEnabledKeyName))
			sure = !slices.ContainsFunc(j, func(c change) bool {
				return c.op == put && (c.bucket == schema.AuthUsers.String() || c.bucket == schema.AuthRoles.String())
			})
		default:
			sure = false
		}
	}
	// Every change of a user or role raises the revision of authorization, so at 1 there never was one.
	if i := slices.IndexFunc(changes, func(c change) bool { return c.op == reset && c.rev >= rev }); !sure && i >= 0 && bucket.ID() == schema.Auth.ID() {
		sure = !slices.ContainsFunc(changes, func(c change) bool {
			return c.rev <= changes[i].rev && c.key == string(schema.AuthRevisionKeyName) && binary.BigEndian.Uint64(c.value) > 1
		})
	}
	return content, sure
}

// A memoryBackend keeps the small buckets for etcd's lessor, alarm store and auth store. It is its own
// transaction, and only one goroutine writes.
type memoryBackend struct {
	backend.Backend // nil: they call nothing else
	sync.Mutex
	content buckets
	changes []change // since they were last taken
}

func (m *memoryBackend) BatchTx() backend.BatchTx { return m }
func (m *memoryBackend) ReadTx() backend.ReadTx   { return m }
func (m *memoryBackend) LockInsideApply()         { m.Lock() }
func (m *memoryBackend) LockOutsideApply()        { m.Lock() }
func (*memoryBackend) RLock()                     {}
func (*memoryBackend) RUnlock()                   {}
func (*memoryBackend) Commit()                    {}
func (*memoryBackend) CommitAndStop()             {}
func (*memoryBackend) ForceCommit()               {}

func (*memoryBackend) UnsafeCreateBucket(backend.Bucket)     {}
func (m *memoryBackend) UnsafeDeleteBucket(b backend.Bucket) { delete(m.content, b.String()) }

func (m *memoryBackend) UnsafePut(b backend.Bucket, key, value []byte) {
	if m.content[b.String()] == nil {
		m.content[b.String()] = map[string][]byte{}
	}
	value = bytes.Clone(value)
	m.content[b.String()][string(key)] = value
	m.changes = append(m.changes, change{op: put, bucket: b.String(), key: string(key), value: value})
}

func (m *memoryBackend) UnsafeSeqPut(b backend.Bucket, key, value []byte) { m.UnsafePut(b, key, value) }

func (m *memoryBackend) UnsafeDelete(b backend.Bucket, key []byte) {
	delete(m.content[b.String()], string(key))
	m.changes = append(m.changes, change{op: remove, bucket: b.String(), key: string(key)})
}

func (m *memoryBackend) UnsafeRange(b backend.Bucket, key, end []byte, _ int64) (keys, values [][]byte) {
	content := m.content[b.String()]
	if len(end) == 0 {
		if v, ok := content[string(key)]; ok {
			return [][]byte{key}, [][]byte{v}
		}
		return nil, nil
	}
	for _, k := range slices.Sorted(maps.Keys(content)) {
		if k >= string(key) && k < string(end) {
			keys, values = append(keys, []byte(k)), append(values, content[k])
		}
	}
	return keys, values
}

func (m *memoryBackend) UnsafeForEach(b backend.Bucket, visit func(key, value []byte) error) error {
	content := m.content[b.String()]
	for _, k := range slices.Sorted(maps.Keys(content)) {
		if err := visit([]byte(k), content[k]); err != nil {
			return err
		}
	}
	return nil
}
