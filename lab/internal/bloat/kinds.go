package bloat

import (
	"context"
	"fmt"
	"net/http"
)

const (
	kib = 1 << 10
	mib = 1 << 20
)

// A kind is one way to fill etcd. Its writer is always Load.Writer.
type kind struct {
	name              string
	resource          resource
	smallest, largest int // bytes of an object
	existing          int // objects that Load.Other creates beforehand
	write             func(f *filler, ctx context.Context, i int) error

	spread        bool // over many namespaces
	compactionOff bool
}

var kinds = []kind{
	{name: "tiny-objects", resource: configMaps, smallest: 200, largest: 200, write: (*filler).create},
	{name: "huge-secrets", resource: secrets, smallest: mib, largest: mib, write: (*filler).create},
	{name: "events", resource: events, smallest: 500, largest: 4 * kib, write: (*filler).create},
	{name: "jobs", resource: jobs, smallest: kib, largest: 64 * kib, write: (*filler).create},
	{name: "cluster-scoped", resource: clusterRoles, smallest: kib, largest: 200 * kib, write: (*filler).create},
	{name: "many-namespaces", resource: configMaps, smallest: kib, largest: 256 * kib, write: (*filler).create, spread: true},
	{name: "status-by-another", resource: reports, smallest: kib, largest: 256 * kib, write: (*filler).createAndReconcile},
	{name: "churn", resource: reports, smallest: kib, largest: mib, write: (*filler).createAndDelete},
	{name: "hot-status", resource: reports, smallest: 2 * kib, largest: mib, existing: 1, write: (*filler).setStatus},
	{name: "hot-deployment", resource: deployments, smallest: 2 * kib, largest: 200 * kib, existing: 1, write: (*filler).update},
	{name: "rewrites", resource: secrets, smallest: kib, largest: 64 * kib, existing: 40, write: (*filler).update},
	{name: "compaction-off", resource: configMaps, smallest: 32 * kib, largest: mib, existing: 3, write: (*filler).update, compactionOff: true},
}

func (f *filler) create(ctx context.Context, i int) error {
	return f.post(ctx, f.Writer, f.kind.resource, f.namespace(i), objectName(i))
}

func (f *filler) createAndReconcile(ctx context.Context, i int) error {
	err := f.create(ctx, i)
	for pass := 0; pass < 2 && err == nil; pass++ {
		err = f.call(ctx, f.Other, http.MethodPatch, f.path(i)+"/status", status(pass))
	}
	return err
}

func (f *filler) createAndDelete(ctx context.Context, i int) error {
	if err := f.create(ctx, i); err != nil {
		return err
	}
	return f.call(ctx, f.Other, http.MethodDelete, f.path(i), "")
}

func (f *filler) setStatus(ctx context.Context, i int) error {
	return f.call(ctx, f.Writer, http.MethodPatch, f.path(i%f.kind.existing)+"/status", status(i))
}

func (f *filler) update(ctx context.Context, i int) error {
	return f.call(ctx, f.Writer, http.MethodPatch, f.path(i%f.kind.existing), fmt.Sprintf(`{"metadata":{"annotations":{"pass":"%d"}}}`, i))
}

func status(pass int) string { return fmt.Sprintf(`{"status":{"pass":%d}}`, pass) }
