package recovery

import (
	"slices"

	"coldplane/analyze/quorum"
	"coldplane/internal/model/component"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// The plans for a cluster on which an earlier one was cut off.
const (
	finishPlan = "finish-recovery"
	undoPlan   = "undo-recovery"
)

// isHeld reports whether an earlier plan keeps the node's etcd stopped.
func (n *node) isHeld() bool { return n.earlier.HoldsEtcd() }

// isBare reports whether an earlier plan has set the node's data aside, and put none in its place.
func (n *node) isBare() bool {
	d := n.dirs.InUse()
	return n.isHeld() && n.earlier.Aside != "" && (d == nil || d.DB == nil && d.Segments() == 0)
}

// isAdded reports whether an earlier plan has also added it as a new member.
func (n *node) isAdded() bool { return n.isBare() && n.member != nil && n.member.NeverStarted() }

// goOn returns the plan that follows an unfinished one. It goes by the state of the nodes, and not by what the
// earlier plan meant to do, because the cluster may have taken writes since.
func (c *cluster) goOn() *plan {
	held := c.filter((*node).isHeld)
	damaged := c.filter(c.isDamaged)
	renewed := c.first(func(n *node) bool { return n.earlier.Aside != "" && !n.isBare() && !slices.Contains(damaged, n) })
	majority := c.healthyMember(slices.Concat(held, damaged))
	staged := c.first(func(n *node) bool { return n.earlier.Staged != "" })
	p := &plan{name: finishPlan, title: msg.Text("Finish the recovery")}
	switch {
	case renewed != nil:
		p = c.disarmFirst(c.thenResume(c.around(p, renewed, held)))
	case len(held) == 0 && len(damaged) == 0:
		p = c.disarmFirst(c.thenResume(p))
	case len(c.uncollected()) > 0 && (majority == nil || majority.member.Life != quorum.Alive) && slices.ContainsFunc(c.uncollected(), mayRun):
		p = withoutNodes(c.uncollected(), msg.Text("The plan depends on which members still have their data."))
	case majority != nil && len(held) > 0:
		p = c.disarmFirst(c.thenResume(c.around(p, majority, held)))
	case staged != nil:
		p.loses = msg.Sprintf("Changes that are not in the restored data in %s on %s are lost. The old data stays on the disk.", staged.earlier.Staged, staged.name)
		p = c.thenResume(c.bootstrap(p, staged, nil, useStaged{staged, staged.earlier.Staged}))
	default:
		if p = c.beginAgain(held); p == nil && len(damaged) == 0 {
			p = c.thenResume(c.undo(held))
		}
	}
	if p != nil && p.name == finishPlan {
		c.storeDataDir(p)
	}
	if p != nil {
		p.fixes = append(p.fixes, c.findings(slices.Concat(replaceable, []report.Reason{reason.StaleAfterRestore, reason.ForceNewCluster})...)...)
	}
	return p
}

// storeDataDir ends a plan by telling kubeadm-config of a directory that all members have moved to.
func (c *cluster) storeDataDir(p *plan) {
	found := c.findings(reason.DataDirMismatch)
	if len(found) == 0 || c.where(found[0]) == nil {
		return
	}
	n := c.where(found[0])
	if !slices.ContainsFunc(c.controlPlanes(), func(o *node) bool { return o.dataDir() != n.dataDir() || len(o.data.Stranded) > 0 }) {
		p.actions, p.fixes = append(p.actions, storeConfig{n, configEdit{dataDir: n.dataDir()}}), append(p.fixes, found...)
	}
}

// disarmFirst begins a plan, which may be nil, by clearing a NOSPACE alarm of the running members.
// A restore keeps the alarm of its snapshot, and no member passes a health check while it is set.
func (c *cluster) disarmFirst(p *plan) *plan {
	alarm := slices.ContainsFunc(c.findings(reason.NoSpaceAlarm), func(f *report.Finding) bool { return c.where(f) == nil || !c.where(f).isHeld() })
	if p == nil || p.missing != nil || !alarm || !c.Kubeadm || c.first((*node).isAdded) != nil { // there may be no quorum until that one runs
		return p
	}
	first, b := c.clearAlarm(c.root())
	if b == nil || slices.ContainsFunc(first.files(), func(file string) bool { return slices.Contains(p.files(), file) }) {
		return p
	}
	p.title = msg.Text("Clear etcd's NOSPACE alarm and finish the recovery")
	p.actions, p.fixes = slices.Concat(first.actions, p.actions, b.storeQuota()), append(p.fixes, first.fixes...)
	return p
}

// isDamaged reports a node whose etcd cannot go on with the data that it has now.
func (c *cluster) isDamaged(n *node) bool {
	if n.earlier.Aside != "" && (!n.is(component.Etcd, health.Down, health.Failing) || n.store != nil && n.store.Clean()) {
		return false // its errors are about the old data
	}
	return slices.ContainsFunc(c.findings(reason.DataCorrupt, reason.RaftLogBehind, reason.DataDirEmpty), func(f *report.Finding) bool {
		return c.where(f) == n && f.Severity.AtLeast(report.High)
	})
}

// mayRun reports a node whose member is not known to be silent.
func mayRun(n *node) bool { return n.member == nil || n.member.Life != quorum.Silent }

// around joins the held nodes to the cluster of via, whose data is the one to keep.
func (c *cluster) around(p *plan, via *node, held []*node) *plan {
	if via.isHeld() { // the cut came within the step that starts it
		p.actions = append(p.actions, stop{via}, startAgain{via}, await{via, component.Etcd})
		held = slices.DeleteFunc(slices.Clone(held), func(n *node) bool { return n == via })
	} else if via.forcesNewCluster() {
		p.actions = append(p.actions, editFile{via, component.Etcd, []report.Change{via.dropForce()}}, await{via, component.Etcd})
	}
	if listed := c.useEtcdOf(via); len(held) == 0 {
		return p
	} else if !listed {
		return c.withoutMemberList()
	}
	if withData := slices.DeleteFunc(slices.Clone(held), (*node).isBare); len(withData) > 0 {
		p.loses = onlyCopyLost(withData)
	}
	return c.joinAll(p, held, via)
}

// useEtcdOf goes by the member list that a node has. The data of the others may still have the old one.
func (c *cluster) useEtcdOf(n *node) bool {
	if view := known(quorum.Joined.Get(c.engine.Ctx(nil))); view != nil && n.files != nil {
		for _, etcd := range view.Clusters {
			if slices.ContainsFunc(etcd.Members, func(m *quorum.Member) bool { return m.Home() == n.files }) {
				c.useEtcd(etcd)
				break
			}
		}
	}
	if n.member == nil {
		return false
	}
	for _, m := range c.etcd.Members { // one that has never started has no name
		if at := c.machineOf(m); at != nil && !m.Ghost {
			at.member = m
		}
	}
	return true
}

// thenResume ends a plan, which may be nil, with the start of all that is stopped. After a rescue, the controllers come last.
func (c *cluster) thenResume(p *plan) *plan {
	if p == nil || p.missing != nil {
		return p
	}
	stopped := c.filter(func(n *node) bool { return len(n.earlier.Holds) > 0 || slices.Contains(p.actions, action(stop{n})) })
	if at := c.first(func(n *node) bool { return n.earlier.RescueReport != "" && n.earlier.Aside+n.earlier.Staged != "" }); at != nil {
		for _, n := range stopped {
			p.actions = append(p.actions, resumeAPIServer{n})
		}
		p.actions = append(p.actions, reviewDeletions{at, at.earlier.RescueReport})
	}
	for _, n := range stopped {
		p.actions = append(p.actions, resume{n})
	}
	return p
}

// beginAgain returns the plan for the fault that the earlier one was for, if that still shows.
func (c *cluster) beginAgain(held []*node) *plan {
	defer func(cause *report.Finding) { c.cause = cause }(c.cause)
	for _, c.cause = range c.findings(slices.Concat(replaceable, misplaced, []report.Reason{reason.MembersDown, reason.ForceNewCluster})...) {
		p := c.choose()
		if p != nil && (p.missing != nil || !slices.ContainsFunc(held, func(n *node) bool { return !slices.Contains(p.actions, action(stop{n})) })) {
			return p
		}
	}
	return nil
}

// undo starts the held members again, if each still has its own data.
func (c *cluster) undo(held []*node) *plan {
	p := &plan{name: undoPlan, title: msg.Text("Start the control plane again, with the data that it had")}
	var waits []action
	for _, n := range held {
		if n.earlier.Aside != "" || !n.data.Settled() {
			return nil
		}
		p.actions, waits = append(p.actions, stop{n}, startAgain{n}), append(waits, await{n, component.Etcd})
	}
	p.actions = append(p.actions, waits...)
	return p
}
