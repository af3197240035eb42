package rescuecampaign

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	namespaceCount = 5
	nodeCount      = 4
	longTTL        = 3600
	unknownLease   = clientv3.LeaseID(0x7e57)
	// maxFailures is how many requests may fail, as they do while a leader is elected.
	maxFailures = 20
)

// A workload sends seeded requests, most of them as kube-apiserver does. What it believes
// of the keys only shapes the requests: the truth comes from a watch.
type workload struct {
	rng      *rand.Rand
	cluster  *cluster
	keys     []string         // those that it changes
	revs     map[string]int64 // their last known mod revisions
	leases   []clientv3.LeaseID
	acked    []write
	failures int
	undated  bool // it renews no Kubernetes Lease
}

// A write is a change that etcd has acknowledged.
type write struct {
	key      string
	revision int64
}

func pick[T any](rng *rand.Rand, from []T) T { return from[rng.IntN(len(from))] }

// fork returns a workload that competes with w for the same keys.
func (w *workload) fork() *workload {
	return &workload{rng: rand.New(rand.NewPCG(w.rng.Uint64(), 0)), cluster: w.cluster, keys: slices.Clone(w.keys), revs: maps.Clone(w.revs), leases: w.leases, undated: w.undated}
}

func (w *workload) anyType() string {
	return pick(w.rng, []string{configMaps, configMaps, secrets, roleBindings, pods, pods, widgets})
}

func (w *workload) newKey(prefix, stem string) string {
	return fmt.Sprintf("%steam-%d/%s-%06x", prefix, w.rng.IntN(namespaceCount), stem, w.rng.IntN(1<<24))
}

// oldKey prefers recent keys, so that others stay as they are for long.
func (w *workload) oldKey() string {
	if len(w.keys) == 0 {
		return w.newKey(configMaps, "app")
	}
	if w.rng.IntN(3) > 0 {
		return pick(w.rng, w.keys[max(0, len(w.keys)-30):])
	}
	return pick(w.rng, w.keys)
}

func (w *workload) put(key string, opts ...clientv3.OpOption) clientv3.Op {
	size := w.rng.IntN(1500)
	switch n := w.rng.IntN(100); {
	case n < 1:
		size = 20<<10 + w.rng.IntN(130<<10)
	case n < 10:
		size = 3<<10 + w.rng.IntN(12<<10)
	}
	return clientv3.OpPut(key, object(w.rng, key, size), opts...)
}

func modIs(key string, rev int64) clientv3.Cmp {
	return clientv3.Compare(clientv3.ModRevision(key), "=", rev)
}

// create is kube-apiserver's creation of an object.
func (w *workload) create(ctx context.Context, op clientv3.Op) error {
	key := string(op.KeyBytes())
	resp, err := w.cluster.client.Txn(ctx).If(modIs(key, 0)).Then(op).Commit()
	if err == nil && resp.Succeeded {
		w.wrote(key, resp.Header.Revision)
	}
	return err
}

// change is kube-apiserver's update or deletion of an object.
func (w *workload) change(ctx context.Context, op clientv3.Op) error {
	key := string(op.KeyBytes())
	rev := w.revs[key]
	if rev > 0 && w.rng.IntN(15) == 0 {
		rev-- // a conflict
	}
	resp, err := w.cluster.client.Txn(ctx).If(modIs(key, rev)).Then(op).Else(clientv3.OpGet(key)).Commit()
	switch {
	case err != nil:
		return err
	case !resp.Succeeded:
		if kvs := resp.Responses[0].GetResponseRange().Kvs; len(kvs) > 0 {
			w.revs[key] = kvs[0].ModRevision
		} else {
			w.forget(key)
		}
	case op.IsPut():
		w.wrote(key, resp.Header.Revision)
	default:
		if rev > 0 {
			w.wrote(key, resp.Header.Revision)
		}
		w.forget(key)
	}
	return nil
}

func (w *workload) wrote(key string, rev int64) {
	w.revs[key] = rev
	w.acked = append(w.acked, write{key, rev})
}

func (w *workload) forget(key string) {
	delete(w.revs, key)
	w.keys = slices.DeleteFunc(w.keys, func(k string) bool { return k == key })
}

// plain sends a request of a kind that other clients of etcd use.
func (w *workload) plain(ctx context.Context, op clientv3.Op) error {
	resp, err := w.cluster.client.Do(ctx, op)
	if err == nil && op.IsPut() {
		w.wrote(string(op.KeyBytes()), resp.Put().Header.Revision)
	}
	return err
}

// request sends one seeded request.
func (w *workload) request(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	key, fresh := w.oldKey(), w.newKey(w.anyType(), "app")
	switch n := w.rng.IntN(100); {
	case n < 22:
		w.keys = append(w.keys, fresh)
		return w.create(ctx, w.put(fresh))
	case n < 25:
		return w.create(ctx, w.put(key))
	case n < 55, n < 68 && w.undated:
		return w.change(ctx, w.put(key))
	case n < 68:
		return w.change(ctx, w.put(fmt.Sprintf("%skube-node-lease/node-%d", nodeLeases, w.rng.IntN(nodeCount))))
	case n < 79:
		return w.change(ctx, clientv3.OpDelete(key))
	case n < 87:
		return w.event(ctx, pick(w.rng, w.leases))
	case n < 90:
		return w.plain(ctx, w.put(key))
	case n < 92:
		return w.plain(ctx, clientv3.OpDelete(key))
	case n < 93:
		return w.plain(ctx, clientv3.OpDelete(fresh[:len(fresh)-5-w.rng.IntN(2)], clientv3.WithPrefix()))
	case n < 97:
		other := w.newKey(w.anyType(), "app")
		w.keys = append(w.keys, fresh, other)
		guard := pick(w.rng, []clientv3.Cmp{modIs(key, w.revs[key]), modIs(key, 1), clientv3.Compare(clientv3.Version(key), ">", 2)})
		return w.plain(ctx, clientv3.OpTxn([]clientv3.Cmp{guard},
			[]clientv3.Op{w.put(fresh), clientv3.OpDelete(key), w.put(other)},
			[]clientv3.Op{w.put(other), w.put(key)}))
	case n < 98:
		return w.plain(ctx, w.put(key, clientv3.WithLease(unknownLease)))
	case n < 99:
		return w.event(ctx, unknownLease)
	default:
		return w.plain(ctx, w.put(key, clientv3.WithLease(pick(w.rng, w.leases))))
	}
}

func (w *workload) event(ctx context.Context, lease clientv3.LeaseID) error {
	return w.create(ctx, w.put(w.newKey(events, "event"), clientv3.WithLease(lease)))
}

// run sends n requests.
func (w *workload) run(ctx context.Context, n int) error {
	for range n {
		err := w.request(ctx)
		if err == nil || errors.Is(err, rpctypes.ErrLeaseNotFound) || errors.Is(err, rpctypes.ErrNoSpace) {
			continue
		}
		if w.failures++; w.failures > maxFailures || ctx.Err() != nil {
			return err
		}
	}
	return nil
}

// populate writes the keys that never change again.
func (w *workload) populate(ctx context.Context) error {
	keys := []string{namespaces + "kube-node-lease"}
	for i := range namespaceCount {
		keys = append(keys, fmt.Sprintf("%steam-%d", namespaces, i))
	}
	for range 100 {
		keys = append(keys, w.newKey(w.anyType(), "static"))
	}
	for _, key := range keys {
		if err := w.create(ctx, w.put(key)); err != nil {
			return err
		}
	}
	return nil
}

// rotateLeases grants a lease, and revokes the oldest of more than three with its keys.
func (w *workload) rotateLeases(ctx context.Context) error {
	lease, err := w.cluster.client.Grant(ctx, longTTL+w.rng.Int64N(longTTL))
	if err != nil {
		return err
	}
	if w.leases = append(w.leases, lease.ID); len(w.leases) > 3 {
		_, err = w.cluster.client.Revoke(ctx, w.leases[0])
		w.leases = w.leases[1:]
	}
	return err
}

// bloat updates one of a few large objects.
func (w *workload) bloat(ctx context.Context) error {
	key := fmt.Sprintf("%steam-0/large-%d", configMaps, w.rng.IntN(2))
	return w.change(ctx, clientv3.OpPut(key, object(w.rng, key, 200<<10+w.rng.IntN(100<<10))))
}
