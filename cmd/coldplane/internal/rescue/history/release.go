package history

import (
	"errors"
	"math"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/auth"
	"go.etcd.io/etcd/server/v3/etcdserver/apply"

	"coldplane/internal/text/msg"
)

// applyAnyRelease applies a request. If only some releases of etcd refuse it, its outcome is guessed
// like any other that is not known: patch releases have added checks, and the log names only the minor version.
func (p *replay) applyAnyRelease(req *pb.InternalRaftRequest) error {
	run := func() error {
		return p.Apply(&apply.InternalRaftRequestWrapper{InternalRaftRequest: req, SkipRangeExecution: true}, true).Err
	}
	err := run()
	if err == nil || !p.entry.writes || !p.dependsOnRelease(req, err) {
		return err
	}
	p.guess()
	p.stretch.byRelease = msg.Sprintf("some releases of etcd refuse entry %d of the log, and nothing shows whether this one did", p.entry.index)
	req.Header = &pb.RequestHeader{Username: "root", AuthRevision: math.MaxUint64}
	return run()
}

// dependsOnRelease reports a refusal other than for a key that the user may not write. Within a
// transaction, older releases do not check leases, previous values and nested transactions.
func (p *replay) dependsOnRelease(req *pb.InternalRaftRequest, err error) bool {
	if !errors.Is(err, auth.ErrPermissionDenied) || req.Txn == nil {
		return errors.Is(err, auth.ErrAuthOldRevision)
	}
	user := &auth.AuthInfo{Username: req.Header.GetUsername(), Revision: req.Header.GetAuthRevision()}
	return !slices.ContainsFunc(slices.Concat(req.Txn.Success, req.Txn.Failure), func(o *pb.RequestOp) bool {
		put, del := o.GetRequestPut(), o.GetRequestDeleteRange()
		return put != nil && p.auth.IsPutPermitted(user, put.Key) != nil || del != nil && p.auth.IsDeleteRangePermitted(user, del.Key, del.RangeEnd) != nil
	})
}
