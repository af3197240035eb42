package qrm

import (
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// addressHeld reports servers that cannot join because an old member still has their peer
// address. v may be nil.
func addressHeld(p *analyze.Pass, v *quorum.View) {
	for _, n := range p.All() {
		j := blockedJoiner(p, n)
		if j == nil {
			continue
		}
		holder := &quorum.Member{Name: j.Holder}
		if v != nil {
			var all []*quorum.Member
			for _, c := range v.Clusters {
				all = append(all, c.Members...)
			}
			if i := slices.IndexFunc(all, func(m *quorum.Member) bool { return m.Name == j.Holder }); i >= 0 {
				holder = all[i]
			} else if len(all) > 0 && !slices.ContainsFunc(all, func(m *quorum.Member) bool { return m.Name == "" }) {
				continue // it has been removed since
			}
		}
		l, _ := logs.OnNode.Try(p, n)
		p.Report(analyze.Finding{
			Node: n, Subject: "etcd members at " + quorum.Address(j.URL), Severity: report.High, Confidence: report.Probable, ObservedAt: l.Since(j.At),
			Component: component.EtcdCluster, Reason: reason.MemberMismatch, Args: report.Args{Member: j.Holder, MemberID: idOf(holder.ID).MemberID, Address: quorum.Address(j.URL)},
			Text:     msg.Sprintf("%s cannot join etcd because the old member %s still uses peer URL %s.", j.Name, holder.Label(), j.URL),
			Evidence: []analyze.Evidence{j.At.See()},
			Defect:   defect.AddressTaken{Holder: j.Holder},
		})
	}
}

func blockedJoiner(p *analyze.Pass, n *bundle.Node) *quorum.Joiner {
	l, err := logs.OnNode.Try(p, n)
	if err != nil {
		return nil
	}
	return quorum.BlockedJoiner(l)
}

// heldAddress reports that a node's refused join is already explained by an old member.
func heldAddress(p *analyze.Pass, n *bundle.Node, _ time.Time) bool {
	return blockedJoiner(p, n) != nil
}
