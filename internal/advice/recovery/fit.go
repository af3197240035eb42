package recovery

import (
	"cmp"
	"slices"

	"coldplane/analyze/etcdstore"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A planner sees one root cause. This file fits its plan to the rest of the report.

// grave are the findings with one of the reasons that break something now.
func (c *cluster) grave(reasons ...report.Reason) []*report.Finding {
	return slices.DeleteFunc(c.findings(reasons...), func(f *report.Finding) bool { return f.Kind == report.Risk || !f.Severity.AtLeast(report.High) })
}

// lead returns the plan that comes first, or nil, and makes its finding the cause. A fault of etcd's members or data
// goes before one that its plan can repair on the way, because no other repair could end in a working cluster.
func (c *cluster) lead(headline *report.Finding) *plan {
	var before, after []*report.Finding
	if c.Kubeadm && headline.Reason != reason.RecoveryUnfinished {
		onTheWay := c.repairOf(headline) != nil || layer(headline) > slices.Index(layers, component.Etcd) && headline.Component != component.Host
		for _, f := range slices.Concat(c.grave(reason.ForceNewCluster), c.grave(slices.Concat(misplaced, lostData)...), c.grave(reason.NoSpaceAlarm)) {
			switch {
			case f == headline:
				before = append(before, f)
			case c.keeperOf(f) != nil && len(c.filter(c.hasEtcd)) > 1 && (onTheWay || headline.Component == component.Etcd):
				before = slices.Insert(before, 0, f)
			case splits(f) && c.repairOf(headline) != nil: // that repair alone would bring both clusters back
				before = append(before, f)
			case c.follows(f, headline) || c.where(f) != c.where(headline) || f.Reason == reason.ForceNewCluster:
			case c.repairOf(headline) != nil && len(c.filter(c.hasEtcd)) == 1:
				before = append(before, f)
			case c.repairOf(headline) != nil || headline.Kind == report.Risk:
				after = append(after, f)
			}
		}
	}
	if headline.Reason == reason.ForceNewCluster && (len(c.filter(c.hasEtcd)) == 1 || c.keeperOf(headline) == nil) { // every start by a plan drops that flag
		before = c.grave(misplaced...)
	}
	for _, c.cause = range slices.Concat(before, []*report.Finding{headline}, after) {
		if p := c.choose(); p != nil && (p.missing == nil || c.cause == headline) {
			return p
		}
	}
	c.cause = headline
	return nil
}

// splits reports a finding that the nodes have the data of several clusters.
func splits(f *report.Finding) bool {
	_, split := f.Defect.(defect.Split)
	return split && f.Severity == report.Critical
}

// fit returns the steps of a plan after it has made room in it for all other findings. If one of them makes
// the plan unsafe, it returns that in their place.
func (c *cluster) fit(p *plan) (steps []report.Step, obstacle *report.Finding) {
	if f := c.endangered(p); f != nil {
		return nil, f
	}
	if f := cmp.Or(c.clearWay(p), c.endangered(p)); f != nil { // a repair may restart etcd too
		return nil, f
	}
	if p.alsoOn != nil {
		p.title = msg.Sprintf("%s, and likewise on %s", p.title, msg.List(p.alsoOn, 0))
	}
	for _, title := range p.alsoDoes {
		p.title = msg.Sprintf("%s. %s", p.title, title)
	}
	c.confirmFirst(p)
	if c.Kubeadm {
		if p.stalledBy = c.outlasting(p); p.stalledBy != "" {
			p.actions = slices.DeleteFunc(p.actions, needsAPI)
		}
	}
	return render(c, p), nil
}

// lasting are the faults that stay when their cause is gone, until a plan deals with them or sets their node up again.
var lasting = []report.Reason{reason.DataDirMismatch, reason.SeveralDataDirs, reason.StaleAfterRestore, reason.ForceNewCluster, reason.ClusterSplit, reason.DuplicateManifest}

// covers reports whether a finding is gone after a plan.
func (c *cluster) covers(p *plan, f *report.Finding) bool {
	if f == c.root() || slices.Contains(p.fixes, f) {
		return true
	}
	if slices.Contains(lasting, f.Reason) && !p.stops(c.where(f)) {
		return false
	}
	return c.follows(f, c.root()) || slices.ContainsFunc(p.fixes, func(cause *report.Finding) bool { return c.follows(f, cause) })
}

// outlasting names the rule or alarm of a fault that keeps the API from working after a plan, or returns "".
func (c *cluster) outlasting(p *plan) string {
	for _, a := range ofType[useData](p.actions) { // no finding is about an alarm in unused data
		if a.from.Store != nil && slices.ContainsFunc(a.from.Store.Alarms, func(x etcdstore.Alarm) bool { return x.Type == "NOSPACE" }) {
			return "NOSPACE"
		}
	}
	otherData := slices.ContainsFunc(ofType[useData](p.actions), func(a useData) bool { return !a.from.InUse }) || slices.ContainsFunc(p.actions, func(a action) bool {
		return hazardsOf(a).Hazard == report.RestoresBackup
	})
	faults := c.grave(reason.NoSpaceAlarm)
	if len(c.filter(c.hasEtcd)) == 1 {
		faults = append(faults, c.grave(reason.DataCorrupt, reason.DataDirEmpty)...)
	}
	if i := slices.IndexFunc(faults, func(f *report.Finding) bool { return !c.covers(p, f) }); i >= 0 && !otherData {
		return faults[i].Rule
	}
	return ""
}

func needsAPI(a action) bool {
	switch a := a.(type) {
	case storeConfig, readdressConfigMaps, rotateKubelet, deleteNodes:
		return true
	case await:
		return a.component != component.Etcd
	case writeKubeletConfig:
		return !a.defaults
	}
	return false
}

// endangered returns the finding for which a plan must not restart etcd: its data is only in its container,
// or two clusters would accept writes.
func (c *cluster) endangered(p *plan) *report.Finding {
	for _, f := range c.findings(reason.DataOutsideHostPath, reason.ClusterSplit) {
		if splits(f) && !slices.ContainsFunc(p.actions, changesEtcd) && c.first(func(n *node) bool { return p.restarts(n, component.Etcd) }) != nil {
			return f
		}
		n := c.keeperOf(f)
		if at := c.where(f); f.Reason == reason.DataOutsideHostPath && f.Reason != c.root().Reason && at != nil && inContainer(at) {
			n = at
		}
		if n != nil && !n.is(component.Etcd, health.Down) && !slices.Contains(p.fixes, f) && p.restarts(n, component.Etcd) {
			return f
		}
	}
	return nil
}

func (p *plan) stops(n *node) bool { return slices.Contains(p.actions, action(stop{n})) }

// restarts reports whether a plan starts a static pod of a node, and ends the container that it may have.
func (p *plan) restarts(n *node, pod report.ComponentName) bool {
	isPod := slices.Contains(podOrder, pod)
	return slices.ContainsFunc(p.actions, func(a action) bool {
		switch a := unwrapped(a).(type) {
		case editFile:
			return a.node == n && a.component == pod
		case writeManifest:
			return a.node == n && a.component == pod
		case moveAside:
			return a.node == n && a.replaces() == pod
		case rewrite:
			return a.node == n && a.component == pod
		case recreatePods:
			return a.node == n && slices.Contains(a.components, pod)
		case restart:
			return a.node == n && slices.Contains(a.components, pod)
		case readdressFiles:
			return a.node == n && isPod
		case upgradeNode:
			return a.node == n && isPod
		case stop:
			return a.node == n && isPod
		case stopClients:
			return a.node == n && isPod
		}
		return false
	})
}

func isType[A action](a action) bool {
	_, ok := a.(A)
	return ok
}

func ofType[A action](actions []action) (out []A) {
	for _, a := range actions {
		if a, ok := a.(A); ok {
			out = append(out, a)
		}
	}
	return out
}
