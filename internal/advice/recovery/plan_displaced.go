package recovery

import (
	"cmp"
	"path"
	"slices"

	"coldplane/analyze/etcdstore"
	"coldplane/internal/advice/look"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// People restore a snapshot during outages that have nothing to do with etcd. Until an API server has
// run on that restore, going back to the data that it has displaced loses nothing.

// handBack is resume without its wait, for a control plane whose fault a later action repairs.
type handBack struct{ node *node }

// withDisplacedData makes a plan that would start the API on such a restore one of two options. p may be nil.
func (c *cluster) withDisplacedData(headline *report.Finding, p *plan) *plan {
	at := c.first(func(n *node) bool { return n.data.Displaced != nil })
	if at == nil || c.report.Verdict.Control == report.PlaneUp || !headline.Severity.AtLeast(report.High) || p != nil && (p.missing != nil || p.withheld || replacesData(p)) {
		return p
	}
	begun := ofRestore(headline)
	if p == nil {
		if !begun {
			c.warnOfDisplaced(headline, at)
		}
		return nil
	}
	restored, old := c.bothDatasets(at)
	p.keeps = &report.DataDir{Node: at.name, Path: at.data.Used.Path}
	p.loses = msg.Sentences(p.loses, c.losses(at, restored, []dataset{old}))
	back := c.goBack(at, old, p, !begun && c.root() == headline)
	switch {
	case back == nil && begun:
		return p
	case back == nil:
		c.warnOfDisplaced(headline, at)
		return &plan{withheld: true}
	case begun:
		p.alternatives = []*plan{back}
		return p
	}
	if c.root() == headline {
		back.title = msg.Sprintf("%s. %s", back.title, p.title)
	}
	p.title = msg.Sprintf("%s. %s", msg.Sprintf("Keep the restored data in %s", at.data.Used.Path), p.title)
	back.alternatives, back.undecided = []*plan{p}, true
	return back
}

// replacesData reports a plan that has decided for itself which data the cluster goes on with.
func replacesData(p *plan) bool {
	return len(p.alternatives) > 0 || slices.ContainsFunc(p.actions, func(a action) bool {
		use, is := a.(useData)
		return is && !use.from.InUse || hazardsOf(a).Hazard&(report.RestoresBackup|report.ResetsCluster) != 0
	})
}

// ofRestore reports a finding that only says that the restore is not finished, as when something is still stopped for it.
func ofRestore(f *report.Finding) bool {
	return isParked(f) || f.Args.StoppedUnit != "" || reason.ClassOf(f.Reason) == reason.Restore ||
		slices.Contains([]report.Reason{reason.RestoreUnfinished, reason.RecoveryUnfinished, reason.Stopped}, f.Reason)
}

// bothDatasets returns the directories in use, and those of the cluster whose data a restore on a node has displaced.
func (c *cluster) bothDatasets(at *node) (restored, old dataset) {
	restored, old = dataset{}, dataset{}
	for _, n := range c.filter(c.hasEtcd) {
		if d := n.data.Displaced; d != nil && d.Log.Identity.Cluster == at.data.Displaced.Log.Identity.Cluster {
			old[n] = d
		}
		restored[n] = n.data.Used
	}
	restored[at], old[at] = at.data.Used, at.data.Displaced
	return restored, old
}

// goBack is the plan that starts every member on its displaced data, or nil if that is not safe. With thenRepair it goes on
// with the actions of another plan, without which the API would not come back.
func (c *cluster) goBack(at *node, old dataset, p *plan, thenRepair bool) *plan {
	nodes := c.filter(c.hasEtcd)
	voters := slices.DeleteFunc(slices.Clone(old[at].Members()), func(m etcdstore.Member) bool { return m.Learner })
	if len(old) != len(nodes) || len(voters) != len(nodes) {
		return nil
	}
	if !c.Kubeadm || c.report.Verdict.Claim == report.ClaimNotFound || slices.ContainsFunc(nodes, func(n *node) bool { return n.is(component.Runtime, health.Down) }) {
		return nil
	}
	back := &plan{name: useDataPlan, title: msg.Sprintf("Go back to the data in %s", old[at].Path), keeps: &report.DataDir{Node: at.name, Path: old[at].Path},
		loses: msg.Text("This gives up the restore, on which no API server has run. No data is deleted from the disk."),
		fixes: c.findings(reason.RevisionWentBack, reason.StaleAfterRestore, reason.RestoreUnfinished, reason.RestoredWithDefaultIdentity, reason.DataDirMismatch)}
	var stops, starts, waits, resumes []action
	for _, n := range nodes {
		// A copy keeps the manifest as it is, and etcd off a directory whose name invites its deletion.
		home := n.data.Used.Path
		if d := old[n]; n.service == nil && d.Path == cmp.Or(n.data.Kubeadm, c.EtcdDir) {
			home = d.Path
		}
		use := useData{node: n, from: old[n], to: home}
		if home != n.data.Used.Path {
			use = n.using(old[n], home)
		}
		stops, starts = append(stops, stop{n}), append(starts, use)
		if !thenRepair {
			waits, resumes = append(waits, await{n, component.Etcd}), append(resumes, resume{n})
			continue
		}
		if resumes = append(resumes, handBack{n}); c.sparesEtcd(n, c.root()) {
			waits = append(waits, await{n, component.Etcd})
		}
	}
	back.actions = slices.Concat(stops, starts, waits, resumes)
	if thenRepair { // stop has taken copies of manifests away too
		back.actions = append(back.actions, slices.DeleteFunc(slices.Clone(p.actions), isType[moveAside])...)
		back.fixes, back.blanks, back.note = append(back.fixes, p.fixes...), p.blanks, p.note
	}
	return back
}

// sparesEtcd reports a fault in spite of which a node's etcd starts and answers etcdctl.
func (c *cluster) sparesEtcd(n *node, f *report.Finding) bool {
	return f.Component == component.APIServer && reason.ClassOf(f.Reason) != reason.Credential && n.is(component.Etcd, health.Up)
}

// warnOfDisplaced puts the choice before the steps of a finding, in words.
func (c *cluster) warnOfDisplaced(f *report.Finding, n *node) {
	old, used := n.data.Displaced.Path, n.data.Used.Path
	text := msg.Sprintf("Decide first whether to keep the restore in %s, because %s on %s has newer data. No API server has run on the restore yet. "+
		"To go back, stop etcd on every member, move the restored data aside, and copy the old data into its place.", used, old, n.name)
	step := look.Host(text, "coldplane diff "+shell.Quote(old)+" "+shell.Quote(used))
	step.Text = c.engine.Render(text)
	f.Fix = slices.Concat([]report.Step{step}, f.Fix)
	c.report.Verdict.Do = f.Fix
	c.report.Verdict.DoNot = append(c.report.Verdict.DoNot, c.engine.Render(msg.Sprintf("Do not start the API server before you have decided, and do not delete %s.", old)))
}

func (s kubeadmScript) handBack(n *node) bool {
	if before := len(s.steps); !s.resume(n) || len(s.steps) == before {
		return true
	}
	var placed []string
	for _, c := range n.components() {
		placed = append(placed, "test -s "+shell.Quote(path.Join(s.manifests(n), n.pod(c).File().Name())))
	}
	s.last().Text, s.last().Check = msg.Text("Move the other manifests back. The API stays down until the next steps have repaired its fault."), holds(placed, "moved")
	s.on(n).parked = false
	return true
}
