package history

import (
	"bytes"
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

// A decoder reads the requests of entries, which are mostly one after the other in a file.
type decoder struct {
	catalog *catalog
	window  []byte
	file    uint16
	offset  int64  // of the window
	data    []byte // of the last entry
}

const windowBytes = 256 << 10

// decode returns the request of an entry. It reads the entry's data unless all of that is given.
func (d *decoder) decode(e *entry, data []byte) (*pb.InternalRaftRequest, error) {
	size := int(e.size)
	if len(data) < size {
		if e.file != d.file || e.offset < d.offset || e.offset+int64(size) > d.offset+int64(len(d.window)) {
			d.window = slices.Grow(d.window[:0], max(size, windowBytes))
			n, err := d.catalog.files[e.file].ReadAt(d.window[:max(size, windowBytes)], e.offset)
			if d.window, d.file, d.offset = d.window[:n], e.file, e.offset; n < size {
				return nil, fmt.Errorf("reading entry %d of the log: %w", e.index, err)
			}
		}
		data = d.window[e.offset-d.offset:][:size]
	}
	d.data = data
	r := &pb.InternalRaftRequest{}
	if err := (proto.UnmarshalOptions{RecursionLimit: 256}).Unmarshal(data, r); err != nil {
		return nil, fmt.Errorf("entry %d of the log is not a request of etcd: %w", e.index, err)
	}
	return r, nil
}

// find returns where a value is in the last entry, or -1.
func (d *decoder) find(value []byte) int { return bytes.Index(d.data, value) }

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

// branches reports whether a transaction can write in more than one way.
func branches(t *pb.TxnRequest) bool {
	return hasWrite(t.Failure) || slices.ContainsFunc(t.Success, func(op *pb.RequestOp) bool { return op.GetRequestTxn() != nil })
}

// expects returns the revision that a comparison requires its key to have, as in every write of
// kube-apiserver. 0 stands for a key that does not exist.
func expects(c *pb.Compare) (rev int64, ok bool) {
	return c.GetModRevision(), c.Target == pb.Compare_MOD && c.Result == pb.Compare_EQUAL && len(c.RangeEnd) == 0 && c.GetModRevision() >= 0 && c.GetModRevision() < maxRevision
}

func (e *entry) isAlarm() bool { return e.kind == walframe.Alarm }

// isRequest reports an entry with an ID that no other has.
func (e entry) isRequest() bool { return e.kind > 0 || e.kind == walframe.V2Request }
