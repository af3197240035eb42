//go:build linux

package collect

import (
	"context"
	"errors"
	"path"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"

	"coldplane/internal/evidence/helm"
)

// keysPerPage is small because etcd loads the values of a page even when only keys are asked for.
const keysPerPage = 64

// liveReleases reads the Helm releases from the first endpoint of etcd that answers.
func (r *run) liveReleases(ctx context.Context, s *sink) (inv helm.Inventory, ok bool) {
	ctx, cancel := context.WithTimeout(ctx, r.o.Deadline/2)
	defer cancel()
	prefix := "/registry"
	if v := r.paths.flags["etcd-prefix"]; len(v) > 0 {
		prefix = v[0]
	}
	for _, ep := range r.etcdEndpoints() {
		c, err := r.etcdClient(ctx, ep)
		if err == nil {
			inv, err = releasesFrom(ctx, c, prefix)
			c.Close()
		}
		if err == nil {
			return inv, true
		}
		s.note("Helm releases through etcd: %s: %s", ep, reason(err))
	}
	return inv, false
}

// releasesFrom reads at one revision, and also without a quorum.
func releasesFrom(ctx context.Context, kv clientv3.KV, prefix string) (helm.Inventory, error) {
	var revision int64
	get := func(key string, opts ...clientv3.OpOption) (*clientv3.GetResponse, error) {
		res, err := call(ctx, func(x context.Context) (*clientv3.GetResponse, error) {
			return kv.Get(x, key, append(opts, clientv3.WithSerializable(), clientv3.WithRev(revision))...)
		})
		if err == nil && revision == 0 {
			revision = res.Header.GetRevision()
		}
		return res, err
	}
	var index helm.Index
	empty := true
	for _, typ := range helm.Types {
		dir := path.Join("/", prefix, typ) + "/"
		for from, more := dir, true; more; {
			res, err := get(from, clientv3.WithRange(clientv3.GetPrefixRangeEnd(dir)), clientv3.WithKeysOnly(), clientv3.WithLimit(keysPerPage))
			if err != nil {
				return helm.Inventory{}, err
			}
			for _, record := range res.Kvs {
				index.Add(helm.Record{Key: string(record.Key), Rev: record.ModRevision})
				from, empty = nextReleaseKey(string(record.Key)), false
			}
			more = res.More && len(res.Kvs) > 0
		}
	}
	if empty { // every cluster has ConfigMaps
		return helm.Inventory{}, errors.New("no Secrets or ConfigMaps under " + prefix)
	}
	var failed error
	inv := index.Read(ctx, func(r helm.Record) ([]byte, error) {
		var res *clientv3.GetResponse
		if failed == nil {
			res, failed = get(r.Key)
		}
		if failed != nil || len(res.Kvs) == 0 {
			return nil, failed
		}
		return res.Kvs[0].Value, nil
	})
	inv.Database, inv.Current, inv.Revision = "etcd", true, revision
	return inv, failed
}

// nextReleaseKey returns the first key after key that can be a release's. It skips the other
// objects of a namespace.
func nextReleaseKey(key string) string {
	namespace, name := path.Split(key)
	switch {
	case name < helm.NamePrefix:
		return namespace + helm.NamePrefix
	case strings.HasPrefix(name, helm.NamePrefix):
		return key + "\x00"
	}
	return clientv3.GetPrefixRangeEnd(namespace)
}
