package state

import (
	"slices"

	"coldplane/analyze"
	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/internal/model/etcddata"
	"coldplane/report"
)

// unloggedRestore is the first start of etcd on restored data, if the log of that start is gone.
func (n *Host) unloggedRestore(e *analyze.Engine, known []report.Event) []report.Event {
	data, err := etcddata.OnNode.Get(e.Ctx(n.Node))
	if err != nil || data.Used == nil || data.Used.RestoredAt.IsZero() || slices.ContainsFunc(known, func(x report.Event) bool {
		return x.Node == n.Name && x.Change != nil && x.Change.Type == change.Restore
	}) {
		return nil
	}
	starts := n.processesOf(component.Etcd)
	first := slices.IndexFunc(starts, func(x Process) bool { return Around(n.At(data.Used.RestoredAt), 0, Lead).Has(x.From) && !x.Brief() })
	if first < 0 || starts[first].Run.Log != nil {
		return nil
	}
	x := change.Change{Changed: report.Changed{Type: change.Restore, Estimated: true}}
	return []report.Event{{Time: starts[first].From, Node: n.Name, Component: component.Etcd, Text: e.Render(x.Text()), Change: &x.Changed,
		Ref: new(analyze.ToEvidence(n.Node.Ref(data.Used.Path), "", report.RoleContext))}}
}
