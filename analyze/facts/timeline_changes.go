package facts

import (
	"coldplane/analyze"
	"coldplane/internal/model/change"
)

func (t *teller) addChange(x change.Change, node string) {
	t.addAbout(x.Component, x.Time, node, x.Source, t.e.Render(x.Text()), x.Ref)
	t.events[len(t.events)-1].Change = &x.Changed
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
