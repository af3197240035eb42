package state

import (
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/etcddir"
	"coldplane/bundle"
	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/report"
)

// unloggedRestore is the first start of etcd on restored data, if the log of that start is gone. Only a restore
// writes a raft snapshot of term 1, because the first leader has term 2.
func (n *Host) unloggedRestore(e *analyze.Engine, known []report.Event) []report.Event {
	dirs, err := etcddir.OnNode.Get(e.Ctx(n.Node))
	if err != nil || dirs.InUse() == nil || slices.ContainsFunc(known, func(x report.Event) bool {
		return x.Node == n.Name && x.Change != nil && x.Change.Type == change.Restore
	}) {
		return nil
	}
	files := dirs.InUse().Snap
	i := slices.IndexFunc(files, func(f *bundle.File) bool { return strings.HasPrefix(f.Name(), "0000000000000001-") })
	if i < 0 {
		return nil
	}
	starts := n.processesOf(component.Etcd)
	first := slices.IndexFunc(starts, func(x Process) bool { return Around(n.At(files[i].ModTime), 0, Lead).Has(x.From) && !x.Brief() })
	if first < 0 || starts[first].Run.Log != nil {
		return nil
	}
	x := change.Change{Changed: report.Changed{Type: change.Restore, Estimated: true}}
	return []report.Event{{Time: starts[first].From, Node: n.Name, Component: component.Etcd, Text: e.Render(x.Text()), Change: &x.Changed,
		Ref: new(analyze.ToEvidence(files[i].PeekRef(), "", report.RoleContext))}}
}
