package recovery

import (
	"slices"

	"coldplane/internal/advice/look"
	"coldplane/internal/model/component"
	"coldplane/internal/model/unreachable"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// unreached reports whether collect --nodes has tried a node and failed.
func (c *cluster) unreached(n *node) bool {
	return slices.ContainsFunc(c.unreachable, func(u unreachable.Node) bool { return u.Name == n.name })
}

// checkMachinesFirst puts the nodes that could not be collected before all other advice, if
// they may be the cause or the plan depends on them. A fault of another node does not wait for them.
func (c *cluster) checkMachinesFirst(root *report.Finding, p *plan) {
	r := c.report
	onUnreached := func(s report.Step) bool { return c.unreached(&node{name: s.Node}) }
	matters := root.Component == component.EtcdCluster && root.Kind != report.Risk || root.Kind == report.Symptom || c.unreached(&node{name: root.Node}) ||
		slices.ContainsFunc(root.Fix, onUnreached) || p != nil && (p.missing != nil || slices.ContainsFunc(p.actions, changesEtcd))
	advice := unreachable.Advise(c.unreachable)
	if !matters || len(advice) == 0 {
		return
	}
	var steps []report.Step
	var title []msg.Text
	for _, a := range advice {
		steps, title = append(steps, look.Do(msg.Sentences(a.First, a.Then))), append(title, a.First)
	}
	root.Fix = append(steps, root.Fix...)
	if r.Verdict.Do = root.Fix; r.Recovery != nil {
		r.Recovery.Steps, r.Recovery.Title = root.Fix, c.engine.Render(msg.Sentences(append(title, p.title)...))
	}
}
