package history

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/pkg/v3/traceutil"
	"go.etcd.io/etcd/server/v3/etcdserver/api/membership"
	"go.etcd.io/etcd/server/v3/etcdserver/txn"
	"go.etcd.io/etcd/server/v3/lease"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"go.uber.org/zap"
	"google.golang.org/protobuf/proto"

	"coldplane/bundle/decode/walframe"
	"coldplane/bundle/decode/walframe/walframetest"
)

// A simulation is one member: etcd's own store on a real file, without raft and network.
type simulation struct {
	t       testing.TB
	random  *rand.Rand
	path    string
	backend backend.Backend
	kv      mvcc.KV
	lessor  lease.Lessor

	log    *walframetest.Writer
	leases []int64
	truth  map[int64]map[string]*mvccpb.KeyValue // by revision
	copies [][]byte                              // of the database, oldest first
}

// newSimulation starts an empty member.
func newSimulation(t testing.TB, seed uint64) *simulation {
	s := &simulation{t: t, random: rand.New(rand.NewPCG(seed, 0)), path: filepath.Join(t.TempDir(), "db"), log: walframetest.New(1, 2, 1<<19),
		truth: map[int64]map[string]*mvccpb.KeyValue{1: {}}}
	lg := zap.NewNop()
	s.backend = backend.New(backend.BackendConfig{Path: s.path, BatchInterval: time.Hour, BatchLimit: 1 << 20, MmapSize: 1 << 20, UnsafeNoFsync: true, Logger: lg})
	s.lessor = lease.NewLessor(lg, s.backend, membership.NewCluster(lg), lease.LessorConfig{})
	s.kv = mvcc.NewStore(lg, s.backend, s.lessor, mvcc.StoreConfig{})
	s.lessor.SetRangeDeleter(func() lease.TxnDelete { return s.kv.Write(traceutil.TODO()) })
	t.Cleanup(func() { s.lessor.Stop(); s.kv.Close(); s.backend.Close() })
	s.log.Conf(1, walframe.AddNode, 1, &walframe.MemberInfo{ID: 1}, false)
	s.log.Mark(0, 0)
	return s
}

func simulate(t testing.TB, seed uint64, requests int) *simulation {
	s := newSimulation(t, seed)
	for i := range requests {
		s.apply(s.request(i))
		switch left := requests - i; {
		case left < 6: // the database is behind the log
		case i%97 == 96:
			s.compact(s.kv.Rev() - int64(s.random.IntN(40)))
			s.log.Cut()
		case s.random.IntN(5) == 0 || left == 6:
			s.commit(left < 40 || s.random.IntN(10) == 0)
		}
	}
	return s
}

func (s *simulation) compact(rev int64) {
	logRequest(s.log, &pb.InternalRaftRequest{Compaction: &pb.CompactionRequest{Revision: rev}})
	s.log.State(2, 1, s.log.Index()-1)
	done, err := s.kv.Compact(traceutil.TODO(), rev)
	s.must(err)
	<-done
}

func (s *simulation) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *simulation) commit(keep bool) {
	tx := s.backend.BatchTx()
	tx.LockOutsideApply()
	for _, b := range adminBuckets {
		tx.UnsafeCreateBucket(b)
	}
	tx.UnsafePut(schema.Members, []byte("1"), []byte(`{"id":1}`))
	schema.UnsafeUpdateConsistentIndex(tx, s.log.Index(), 2)
	tx.Unlock()
	if s.backend.ForceCommit(); keep {
		b, err := os.ReadFile(s.path)
		s.must(err)
		s.copies = append(s.copies, b[:s.backend.Size()])
	}
}

// request is mostly one of kube-apiserver's.
func (s *simulation) request(i int) *pb.InternalRaftRequest {
	r := s.random
	key := fmt.Appendf(nil, "/k/%02d", r.IntN(60))
	if i < 30 {
		key = fmt.Appendf(nil, "/cold/%02d", i)
	}
	value := fmt.Appendf(nil, "%d %s", i, bytes.Repeat([]byte{'a' + byte(r.IntN(26))}, []int{10, 300, 1500, 6000}[r.IntN(4)]))
	put := &pb.PutRequest{Key: key, Value: value}
	if len(s.leases) > 0 && i >= 30 && r.IntN(6) == 0 {
		put.Lease = s.leases[max(0, len(s.leases)-1-r.IntN(3))]
	}
	seen := s.kv.Rev()
	if r.IntN(12) == 0 { // from a stale cache
		seen = max(1, seen-int64(r.IntN(60)))
	}
	compare := []*pb.Compare{{Key: key, Target: pb.Compare_MOD, TargetUnion: &pb.Compare_ModRevision{ModRevision: s.truth[seen][string(key)].GetModRevision()}}}
	if mod := compare[0].GetModRevision(); mod > 2 && r.IntN(25) == 0 { // a revision that the key never had
		compare[0].TargetUnion = &pb.Compare_ModRevision{ModRevision: mod - 1}
	}
	putOp := []*pb.RequestOp{{Request: &pb.RequestOp_RequestPut{RequestPut: put}}}
	deleteOp := []*pb.RequestOp{{Request: &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: &pb.DeleteRangeRequest{Key: key}}}}
	switch n := r.IntN(100); {
	case n < 66 || i < 30:
		return &pb.InternalRaftRequest{Txn: &pb.TxnRequest{Compare: compare, Success: putOp}}
	case n < 82:
		return &pb.InternalRaftRequest{Txn: &pb.TxnRequest{Compare: compare, Success: deleteOp}}
	case n < 85:
		return &pb.InternalRaftRequest{Txn: &pb.TxnRequest{Compare: compare, Success: deleteOp, Failure: putOp}}
	case n < 90:
		return &pb.InternalRaftRequest{Put: put}
	case n < 93:
		return &pb.InternalRaftRequest{DeleteRange: &pb.DeleteRangeRequest{Key: key}}
	case n < 94:
		return &pb.InternalRaftRequest{DeleteRange: &pb.DeleteRangeRequest{Key: key, RangeEnd: fmt.Appendf(nil, "%s~", key[:4])}}
	case n < 97 || len(s.leases) == 0:
		s.leases = append(s.leases, int64(i))
		return &pb.InternalRaftRequest{LeaseGrant: &pb.LeaseGrantRequest{ID: int64(i), TTL: 60}}
	}
	return &pb.InternalRaftRequest{LeaseRevoke: &pb.LeaseRevokeRequest{ID: s.leases[max(0, len(s.leases)-1-r.IntN(4))]}}
}

// apply logs a request and runs it. One that etcd refuses stays in the log.
func (s *simulation) apply(r *pb.InternalRaftRequest) {
	logRequest(s.log, r)
	s.log.State(2, 1, s.log.Index()-1)
	switch ctx, lg := s.t.Context(), zap.NewNop(); {
	case r.Txn != nil:
		_, _, _ = txn.Txn(ctx, lg, r.Txn, false, s.kv, s.lessor, false)
	case r.Put != nil:
		_, _, _ = txn.Put(ctx, lg, s.lessor, s.kv, r.Put)
	case r.DeleteRange != nil:
		_, _, _ = txn.DeleteRange(ctx, lg, s.kv, r.DeleteRange)
	case r.LeaseGrant != nil:
		_, _ = s.lessor.Grant(lease.LeaseID(r.LeaseGrant.ID), r.LeaseGrant.TTL)
	default:
		_ = s.lessor.Revoke(lease.LeaseID(r.LeaseRevoke.ID))
	}
	all, err := s.kv.Range(s.t.Context(), []byte{0}, []byte{}, mvcc.RangeOptions{})
	s.must(err)
	state, before := map[string]*mvccpb.KeyValue{}, s.truth[all.Rev-1]
	for _, kv := range all.KVs {
		if old := before[string(kv.Key)]; old.GetModRevision() == kv.ModRevision {
			kv = old
		}
		state[string(kv.Key)] = kv
	}
	s.truth[all.Rev] = state
}

func (s *simulation) latest() int64 { return slices.Max(slices.Collect(maps.Keys(s.truth))) }

func (s *simulation) database() []byte { return bytes.Clone(s.copies[len(s.copies)-1]) }

// segments returns the log without so many of its oldest files.
func (s *simulation) segments(purged int) (out []walframe.Segment) {
	for _, f := range s.log.Files()[purged:] {
		out = append(out, walframe.Segment{Name: f.Name, Size: int64(len(f.Data)), R: bytes.NewReader(f.Data)})
	}
	return out
}

func quiet(string, int64, int64) {}

// judge returns what a history claims about a revision that is not so, and how many keys are certain.
func (s *simulation) judge(h *History, rev int64) (wrong []string, certain int) {
	truth := maps.Clone(s.truth[min(rev, h.Proven())])
	for k := range h.At(rev) {
		kv := truth[k.Key]
		if delete(truth, k.Key); k.State != Certain {
			continue
		}
		value, err := h.Value(k.Version)
		if certain++; err != nil || kv.GetModRevision() != k.Revision || kv.Lease != k.Lease || !bytes.Equal(value, kv.Value) {
			wrong = append(wrong, fmt.Sprintf("%s is certain at revision %d from %s, and was at %d", k.Key, k.Revision, k.Origin, kv.GetModRevision()))
		}
	}
	for key, kv := range truth {
		if !spans(h.Gaps(rev)).covers(kv.ModRevision, kv.ModRevision) {
			wrong = append(wrong, fmt.Sprintf("%s of revision %d is lost without notice", key, kv.ModRevision))
		}
	}
	return wrong, certain
}

// update is kube-apiserver's write of a key that it has seen at a revision.
func update(key, value string, seen int64) *pb.InternalRaftRequest {
	return &pb.InternalRaftRequest{Txn: &pb.TxnRequest{
		Compare: []*pb.Compare{{Key: []byte(key), Target: pb.Compare_MOD, TargetUnion: &pb.Compare_ModRevision{ModRevision: seen}}},
		Success: []*pb.RequestOp{{Request: &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: []byte(key), Value: []byte(value)}}}}}}
}

func logRequest(w *walframetest.Writer, r *pb.InternalRaftRequest) {
	r.Header = &pb.RequestHeader{ID: w.Index(), Username: r.Header.GetUsername(), AuthRevision: r.Header.GetAuthRevision()}
	data, _ := proto.Marshal(r) // fails only for invalid strings
	w.Entry(2, w.Index()+1, 0, data)
}
