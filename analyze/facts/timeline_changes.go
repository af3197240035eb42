package facts

import (
	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/internal/model/change"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

func (t *teller) addChange(x change.Change, node string) {
	t.addAbout(x.Component, x.Time, node, x.Source, x.Text(), x.Ref)
	t.events[len(t.events)-1].Change = &x.Changed
	if !x.Until.IsZero() {
		t.events[len(t.events)-1].Until = new(x.Until.UTC())
	}
}

// MachineEvents are the entries that Timeline lacks: the last runs of timers,
// changes of packages, units and cron files, and what differs between the collections of a node.
func MachineEvents(e *analyze.Engine) []report.Event {
	t := &teller{e: e}
	for _, n := range e.Set().Nodes {
		first := len(t.events)
		for _, x := range change.Grouped(change.OfMachine(e, n)) {
			t.addChange(x, n.Name)
		}
		if timers, err := host.Timers.Get(e.Ctx(n)); err == nil {
			for i, x := range timers.Items {
				if x.LastRun != nil {
					t.add(*x.LastRun, n.Name, "host", msg.Sprintf("last run of %s", x.Name), timers.Refs[i])
				}
			}
		}
		t.right(n, first)
	}
	return t.events
}

// nodeChanges are the edits, boots and upgrades of a node.
func (t *teller) nodeChanges(c *analyze.Ctx) {
	changes, _ := change.OnNode.Get(c) // always there
	for _, x := range change.Grouped(changes) {
		t.addChange(x, c.Node().Name)
	}
}

// objectChanges are the writes and deletions in the database and the audit logs.
func (t *teller) objectChanges(c *analyze.Ctx) {
	changes, _ := change.InCluster.Get(c) // always there
	for _, x := range change.Grouped(changes) {
		if x.Source != change.SourceAudit {
			t.addChange(x, "")
			continue
		}
		t.addChange(x, x.Ref.Node)
		t.right(t.e.Set().Node(x.Ref.Node), len(t.events)-1)
	}
}
