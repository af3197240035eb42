package outcomes

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/series"
	"coldplane/lab/internal/verdict"
)

const (
	// MinDelay is the shortest time between a change and the first check.
	MinDelay = 20 * time.Second
	// RepairLimit is how long a cluster may take to work after a plan or a procedure.
	RepairLimit = 3 * time.Minute
	// patience is how long a check may fail after the delay: a restart, and the leases that must run out.
	patience = 90 * time.Second
)

// An Observation is what the lab saw after a change.
type Observation struct {
	Delay string `json:"delay"`
	// Failing are the checks that failed both before and after the collection.
	Failing []string `json:"failing,omitempty"`
	// CommandFailed says that a kubeadm command failed, and that its output is beside the bundles.
	CommandFailed bool `json:"commandFailed,omitempty"`
	// Unsteady says that some check failed, but none both times.
	Unsteady bool `json:"unsteady,omitempty"`
	// Skipped says that nothing broke, and nothing was collected.
	Skipped bool `json:"skipped,omitempty"`
	// Uncollected is the error of a node that gave no bundle.
	Uncollected string          `json:"uncollected,omitempty"`
	Repair      *verdict.Repair `json:"repair,omitempty"` // nil unless a plan was printed
	SecretsLost bool            `json:"secretsLost,omitempty"`
}

// Broken reports whether the change counts as a fault.
func (o Observation) Broken() bool { return len(o.Failing) > 0 || o.CommandFailed }

func (o Observation) String() string {
	switch {
	case o.Broken():
		return strings.TrimSpace(fmt.Sprintf("broken (%d checks) %s", len(o.Failing), o.Repair))
	case o.Unsteady:
		return "unsteady"
	}
	return "harmless"
}

// A Collection says when and where to collect.
type Collection struct {
	Coldplane, Dir string
	Delay          time.Duration
	OnlyIfBroken   bool
}

// Observe waits, checks, collects and checks again. If something is broken, it runs the report's plans.
func (w Watch) Observe(ctx context.Context, c Collection) (o Observation, err error) {
	logs, _ := filepath.Glob(filepath.Join(c.Dir, runner.CommandLogs))
	o = Observation{Delay: c.Delay.String(), CommandFailed: len(logs) > 0}
	if err := series.Sleep(ctx, c.Delay); err != nil {
		return o, err
	}
	before, after, err := w.collect(ctx, c, &o)
	if err == nil && len(after.failing) > 0 && !o.CommandFailed && !slices.ContainsFunc(before, func(f string) bool { return slices.Contains(after.failing, f) }) {
		before, after, err = w.collect(ctx, c, &o) // it may have begun only now, as when a Node turns NotReady
	}
	if err != nil || o.Skipped {
		return o, err
	}
	o.Unsteady = len(before)+len(after.failing) > 0
	if o.Failing, err = w.confirmed(ctx, slices.DeleteFunc(before, func(f string) bool { return !slices.Contains(after.failing, f) })); err != nil || !o.Broken() {
		return o, err
	}
	o.Unsteady = false
	report, err := runner.AnalyzeBundles(ctx, c.Coldplane, c.Dir)
	if err != nil || !report.HasPlan() {
		return o, err
	}
	looks := []state{after} // the last one is still true when the plan begins
	asked := false
	o.Repair, err = verdict.Follow(ctx, w.Session, report, verdict.Checks{
		Working: func() ([]string, error) {
			if !asked {
				asked = true
				return after.working, nil
			}
			s, err := w.look(ctx)
			looks = append(looks, s)
			return s.working, err
		},
		AllWork: func() error { return w.Await(ctx, RepairLimit) },
	})
	if err != nil {
		return o, err
	}
	o.SecretsLost = len(looks) > 1 && secretsLost(looks[0].working, looks[1].working)
	return o, ctx.Err() // an interrupted plan has not failed
}

// collect returns the checks that failed before a collection, and the state after it.
func (w Watch) collect(ctx context.Context, c Collection, o *Observation) (before []string, after state, err error) {
	before, err = w.settle(ctx, patience)
	earlier, _ := filepath.Glob(filepath.Join(c.Dir, "*.tar.zst"))
	if o.Skipped = c.OnlyIfBroken && len(before) == 0 && !o.CommandFailed && earlier == nil; err != nil || o.Skipped {
		return nil, after, err
	}
	for _, file := range earlier {
		if err := os.Remove(file); err != nil {
			return nil, after, err
		}
	}
	if err := runner.Collect(ctx, w.Cluster, c.Dir); err != nil {
		// A node that was reset may have nothing to collect.
		if bundles, _ := filepath.Glob(filepath.Join(c.Dir, "*.tar.zst")); len(bundles) == 0 {
			return nil, after, err
		}
		o.Uncollected = err.Error()
	}
	after, err = w.look(ctx)
	return before, after, err
}

// confirmed returns some checks if one of them also fails when it runs alone. On a busy host, they time out when all run at once.
func (w Watch) confirmed(ctx context.Context, failing []string) ([]string, error) {
	for _, check := range failing {
		if passes, err := w.passes(ctx, check); err != nil || !passes {
			return failing, err
		}
	}
	return nil, nil
}

// secretsLost compares the functions that work before and after a plan. Secrets are lost if a
// node could read them and cannot now, or if the plan has brought back an API server that cannot.
func secretsLost(before, after []string) bool {
	for _, function := range slices.Concat(before, after) {
		node, _, _ := strings.Cut(function, "/")
		secrets, api := node+"/secrets_readable", node+"/api_ready"
		if !slices.Contains(after, secrets) && (slices.Contains(before, secrets) || slices.Contains(after, api) && !slices.Contains(before, api)) {
			return true
		}
	}
	return false
}
