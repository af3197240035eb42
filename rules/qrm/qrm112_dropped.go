package qrm

import (
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/quorum"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/etcddata"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// droppedMajority finds members that a newer list has dropped and whose own data
// still know the old membership, when they are a majority of it: so
// --force-new-cluster leaves them. One that was removed in the usual way never has
// the majority of the list it remembers.
func droppedMajority(p *analyze.Pass) {
	v, err := quorum.Joined.Try(p, nil)
	if err != nil {
		return
	}
	for _, c := range v.Clusters {
		var own []*quorum.Source // what each node's data say
		for _, s := range c.Sources {
			if s.Kind == quorum.Store && s.Node != nil && s.Node.Name != "" && s.Self != 0 && !s.Snapshot {
				own = append(own, s)
			}
		}
		for _, keeper := range own {
			var gone []*quorum.Source
			for _, s := range own {
				if s.Find(s.Self) != nil && s.Find(keeper.Self) != nil && keeper.Find(s.Self) == nil && !etcddata.On(p, keeper.Node).EmptyBeside(etcddata.On(p, s.Node)) {
					gone = append(gone, s)
				}
			}
			if len(gone) == 0 {
				continue
			}
			voters := 0
			for _, m := range gone[0].Members {
				if !m.Learner {
					voters++
				}
			}
			if len(gone) > voters/2 {
				reportDropped(p, keeper, gone, voters)
				return
			}
		}
	}
}

func reportDropped(p *analyze.Pass, keeper *quorum.Source, gone []*quorum.Source, voters int) {
	var names []string
	f := analyze.Finding{Subject: "etcd members that were dropped", Severity: report.High,
		Evidence: []analyze.Evidence{analyze.See(keeper.Ref, membersListed(len(keeper.Members)).String())}}
	for _, s := range gone {
		names = append(names, s.Node.Name)
		f.Evidence = append(f.Evidence, analyze.Context(s.Ref, membersListed(len(s.Members)).String()))
	}
	slices.Sort(names)
	who := msg.List(names, 0)
	f.Text = msg.Sprintf("etcd on %s dropped %s from its member list, as --force-new-cluster does. Their own data still lists %d voting members, of which they are a majority. "+
		"%s rejects them while it is running, but without it they can elect a leader, and then two clusters with the same ID accept writes.", keeper.Node.Name, who, voters, keeper.Node.Name)
	f.Defect = defect.Dropped{Keeper: keeper.Node.Name, Others: names}
	p.Report(f)
}
