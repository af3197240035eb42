package qrm

import (
	"coldplane/analyze"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/model/component"
	"coldplane/report"
)

// Steps that several rules of the family share.
var (
	etcdRuns     = look.Status("Check whether etcd is running on each affected machine.", component.Etcd)
	etcdLog      = look.Logs("Read the end of the etcd log on those machines.", component.Etcd)
	saveSnapshot = report.Step{Text: "Save a snapshot from a running member and copy it to another machine."}
	copyData     = report.Step{Text: "Copy the data directory of every member to another machine before any irreversible step."}
	lastResort   = report.Step{Text: "Restore only if a majority is permanently lost. Restore the surviving member with the highest raft index as a single member, then join the others again. Do not remove members without quorum."}
	rejoin       = report.Step{Text: "Archive the node's etcd data directory on another machine. Then join the node again with an empty data directory."}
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
