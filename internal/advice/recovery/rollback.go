package recovery

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// RollBack returns the plan that replaces a cluster's data, usable or not, with the snapshot at a
// path of one of its nodes. No report has this plan, because only a person can decide on it.
func RollBack(e *analyze.Engine, platform shell.Platform, r *report.Report, file string, rules []*analyze.Rule) (*report.Recovery, error) {
	c := gather(e, platform, r, rules)
	c.cause = &report.Finding{Component: component.EtcdCluster}
	if !c.Kubeadm && !c.Rancher() {
		return nil, fmt.Errorf("coldplane has no plans for %s", c.Title)
	}
	if nodes := c.uncollected(); len(nodes) > 0 {
		return nil, fmt.Errorf("the plan also needs the bundles of %s", names(nodes))
	}
	if nodes := c.filter((*node).orderInDoubt); len(nodes) > 0 {
		return nil, fmt.Errorf("it is not certain which input shows the present state of %s", names(nodes))
	}
	found := slices.DeleteFunc(c.backups(), func(b backup) bool { return b.Path != file })
	switch {
	case len(found) == 0:
		return nil, fmt.Errorf("no bundle lists %s as a snapshot on a node with etcd. Put it into /var/backups there, with a name that ends in .db, and collect again", file)
	case len(found) > 1:
		return nil, fmt.Errorf("%s and %s both have a file %s. Rename the one to restore, and collect again", found[0].node.name, found[1].node.name, file)
	}
	b := found[0]
	c.cause.Node = b.node.name
	b.ModTime = time.Time{} // it was copied there for this plan
	p := c.assumingMembers(&plan{title: msg.Sprintf("Restore etcd from %s", file), loses: msg.Text("Every change in the whole cluster that is not in this snapshot is lost.")}, b)
	if p.missing != nil {
		return nil, fmt.Errorf("the plan also needs the bundles of %s", p.missing.what.String())
	}
	var steps []report.Step
	if c.restoreBackup(p, b) != nil {
		var obstacle *report.Finding
		if steps, obstacle = c.fit(p); obstacle != nil {
			return nil, fmt.Errorf("fix %s first, and collect again: %s", obstacle.Rule, report.Sentence(obstacle.Message))
		}
	}
	if len(steps) == 0 {
		return nil, errors.New("there is no safe plan for the way that etcd is configured on these nodes")
	}
	p.name = "roll-back"
	return new(c.recovery(p, c.cause, steps)), nil
}
