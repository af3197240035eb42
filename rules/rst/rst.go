// Package rst holds the rules about backups and restores (family RST).
package rst

import (
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
)

// Rules is the family.
var Rules analyze.Catalogue

// A member is the database that stands for a node's member.
type member struct {
	node *bundle.Node
	db   *etcddb.DB
	s    *etcdstore.Store
}

// members returns one database for each node that has any.
func members(p *analyze.Pass) []member {
	var out []member
	for _, n := range p.All() {
		dbs, err := etcddb.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		if db := objects.Choose(dbs); db != nil {
			out = append(out, member{n, db, db.Store})
		}
	}
	return out
}

// saved returns the saved database files of all nodes, read or not.
func saved(p *analyze.Pass) (out []member) {
	for _, n := range p.All() {
		dbs, err := etcddb.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		for _, db := range dbs {
			if db.Saved() {
				out = append(out, member{n, db, db.Store})
			}
		}
	}
	return out
}

// backups returns the backups that lie on the nodes' own disks.
func backups(p *analyze.Pass) (out []member) {
	for _, n := range p.All() {
		dbs, _ := etcddb.Backups.Try(p, n) // none, then
		for _, db := range dbs {
			out = append(out, member{n, db, db.Store})
		}
	}
	return out
}

// loopback reports a URL whose host is this machine by its usual names, as a restore
// without options writes it. Other addresses of 127/8 are chosen on purpose.
func loopback(url string) bool {
	return slices.Contains([]string{"localhost", "::1", "127.0.0.1"}, quorum.Host(url))
}
