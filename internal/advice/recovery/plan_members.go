package recovery

import (
	"cmp"
	"slices"

	"coldplane/analyze/quorum"
	"coldplane/internal/model/component"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// memberOf returns the member that a finding is about, or nil.
func (c *cluster) memberOf(f *report.Finding) *quorum.Member {
	if c.etcd == nil {
		return nil
	}
	if i := slices.IndexFunc(c.etcd.Members, func(m *quorum.Member) bool { return m.ID != 0 && quorum.ID(m.ID) == f.Args.MemberID }); i >= 0 {
		return c.etcd.Members[i]
	}
	return nil
}

// sound reports whether a node has a voter that may be working: one that was not seen to fail.
func sound(n *node, except []*node) bool {
	return n.member != nil && n.member.Voter() && n.member.Life != quorum.Silent && !n.is(component.Etcd, health.Down) && !slices.Contains(except, n)
}

// healthyMember returns a member from which to change a cluster that has quorum without some
// nodes, or nil. Members that were not collected count, because every plan checks the quorum first.
func (c *cluster) healthyMember(without []*node) *node {
	nodes := c.filter(func(n *node) bool { return sound(n, without) })
	if c.etcd == nil || len(nodes) < c.etcd.Sum().Quorum {
		return nil
	}
	return slices.MaxFunc(nodes, func(a, b *node) int {
		return cmp.Or(int(a.member.Life-b.member.Life), rank(a.files != nil)-rank(b.files != nil))
	})
}

func promoteLearner(c *cluster, root *report.Finding) *plan {
	m, via := c.memberOf(root), c.healthyMember(nil)
	if m == nil || via == nil || !m.Learner || m.Life == quorum.Silent || !m.Started && m.Life != quorum.Alive {
		return nil
	}
	return &plan{title: msg.Sprintf("Promote the etcd learner %s", m.Label()), actions: []action{saveSnapshot{via, true}, promote{via, m}}}
}

func removeDeadMember(c *cluster, root *report.Finding) *plan {
	m := c.memberOf(root)
	if m == nil || m.Life == quorum.Alive || m.Ghost {
		return nil
	}
	via := c.healthyMember(c.filter(func(n *node) bool { return n.member == m }))
	if via == nil {
		return nil
	}
	return &plan{title: msg.Sprintf("Remove the dead etcd member %s", m.Label()), actions: []action{saveSnapshot{via, true}, removeMember{via, m}}}
}

// updatePeerURL finishes a restore without options, in a cluster of one member.
func updatePeerURL(c *cluster, root *report.Finding) *plan {
	n := c.where(root)
	if n == nil || n.member == nil || len(c.etcd.Members) > 1 || len(c.controlPlanes()) > 1 || n.is(component.Etcd, health.Down) {
		return nil
	}
	return &plan{title: msg.Text("Set the real peer URL on the restored etcd member"), actions: []action{saveSnapshot{n, true}, setPeerURL{n, n.member.ID}}}
}

// broken are the nodes whose etcd cannot go on with its data, with the findings that say so.
func (c *cluster) broken() (nodes []*node, findings []*report.Finding) {
	if c.etcd == nil {
		return nil, nil
	}
	findings = slices.DeleteFunc(c.findings(lostData...), func(f *report.Finding) bool { return !f.Severity.AtLeast(report.High) })
	return c.filter(func(n *node) bool {
		return n.files != nil && slices.ContainsFunc(findings, func(f *report.Finding) bool {
			switch f.Reason {
			case reason.ClusterSplit: // its member of the larger part has no data here
				return n.member != nil && n.member.Home() == nil && n.store != nil
			case reason.DataDiverged, reason.CorruptAlarm:
				return n.member != nil && n.member == c.memberOf(f)
			}
			return c.where(f) == n
		})
	}), findings
}

// replaceMembers rebuilds members from a majority that works. It never stops one of that majority.
func replaceMembers(c *cluster, _ *report.Finding) *plan {
	broken, findings := c.broken()
	via := c.healthyMember(broken)
	if len(broken) == 0 || via == nil || broken[0].member == nil && c.etcd.Sum().Voters == 1 { // two clusters of one: neither is a majority
		return nil
	}
	p := &plan{title: msg.Sprintf("Replace the etcd member on %s with a copy from the other members", names(broken)), fixes: findings, actions: []action{saveSnapshot{via, true}}}
	if len(c.findings(reason.ClusterSplit, reason.RestoredWithDefaultIdentity, reason.DataDiverged)) > 0 {
		p.loses = msg.Sprintf("Data that only %s has is lost to the cluster. A copy stays on the disk.", names(broken))
	}
	for _, n := range broken {
		var peers []peer
		for _, m := range c.etcd.Members {
			if m.Ghost || m == n.member {
				continue
			}
			if m.Name == "" {
				return nil
			}
			peers = append(peers, peer{m.Name, m.PeerURLs})
		}
		own, ok := n.peer()
		if !ok || n.member != nil && n.member.ID == 0 {
			return nil
		}
		join := rejoin{node: n, via: via, peers: append(peers, own)}
		if n.member != nil {
			join.replaces = n.member.ID
		}
		p.actions = append(p.actions, stop{n}, join, resume{n})
	}
	return p
}
