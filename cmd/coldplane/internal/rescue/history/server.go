package history

import (
	"encoding/binary"
	"maps"
	"math"

	"go.etcd.io/etcd/client/pkg/v3/types"
	"go.etcd.io/etcd/server/v3/auth"
	"go.etcd.io/etcd/server/v3/etcdserver/api/membership"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3alarm"
	"go.etcd.io/etcd/server/v3/etcdserver/apply"
	"go.etcd.io/etcd/server/v3/lease"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"go.uber.org/zap"
)

// A server is the part of etcd that applies entries: its transactions, leases, alarms and authorization.
type server struct {
	apply.UberApplier
	kv      mvcc.KV
	backend memoryBackend
	lessor  lease.Lessor
	auth    auth.AuthStore
}

// load replaces some buckets, and starts the server again on them.
func (s *server) load(from buckets, which ...backend.Bucket) error {
	s.stop()
	for _, b := range which {
		s.backend.content[b.String()] = maps.Clone(from[b.String()])
	}
	lg := zap.NewNop()
	alarms, err := v3alarm.NewAlarmStore(lg, schema.NewAlarmBackend(lg, &s.backend))
	if err != nil {
		return err
	}
	tokens, err := auth.NewTokenProvider(lg, "", nil, 0)
	if err != nil {
		return err
	}
	cluster := membership.NewCluster(lg)
	s.auth = auth.NewAuthStore(lg, schema.NewAuthBackend(lg, &s.backend), tokens, 0)
	s.lessor = lease.NewLessor(lg, &s.backend, cluster, lease.LessorConfig{MinLeaseTTL: minLeaseTTL, CheckpointPersist: true})
	s.lessor.SetRangeDeleter(func() lease.TxnDelete { return s.kv.Write(nil) })
	s.UberApplier = apply.NewUberApplier(apply.ApplierOptions{Logger: lg, KV: s.kv, AlarmStore: alarms, AuthStore: s.auth, Lessor: s.lessor,
		Cluster: cluster, RaftStatus: noRaft{}, Backend: &s.backend, WarningApplyDuration: math.MaxInt64,
		QuotaBackendBytesCfg: -1}) // a write over the quota is applied, and raises the alarm with an entry of its own
	s.backend.changes = nil
	return nil
}

// mayRefuse reports whether an alarm or a missing permission can refuse a write.
func (s *server) mayRefuse() bool {
	return len(s.backend.content[schema.Alarm.String()]) > 0 || s.auth.IsAuthEnabled()
}

func (s *server) stop() {
	if s.lessor != nil {
		s.lessor.Stop()
		s.lessor = nil
	}
}

const (
	minLeaseTTL = 2    // seconds, with etcd's default election timeout
	eventTTL    = 3660 // of the leases of kube-apiserver's events; for a lease whose grant is lost
)

func leaseKey(id int64) []byte { return binary.BigEndian.AppendUint64(nil, uint64(id)) }

// noRaft fills the headers of responses, which nobody reads.
type noRaft struct{}

func (noRaft) MemberID() types.ID     { return 0 }
func (noRaft) Leader() types.ID       { return 0 }
func (noRaft) CommittedIndex() uint64 { return 0 }
func (noRaft) AppliedIndex() uint64   { return 0 }
func (noRaft) Term() uint64           { return 0 }
