package runner

import (
	"context"
	"os"
	"path/filepath"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/scenario"
)

// RecordCalls leaves in dir/calls.txt what works for the users of a lived-in cluster, by the lab's own calls.
// It does nothing without a worker that is on.
func (r *Session) RecordCalls(ctx context.Context, dir string) error {
	n := r.cluster.Node(cluster.Worker)
	if n == nil || !n.On() {
		return nil
	}
	r.log.heading("calls")
	output, err := n.Run(ctx, cluster.Script("what_works"))
	r.log.command(n.Name, "what_works", output)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, "calls.txt"), []byte(output), 0o644)
}

// ApplicationsWork returns the actions that wait until all works for the users of a lived-in cluster.
func ApplicationsWork(c *cluster.Cluster) []scenario.Action {
	var actions []scenario.Action
	for _, n := range c.Workers {
		if n.On() {
			actions = append(actions, scenario.Action{Node: n.Name, Until: "applications_work"})
		}
	}
	return actions
}
