package history

import (
	"fmt"
	"iter"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/proto"

	"coldplane/bundle/decode/walframe"
)

// The field numbers of the requests that change users and roles.
const firstUserRequest, lastRoleRequest = 1100, 1299

// readsAuth are those among them that change nothing.
var readsAuth = []walframe.Kind{1102, 1106, 1107, 1202}

func (e *entry) changesAuth() bool {
	return e.kind == walframe.AuthEnable || e.kind == walframe.AuthDisable ||
		e.kind >= firstUserRequest && e.kind <= lastRoleRequest && !slices.Contains(readsAuth, e.kind)
}

func (e *entry) changesState() bool {
	return e.kind >= walframe.Put && e.kind <= walframe.LeaseCheckpoint || e.kind == walframe.Oversize || e.changesAuth()
}

// request reads an entry into buf and decodes it. It returns nil for one that changes no key, lease, alarm or user.
func (t *table) request(e *entry, buf *[]byte) (*pb.InternalRaftRequest, error) {
	if !e.changesState() {
		return nil, nil
	}
	*buf = slices.Grow((*buf)[:0], int(e.size))[:e.size]
	if n, err := t.files[e.file].ReadAt(*buf, e.offset); n < len(*buf) {
		return nil, fmt.Errorf("reading entry %d of the log: %w", e.index, err)
	}
	r := &pb.InternalRaftRequest{}
	if err := (proto.UnmarshalOptions{RecursionLimit: 256}).Unmarshal(*buf, r); err != nil {
		return nil, fmt.Errorf("entry %d of the log is not a request of etcd: %w", e.index, err)
	}
	return r, nil
}

// A write is a put or a deletion that a request may make.
type write struct {
	put    *pb.PutRequest
	delete *pb.DeleteRangeRequest
}

// writes yields the writes of all branches of a request.
func writes(r *pb.InternalRaftRequest) iter.Seq[write] {
	return func(yield func(write) bool) {
		if r.Put != nil || r.DeleteRange != nil {
			yield(write{r.Put, r.DeleteRange})
		} else if r.Txn != nil {
			_ = eachWrite(r.Txn.Success, yield) && eachWrite(r.Txn.Failure, yield)
		}
	}
}

func eachWrite(ops []*pb.RequestOp, yield func(write) bool) bool {
	for _, op := range ops {
		w := write{op.GetRequestPut(), op.GetRequestDeleteRange()}
		if t := op.GetRequestTxn(); t != nil && (!eachWrite(t.Success, yield) || !eachWrite(t.Failure, yield)) || w != (write{}) && !yield(w) {
			return false
		}
	}
	return true
}

func hasWrite(ops []*pb.RequestOp) bool { return !eachWrite(ops, func(write) bool { return false }) }

// expects returns the revision that a comparison requires its key to have, as in every write of
// kube-apiserver. 0 stands for a key that does not exist.
func expects(c *pb.Compare) (rev int64, ok bool) {
	return c.GetModRevision(), c.Target == pb.Compare_MOD && c.Result == pb.Compare_EQUAL && len(c.RangeEnd) == 0 && c.GetModRevision() >= 0 && c.GetModRevision() < maxRevision
}

func (e *entry) isAlarm() bool { return e.kind == walframe.Alarm }
