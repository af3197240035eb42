package programs

import (
	"context"
	"maps"
	"slices"
)

// oldEtcd comes from conda-forge, because etcd 3.4 is not published as a Go module.
const oldEtcd = "3.4.16"

// Etcds returns a directory of programs for each minor version of etcd, oldest first.
func Etcds(ctx context.Context) ([]string, error) {
	dir, err := fromCondaForge(ctx, "etcd-"+oldEtcd, "etcd="+oldEtcd)
	if err != nil {
		return nil, err
	}
	dirs := []string{dir}
	for _, minor := range slices.Sorted(maps.Keys(etcdVersions)) {
		if dir, err = BuildEtcd(ctx, etcdVersions[minor]); err != nil {
			return nil, err
		}
		dirs = append(dirs, dir)
	}
	return dirs, nil
}
