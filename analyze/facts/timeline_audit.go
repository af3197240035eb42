package facts

import (
	"coldplane/analyze"
	"coldplane/internal/model/activity"
)

// maxChanges bounds the entries from audit logs; the newest stay.
const maxChanges = 500

// changes are who deleted a namespace, a Node, a CRD, a role or a binding, or changed a webhook.
func (t *teller) changes(c *analyze.Ctx) {
	h, err := activity.Changes.Get(c)
	if err != nil {
		return
	}
	var notable []activity.Change
	for _, change := range h.Changes {
		if change.Notable() {
			notable = append(notable, change)
		}
		if change.Operation == activity.Deleted && change.Rival != nil {
			notable = append(notable, *change.Rival)
		}
	}
	for _, change := range notable[max(0, len(notable)-maxChanges):] {
		first := len(t.events)
		t.add(change.Time, change.Ref.Node, "audit", change.Text().String(), change.Ref)
		t.right(t.e.Set().Node(change.Ref.Node), first)
	}
}
