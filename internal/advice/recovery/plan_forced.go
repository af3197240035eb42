package recovery

import (
	"net"
	"slices"

	"coldplane/analyze/quorum"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

const forceFlag = "force-new-cluster"

func (n *node) forcesNewCluster() bool {
	_, set := n.etcdFlag(forceFlag)
	return set
}

func (n *node) dropForce() report.Change {
	return report.Change{Op: report.RemoveFlag, Path: n.etcdFile(), Flag: forceFlag}
}

// keeperOf returns the node that a finding shows to have left its cluster by --force-new-cluster, with the data; or nil.
func (c *cluster) keeperOf(f *report.Finding) *node {
	if d, ok := f.Defect.(defect.Dropped); ok {
		return c.node(d.Keeper)
	}
	n := c.where(f)
	hasNoData := slices.ContainsFunc(c.grave(reason.DataDirEmpty, reason.DataOutsideHostPath), func(o *report.Finding) bool { return c.where(o) == n })
	if f.Reason == reason.ForceNewCluster && !hasNoData {
		return n
	}
	return nil
}

// finishNewCluster stops the members that --force-new-cluster has abandoned, and adds them to the new cluster.
// Its member must not restart before that: while it is away, nobody tells them that they were removed, and they elect a leader.
func finishNewCluster(c *cluster, root *report.Finding) *plan {
	keeper := c.keeperOf(root)
	if keeper == nil || !c.Kubeadm || keeper.store == nil {
		return nil
	}
	if len(keeper.store.Members) != 1 { // the flag has had no effect yet, and without it there may be no quorum
		return forceNewCluster(c, root)
	}
	return c.orNothing(func() *plan {
		for _, n := range c.nodes {
			c.withParked(n)
		}
		own, routable := keeper.peer()
		abandoned := c.filter(func(n *node) bool { return n != keeper && n.etcdFile() != "" })
		if !routable || len(abandoned)+len(c.uncollected()) == 0 {
			return nil
		}
		p := &plan{title: titleOf(keeper.dropForce()), keeps: &report.DataDir{Node: keeper.name, Path: keeper.dataDir()},
			fixes: c.findings(reason.ForceNewCluster, reason.ClusterSplit, reason.StaleMember, reason.MemberRemoved)}
		if len(abandoned) > 0 {
			p.title, p.loses = msg.Sprintf("Stop etcd on %s, and join them to the new cluster on %s", names(abandoned), keeper.name), onlyCopyLost(abandoned)
		}
		if unseen := c.uncollected(); len(unseen) > 0 {
			gone := c.formerMembers(unseen)
			if len(gone) < len(unseen) {
				return withoutNodes(unseen, msg.Text("Their etcd must be stopped before this member restarts."))
			}
			p.actions = append(p.actions, confirmGone{keeper, gone})
		}
		for _, n := range abandoned {
			p.actions = append(p.actions, stop{n})
		}
		if keeper.service == nil && !keeper.is(component.Etcd, health.Up) && keeper.data.Used.Startable() {
			p.actions = append(p.actions, stop{keeper}, useData{node: keeper, from: keeper.data.Used, to: keeper.data.Used.Path})
		} else if keeper.forcesNewCluster() {
			p.actions = append(p.actions, editFile{keeper, component.Etcd, []report.Change{keeper.dropForce()}})
		}
		p.actions = append(p.actions, await{keeper, component.Etcd}, saveSnapshot{keeper, true})
		peers := []peer{own}
		for _, n := range abandoned {
			if own, routable = n.peer(); !routable {
				return nil
			}
			peers = append(slices.Clip(peers), own)
			p.actions = append(p.actions, rejoin{node: n, via: keeper, peers: peers})
		}
		for _, stopped := range ofType[stop](p.actions) {
			p.actions = append(p.actions, resume(stopped))
		}
		for _, n := range c.uncollected() {
			p.actions = append(p.actions, deleteNodes{keeper, []string{n.name}})
		}
		c.offerOldCluster(p, keeper, abandoned)
		return p
	})
}

// formerMembers stand for the removed members of some machines, at the addresses of their Nodes.
func (c *cluster) formerMembers(machines []*node) (out []*quorum.Member) {
	if c.objects == nil {
		return nil
	}
	for _, o := range c.objects.ControlPlanes() {
		if i := slices.IndexFunc(o.Addresses, specific); i >= 0 && slices.Contains(machines, c.node(o.Name)) {
			out = append(out, &quorum.Member{Name: o.Name, PeerURLs: []string{"https://" + net.JoinHostPort(o.Addresses[i], "2380")}})
		}
	}
	return out
}

// offerOldCluster lets the operator choose, if the abandoned members have objects that the new cluster lacks.
func (c *cluster) offerOldCluster(p *plan, keeper *node, abandoned []*node) {
	for _, n := range abandoned {
		old, forced := dataset{n: n.data.Used}, dataset{keeper: keeper.data.Used}
		if !old[n].Startable() || forced[keeper] == nil || old[n].Beyond(forced[keeper]).Objects == 0 {
			continue
		}
		p.loses = c.losses(keeper, forced, []dataset{old})
		other := &plan{title: msg.Sprintf("Rebuild the whole cluster from the data in %s on %s", n.dataDir(), n.name), fixes: p.fixes,
			loses: c.losses(n, old, []dataset{forced}), keeps: &report.DataDir{Node: n.name, Path: n.dataDir()}}
		if c.rebuild(other, n, nil, forceNew{n}) != nil {
			p.alternatives, p.undecided = []*plan{other}, true
		}
		return
	}
}
