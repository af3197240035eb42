package history

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"hash"
	"hash/crc32"
	"maps"
	"os"
	"slices"
	"strings"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/server/v3/lease/leasepb"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"coldplane/analyze/etcdstore"
	"coldplane/bundle/decode/kubevalue"
	"coldplane/internal/evidence/etcdrecord"
)

// Auth says what has become of etcd's own users and roles.
type Auth string

// The states of users and roles.
const (
	AuthNone Auth = "none" // no source shows any, and authentication was off
	AuthKept Auth = "kept" // as they were
	AuthLost Auth = "lost" // they are from another revision, or nothing shows whether there were any
)

// A Snapshot is the content of a database that is compacted at a revision.
type Snapshot struct {
	Revision int64
	Auth     Auth
	Leases   int

	h       *History
	records []*record
	admin   buckets
	dated   bool // the Leases that date revisions are decrypted
}

// Snapshot returns the state of a revision with some of its keys, its leases, users and roles, and no alarm.
func (h *History) Snapshot(rev int64, keys func(yield func(Version) bool)) *Snapshot {
	s := &Snapshot{Revision: rev, h: h, admin: h.identity()}
	leases, _ := h.journal.at(rev, schema.Lease)
	for v := range keys {
		s.records = append(s.records, v.record)
		if id := string(leaseKey(v.Lease)); v.Lease != 0 && leases[id] == nil { // without its lease, a key would never expire
			leases[id], _ = proto.Marshal(&leasepb.Lease{ID: v.Lease, TTL: cmp.Or(h.ttls[v.Lease], eventTTL)})
		}
	}
	// As etcd's own compaction does, keep a deletion at the revision itself: its tools take the last record's for the snapshot's.
	for i := range h.records {
		if r := &h.records[i]; r.main == rev && r.is(tombstone) && !r.is(doubtful) && !slices.ContainsFunc(s.records, func(o *record) bool { return o.key == r.key }) {
			s.records = append(s.records, r)
			break
		}
	}
	slices.SortFunc(s.records, byRevision)
	s.admin[schema.Lease.String()], s.Leases = leases, len(leases)
	_, sure := h.journal.at(rev, schema.Auth)
	for _, b := range authBuckets {
		s.admin[b.String()], _ = h.journal.at(rev, b)
	}
	switch sure = h.compareUsers(s.admin) && sure; {
	case !sure:
		s.Auth = AuthLost
	case len(s.admin[schema.AuthUsers.String()])+len(s.admin[schema.AuthRoles.String()]) > 0:
		s.Auth = AuthKept
	default:
		s.Auth = AuthNone
	}
	compacted := appendRevision(nil, rev, 0)
	s.admin[schema.Meta.String()][string(schema.FinishedCompactKeyName)] = compacted
	s.admin[schema.Meta.String()][string(schema.ScheduledCompactKeyName)] = compacted
	return s
}

// identity returns the buckets that tell the storage version and the members, of the newest tree.
// A restore replaces the members and the index.
func (h *History) identity() buckets {
	if newest := newestTree(slices.Concat(h.trees, h.hintTrees)); newest != nil {
		out := buckets{}
		for _, b := range []backend.Bucket{schema.Meta, schema.Cluster, schema.Members, schema.MembersRemoved} {
			if newest.adminWhole || b.ID() == schema.Meta.ID() {
				out[b.String()] = maps.Clone(newest.admin[b.String()])
			}
		}
		return out
	}
	// Without these etcd 3.6 cannot tell the version. It takes them for 3.5's, and 3.4 ignores them.
	one := binary.BigEndian.AppendUint64(nil, 1)
	meta := map[string][]byte{string(schema.MetaConsistentIndexKeyName): one, string(schema.MetaTermKeyName): one, string(schema.MetaConfStateName): []byte(`{"auto_leave":false}`)}
	if strings.HasPrefix(h.Release, "3.") && h.Release >= "3.6.0" {
		meta[string(schema.MetaStorageVersionName)] = []byte(h.Release)
	}
	return buckets{schema.Meta.String(): meta}
}

// byRevision is the order in which a Snapshot must hold its records.
func byRevision(a, b *record) int {
	return cmp.Or(cmp.Compare(a.main, b.main), cmp.Compare(a.sub, b.sub), cmp.Compare(a.key, b.key))
}

const (
	outputPage  = 4096
	fillPercent = 0.9 // as etcd appends
)

// Bytes is about how large the snapshot is.
func (s *Snapshot) Bytes() int64 {
	_, file := s.sizes()
	return file
}

// sizes estimates the bytes of the records, and of the file. bbolt gives each leaf at least two records, and whole pages.
func (s *Snapshot) sizes() (records, file int64) {
	const overhead, otherPages = 56, 8
	var leaf, inLeaf, pages int64
	for _, r := range s.records {
		size := int64(r.size) + int64(len(s.h.names[r.key])) + overhead
		if inLeaf >= 2 && float64(leaf+size) > fillPercent*outputPage {
			pages, leaf, inLeaf = pages+leaf/outputPage+1, 0, 0
		}
		records, leaf, inLeaf = records+size, leaf+size, inLeaf+1
	}
	return records, (pages + pages/100 + leaf/outputPage + otherPages) * outputPage
}

// Write writes the database to an empty file. It returns its size, and the hash that etcd will compute of its keys.
func (s *Snapshot) Write(ctx context.Context, path string, progress Progress) (size int64, hash uint32, err error) {
	return s.write(ctx, path, nil, progress)
}

// batchBytes is how much is written in one transaction, which bbolt holds in memory.
const batchBytes = 8 << 20

func (s *Snapshot) write(ctx context.Context, path string, open func(string, int, os.FileMode) (*os.File, error), progress Progress) (size int64, _ uint32, err error) {
	total, file := s.sizes()
	// The caller syncs the file once. A map that is large from the start is never made again.
	db, err := bolt.Open(path, 0o600, &bolt.Options{NoSync: true, NoGrowSync: true, NoFreelistSync: true, FreelistType: bolt.FreelistMapType,
		PageSize: outputPage, InitialMmapSize: int(file + file/16), OpenFile: open})
	if err != nil {
		return 0, 0, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	w := recordWriter{table: &s.h.table, dated: s.dated, sum: crc32.New(crc32.MakeTable(crc32.Castagnoli))}
	w.sum.Write(schema.Key.Name())
	for rest, done := s.records, int64(0); len(rest) > 0; done += int64(len(w.batch)) {
		progress("writing", done, total)
		if err := cmp.Or(ctx.Err(), db.Update(func(tx *bolt.Tx) (err error) { rest, err = w.fill(tx, rest); return err })); err != nil {
			return 0, 0, err
		}
	}
	if err := db.Update(s.writeAdmin); err != nil {
		return 0, 0, err
	}
	err = db.View(func(tx *bolt.Tx) error { size = tx.Size(); return nil })
	return size, w.sum.Sum32(), err
}

func (s *Snapshot) writeAdmin(tx *bolt.Tx) error {
	for _, name := range schema.AllBuckets {
		b, err := tx.CreateBucketIfNotExists(name.Name())
		if err != nil {
			return err
		}
		content := s.admin[name.String()]
		for _, key := range slices.Sorted(maps.Keys(content)) {
			if err := b.Put([]byte(key), content[key]); err != nil {
				return err
			}
		}
	}
	return nil
}

// A recordWriter appends records to the key bucket.
type recordWriter struct {
	*table
	dated        bool
	last         position
	batch, value []byte
	sum          hash.Hash32
}

// fill writes the first records in a transaction, and returns the others.
func (w *recordWriter) fill(tx *bolt.Tx, records []*record) ([]*record, error) {
	b, err := tx.CreateBucketIfNotExists(schema.Key.Name())
	if err != nil {
		return nil, err
	}
	b.FillPercent = fillPercent
	w.batch = slices.Grow(w.batch[:0], batchBytes+2<<20)
	for ; len(records) > 0 && len(w.batch) < batchBytes; records = records[1:] {
		r := records[0]
		at := position{r.main, r.sub}
		if at.main == w.last.main { // the log may number a part of a revision otherwise than etcd did
			at.sub = max(at.sub, w.last.sub+1)
		}
		key := appendRevision(nil, at.main, at.sub)
		if w.last = at; r.is(tombstone) {
			key = append(key, 't')
		}
		value, err := w.encode(r)
		if err != nil {
			return nil, err
		}
		if !r.is(tombstone) { // etcd leaves out those at the compaction
			w.sum.Write(key)
			w.sum.Write(value)
		}
		if err := b.Put(key, value); err != nil {
			return nil, err
		}
	}
	return records, nil
}

// encode appends a record to the batch as an mvccpb.KeyValue.
func (w *recordWriter) encode(r *record) (_ []byte, err error) {
	from := len(w.batch)
	number := func(tag byte, n int64) {
		if n != 0 {
			w.batch = protowire.AppendVarint(append(w.batch, tag), uint64(n))
		}
	}
	w.batch = protowire.AppendString(append(w.batch, etcdrecord.TagKey), w.names[r.key])
	if !r.is(tombstone) {
		if w.value, err = w.table.value(r, w.value); err != nil {
			return nil, err
		}
		if w.dated && kubevalue.FormOf(w.value) == kubevalue.Encrypted && strings.Contains(w.names[r.key], systemLeases) {
			if plain := w.plain(r); plain != nil {
				w.value = plain
			}
		}
		number(etcdrecord.TagCreated, r.created)
		number(etcdrecord.TagMod, r.main)
		number(etcdrecord.TagVersion, r.version)
		number(etcdrecord.TagValue, int64(len(w.value)))
		w.batch = append(w.batch, w.value...)
		number(etcdrecord.TagLease, r.lease)
	}
	return w.batch[from:], nil
}

// Store writes all versions of some keys to an empty scratch file, and reads that as a database that
// was never compacted. The file must stay open while the store is used.
func (h *History) Store(ctx context.Context, f *os.File, keep func(key string) bool) (*etcdstore.Store, error) {
	s := &Snapshot{h: h, dated: true}
	for key := range h.Keys() {
		if !keep(key) {
			continue
		}
		for _, v := range h.Versions(key) {
			if v.record == nil {
				v.record = &record{main: min(v.Revision, h.Latest()), key: h.ids[key], sub: 1 << 30, flags: tombstone}
			}
			if !v.Lost && !v.Unproven {
				s.records = append(s.records, v.record)
			}
		}
	}
	slices.SortFunc(s.records, byRevision)
	size, _, err := s.write(ctx, f.Name(), func(string, int, os.FileMode) (*os.File, error) { return duplicate(f) }, func(string, int64, int64) {})
	if err != nil {
		return nil, err
	}
	store, err := etcdstore.Read(ctx, f, size, etcdstore.Options{})
	if err != nil {
		return nil, err
	}
	store.Missing, store.MissingTotal, store.Strange, store.MaxRev = nil, 0, 0, h.Latest()
	return store, nil
}
