//go:build linux

package collect

import (
	"context"
	"errors"
	"os"
	"strconv"
	"strings"
	"time"
)

// EtcdIsSlow watches the etcd that a collection would take a snapshot of, for about a period.
// One that cannot be reached is not slow. One that answers, but not with its metrics, counts as slow.
func EtcdIsSlow(ctx context.Context, o Options, period time.Duration) (bool, error) {
	r, err := wired(o)
	if err != nil {
		return false, err
	}
	defer r.root.close()
	cfg, _ := r.etcdTLS() // without it, no snapshot can be asked for either
	for _, endpoint := range append(r.ownEtcd(), r.paths.endpoints...) {
		server, client := r.etcdHTTP(endpoint), httpClient(cfg)
		before, err := readPage(ctx, client, server+"/metrics")
		if _, answered := errors.AsType[statusError](err); answered || os.IsTimeout(err) {
			return true, nil
		} else if err != nil {
			continue
		}
		select {
		case <-ctx.Done():
			return false, ctx.Err()
		case <-time.After(period):
		}
		_, unhealthy := readPage(ctx, client, server+"/health")
		after, err := readPage(ctx, client, server+"/metrics")
		return err != nil || os.IsTimeout(unhealthy) || slowBetween(string(before), string(after)), nil
	}
	return false, nil
}

// slowBetween compares two pages of etcd's metrics.
func slowBetween(before, after string) bool {
	const slowSync = 0.05 // seconds on average. etcd's FAQ asks for a 99th percentile of 0.01.
	value := func(page, name string) float64 {
		_, rest, _ := strings.Cut(page, "\n"+name+" ")
		number, _, _ := strings.Cut(rest, "\n")
		v, _ := strconv.ParseFloat(number, 64) // 0 if it is absent
		return v
	}
	grown := func(name string) float64 { return value(after, name) - value(before, name) }
	return grown("etcd_server_slow_apply_total")+grown("etcd_server_slow_read_indexes_total") > 0 ||
		grown("etcd_disk_wal_fsync_duration_seconds_sum") > slowSync*grown("etcd_disk_wal_fsync_duration_seconds_count")
}
