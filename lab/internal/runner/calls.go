package runner

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/scenario"
)

// recordCalls returns what works for the users of a lived-in cluster, by the lab's own calls, and
// leaves that in dir/calls.txt. It does nothing without a worker that is on.
func (r *Session) recordCalls(ctx context.Context, dir string) (string, error) {
	n := r.cluster.Node(cluster.Worker)
	if n == nil || !n.On() {
		return "", nil
	}
	r.log.heading("calls")
	output, err := n.Run(ctx, cluster.Script("what_works"))
	r.log.command(n.Name, "what_works", output)
	if err != nil {
		return "", err
	}
	return output, os.WriteFile(filepath.Join(dir, "calls.txt"), []byte(output), 0o644)
}

// callOfRow names the lab's call for each row of a report that says what users can still do.
var callOfRow = map[string]string{"running pods": "pods_run", "Services": "services_work", "cluster DNS": "dns_works", "kubectl": "kubectl_works", "new pods": "new_pods_start"}

// checkCalls checks that the report agrees with the lab's calls wherever it says anything.
func (r *Report) checkCalls(calls string) (err error) {
	for _, row := range r.Facts.Matrix.Rows {
		call, ok := callOfRow[row.Name]
		if !ok || calls == "" {
			continue
		}
		if works := regexp.MustCompile(call + ` +yes`).MatchString(calls); works != (row.State == "alive") {
			err = errors.Join(err, fmt.Errorf("the report has %q as %s, but %s is %t", row.Name, row.State, call, works))
		}
	}
	return err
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
