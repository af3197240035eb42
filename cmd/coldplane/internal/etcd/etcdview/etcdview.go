// Package etcdview builds the views of `coldplane etcd`: Status, Top, Memberships, History
// and WAL. Each view marshals as the command's JSON, and its WriteText method writes
// tab-separated cells for a columns.Writer to align.
package etcdview

import (
	"context"
	"path"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/internal/model/kinedb"
)

// Databases reads the etcd and kine databases of every node.
func Databases(ctx context.Context, eng *analyze.Engine) ([]*etcddb.DB, error) {
	var all []*etcddb.DB
	for _, n := range eng.Set().All() {
		dbs, err := etcddb.OnNode.Get(eng.Ctx(n))
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if err == nil {
			all = append(all, dbs...)
		}
		if k, err := kinedb.OnNode.Get(eng.Ctx(n)); err == nil {
			all = append(all, k.DB)
		}
	}
	return all, nil
}

// Name is how tables and messages refer to a database: by its node and path.
func Name(d *etcddb.DB) string { return nameOf(d.File.Node.Name, d.File.Path) }

// nameOf leaves out a node that has its name from the file or the path.
func nameOf(node, file string) string {
	if node != "" && node != strings.TrimSuffix(file, path.Ext(file)) && !strings.Contains(file, node+"/") {
		return node + ": " + file
	}
	return file
}
