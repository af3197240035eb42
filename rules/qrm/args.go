package qrm

import (
	"coldplane/analyze"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/report"
)

// idOf is a member's ID for the planner. A fault of the whole cluster leaves Args.Member
// empty: a finding that names a member explains nothing about another one.
func idOf(id uint64) report.Args {
	if id == 0 {
		return report.Args{}
	}
	return report.Args{MemberID: quorum.ID(id)}
}

// memberOn is the member that the cluster lists under a node's name.
func memberOn(p *analyze.Pass, n *bundle.Node) report.Args {
	v, _ := quorum.Joined.Try(p, nil)
	return named(v.IDOf(n.Name), n.Name)
}

// named is for a finding that affects one member only.
func named(id uint64, name string) report.Args {
	a := idOf(id)
	a.Member = name
	return a
}
