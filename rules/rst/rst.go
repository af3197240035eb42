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
	"coldplane/internal/text/msg"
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

// fresh reports a database that a restore wrote and no etcd has started on: the
// applied index is the number of members, and nobody has published client URLs.
func fresh(s *etcdstore.Store) bool {
	if !s.Meta.HasConsistentIndex || len(s.Members) == 0 || s.Meta.ConsistentIndex != uint64(len(s.Members)) {
		return false
	}
	return !slices.ContainsFunc(s.Members, func(m etcdstore.Member) bool { return len(m.ClientURLs) > 0 })
}

// restored tells a database that came out of a restore, and by what: fewer
// entries were applied than revisions exist, or confState still names the voters
// of the cluster the snapshot was taken from.
func restored(s *etcdstore.Store) (why msg.Text, ok bool) {
	if s.Meta.HasConsistentIndex && int64(s.Meta.ConsistentIndex) < s.MaxRev && len(s.Bumps) == 0 && s.MaxRev > 1 {
		return msg.Sprintf("consistent_index %d is below revision %d", s.Meta.ConsistentIndex, s.MaxRev), true
	}
	if len(s.Bumps) > 0 {
		return msg.Sprintf("there is a revision bump marker at %d", s.Bumps[len(s.Bumps)-1]), true
	}
	if c := s.Meta.ConfState; c != nil && len(s.Members) > 0 {
		for _, v := range c.Voters {
			if !slices.ContainsFunc(s.Members, func(m etcdstore.Member) bool { return m.ID == v }) && !slices.Contains(s.Removed, v) {
				return msg.Sprintf("confState lists voter %s, which is not a member", etcdstore.MemberID(v)), true
			}
		}
	}
	return "", false
}

// loopback reports a URL whose host is this machine by its usual names, as a restore
// without options writes it. Other addresses of 127/8 are chosen on purpose.
func loopback(url string) bool {
	return slices.Contains([]string{"localhost", "::1", "127.0.0.1"}, quorum.Host(url))
}
