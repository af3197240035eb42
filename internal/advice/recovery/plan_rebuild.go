package recovery

import (
	"cmp"
	"slices"

	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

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
	p := &plan{name: forceFlag, title: msg.Sprintf("If the lost members cannot come back, rebuild etcd from the data on %s", seed.name), fixes: findings,
		loses: msg.Sprintf("Writes that had not reached %s before the loss of quorum are lost.", seed.name)}
	return c.rebuild(p, seed, nil, forceNew{seed})
}

// restoreSnapshot is the last resort, when no member has usable data.
func restoreSnapshot(c *cluster, root *report.Finding) *plan {
	b, ok := c.bestBackup()
	p := c.withoutUsableData(root, msg.Sprintf("Every change since the snapshot of %s is lost.", bundle.FormatTime(b.Taken())), b)
	if p == nil || p.missing != nil {
		return p
	}
	if !ok {
		return nil
	}
	if b.LastWrite.IsZero() {
		p.loses = msg.Sentences(p.loses, msg.Text("That is the time of the file. If it is a copy, its data is older."))
	}
	p.title, p.loses = msg.Sprintf("Restore etcd from %s", b.Path), msg.Sentences(p.loses, c.rescueHint(b))
	return c.restoreBackup(p, b)
}

// withoutUsableData begins a plan for a cluster in which no member has usable data, and returns
// nil for any other. b is zero without a backup.
func (c *cluster) withoutUsableData(root *report.Finding, loses msg.Text, b backup) *plan {
	if c.where(root) == nil || root.Reason == reason.ClusterSplit || root.Reason == reason.RestoredWithDefaultIdentity {
		return nil
	}
	if broken, _ := c.broken(); len(c.uncollected()) > 0 && c.healthyMember(broken) == nil {
		return withoutNodes(c.uncollected(), msg.Text("The plan depends on which members still have their data."))
	}
	findings := c.findings(lostData...)
	for _, n := range c.filter(c.hasEtcd) {
		if !slices.ContainsFunc(findings, func(f *report.Finding) bool { return c.where(f) == n && f.Severity.AtLeast(report.High) }) {
			return nil // it may have the data
		}
		if c.servesSoundData(n) {
			return nil
		}
	}
	return c.assumingMembers(&plan{fixes: findings, loses: loses}, b)
}

// servesSoundData reports a member that was seen working on an undamaged database of the cluster, whatever it logged before.
func (c *cluster) servesSoundData(n *node) bool {
	return c.report.Verdict.Control == report.PlaneUp && n.store != nil && n.store.Clean() && !slices.ContainsFunc(c.findings(lostData...), func(f *report.Finding) bool {
		return f.Reason != reason.DataCorrupt
	})
}

// assumingMembers adds a warning to a plan if the members are not known. Servers that were not
// collected may have quorum, and a restore would split the cluster.
func (c *cluster) assumingMembers(p *plan, b backup) *plan {
	if c.etcd != nil {
		return p
	}
	collected := c.filter(c.hasEtcd)
	if b.Content.Store != nil && len(b.Content.Store.Members) > len(collected) {
		return c.withoutMemberList()
	}
	p.loses = msg.Sentences(p.loses, msg.Sprintf("The members are not known. Go on only if etcd ran on no node but %s. Otherwise collect the others too.", names(collected)))
	return p
}

// restoreBackup completes a plan with the restore of a backup on its node.
func (c *cluster) restoreBackup(p *plan, b backup) *plan {
	b = c.decompressed(p, b)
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

// bootstrap starts a cluster of one member on seed, and adds the other nodes to it one at a time.
// No data has to be copied between machines by hand.
func (c *cluster) bootstrap(p *plan, seed *node, prepare, start action) *plan {
	own, ok := seed.peer()
	if !ok && c.Kubeadm {
		return nil
	}
	if gone := c.gone(); len(gone) > 0 {
		p.actions = append(p.actions, confirmGone{seed, gone})
	}
	if prepare != nil {
		p.actions = append(p.actions, prepare)
	}
	others := c.filter(func(n *node) bool {
		return n != seed && n.files != nil && (n.member != nil || n.etcdFile() != "" || c.Rancher() && !c.isAgent(n))
	})
	if c.Rancher() { // the first server first, because the others may join through it
		joins := func(n *node) int { return rank(c.at(n).Setting("server") != "") }
		slices.SortStableFunc(others, func(a, b *node) int { return joins(a) - joins(b) })
	}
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
	return p
}

// rebuild is bootstrap, and then starts the control plane. beforeResume is done once all members have joined.
func (c *cluster) rebuild(p *plan, seed *node, prepare, start action, beforeResume ...action) *plan {
	if c.bootstrap(p, seed, prepare, start) == nil {
		return nil
	}
	p.actions = slices.Concat(p.actions, beforeResume, []action{resume{seed}})
	for _, a := range p.actions {
		if joined, ok := a.(rejoin); ok {
			p.actions = append(p.actions, resume{joined.node})
		}
	}
	var lost []string
	for _, m := range c.gone() {
		if o := c.objects.Of(m); o != nil {
			lost = append(lost, o.Name)
		}
	}
	if len(lost) > 0 && slices.Contains(c.controlPlanes(), seed) {
		p.actions = append(p.actions, deleteNodes{seed, lost})
	}
	return p
}
