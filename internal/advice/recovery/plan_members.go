package recovery

import (
	"cmp"
	"slices"

	"coldplane/analyze/quorum"
	"coldplane/bundle"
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

// forceNewCluster keeps the newest data of a cluster that has lost its majority for good.
func forceNewCluster(c *cluster, root *report.Finding) *plan {
	broken, findings := c.broken()
	if c.etcd == nil || c.healthyMember(broken) != nil || root.Reason == reason.ClusterSplit {
		return nil
	}
	survivors := c.filter(func(n *node) bool {
		return n.member != nil && n.member.Voter() && n.member.Home() == n.files && !slices.Contains(broken, n) && n.store != nil && n.store.Clean()
	})
	gone := c.gone()
	if len(survivors) == 0 || len(survivors) >= c.etcd.Sum().Quorum || // they only need to run again
		slices.ContainsFunc(gone, func(m *quorum.Member) bool { return m.Life != quorum.Silent }) ||
		len(survivors)+len(gone)+len(broken) < c.etcd.Sum().Voters { // a member is here, and nothing is known to be wrong with its data
		return nil
	}
	seed := slices.MaxFunc(survivors, func(a, b *node) int { return cmp.Compare(a.store.Current(), b.store.Current()) })
	p := &plan{title: msg.Sprintf("If the lost members cannot come back, rebuild etcd from the data on %s", seed.name), fixes: findings,
		loses: msg.Sprintf("Writes that had not reached %s before the loss of quorum are lost.", seed.name)}
	return c.rebuild(p, seed, nil, forceNew{seed})
}

// restoreSnapshot is the last resort, when no member has usable data.
func restoreSnapshot(c *cluster, root *report.Finding) *plan {
	n := c.where(root)
	b, ok := c.newestBackup()
	if n == nil || !ok || root.Reason == reason.ClusterSplit || root.Reason == reason.RestoredWithDefaultIdentity {
		return nil
	}
	findings := c.findings(lostData...)
	for _, x := range c.nodes {
		hasEtcd := x.member != nil || x.etcdFile() != "" || c.Etcd == nil && slices.Contains(c.controlPlanes(), x)
		if hasEtcd && !slices.ContainsFunc(findings, func(f *report.Finding) bool { return c.where(f) == x }) {
			return nil // it may have the data
		}
	}
	p := &plan{title: msg.Sprintf("Restore etcd from %s", b.path), fixes: findings,
		loses: msg.Sprintf("Every change since the snapshot of %s is lost.", bundle.FormatTime(b.time))}
	return c.rebuild(p, b.node, unpack{b.node, b}, restore{b.node, b})
}

// gone are the voters whose machines are not in the evidence.
func (c *cluster) gone() (out []*quorum.Member) {
	if c.etcd == nil {
		return nil
	}
	return slices.DeleteFunc(c.etcd.Voters(), func(m *quorum.Member) bool {
		return c.first(func(n *node) bool { return n.member == m && n.files != nil }) != nil
	})
}

// rebuild starts a cluster of one member on seed, and adds the other nodes to it one at a time.
// No data has to be copied between machines by hand.
func (c *cluster) rebuild(p *plan, seed *node, prepare, start action) *plan {
	own, ok := seed.peer()
	if !ok && c.Kubeadm {
		return nil
	}
	gone := c.gone()
	if len(gone) > 0 {
		p.actions = append(p.actions, confirmGone{seed, gone})
	}
	if prepare != nil {
		p.actions = append(p.actions, prepare)
	}
	others := c.filter(func(n *node) bool { return n != seed && n.files != nil && (n.member != nil || n.etcdFile() != "") })
	for _, n := range others {
		p.actions = append(p.actions, stop{n})
	}
	p.actions = append(p.actions, stop{seed}, start)
	peers := []peer{own}
	for _, n := range others {
		if own, ok = n.peer(); !ok && c.Kubeadm {
			return nil
		}
		peers = append(slices.Clip(peers), own)
		p.actions = append(p.actions, rejoin{node: n, via: seed, peers: peers})
	}
	for _, n := range append([]*node{seed}, others...) {
		p.actions = append(p.actions, resume{n})
	}
	var lost []string
	for _, m := range gone {
		if o := c.objects.Of(m); o != nil {
			lost = append(lost, o.Name)
		}
	}
	if len(lost) > 0 && slices.Contains(c.controlPlanes(), seed) {
		p.actions = append(p.actions, deleteNodes{seed, lost})
	}
	return p
}
