// Package outcomes decides by the lab's own checks whether a change broke a cluster, collects,
// runs the printed plan and judges the reports. The procedures and the settings share it.
package outcomes

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"coldplane/lab/internal/bench"
	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/node"
	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/scenario"
	"coldplane/lab/internal/series"
)

//go:embed checks.sh
var checks string

// Start starts a lived-in cluster and notes what the checks expect of it. Its scripts can use more functions.
func Start(ctx context.Context, c series.Settings, kind cluster.Kind, o cluster.Options, more string) (*cluster.Cluster, error) {
	running, err := bench.Start(ctx, c, kind, o, checks, more)
	if err != nil {
		return nil, err
	}
	if _, err := running.Nodes[0].Run(ctx, cluster.Script(bench.Script("note_cluster"))); err != nil {
		return nil, errors.Join(err, running.Close())
	}
	return running, nil
}

// A Watch checks a cluster, and writes what fails to a transcript.
type Watch struct {
	Cluster *cluster.Cluster
	Session *runner.Session
}

// Run runs lines on a node, with the functions of the bench and the checks.
func (w Watch) Run(ctx context.Context, title, node, lines string) error {
	return w.Session.Perform(ctx, title, scenario.Action{Node: node, Run: bench.Script(lines)})
}

// A state has the functions, each as NODE/FUNCTION.
type state struct{ working, failing []string }

// looking limits the control plane nodes, of all clusters, that run their checks at once. More would make them time out.
var looking = make(chan struct{}, max(runtime.NumCPU()/2, 1))

// busyTime is how long a node's checks need the CPU. Those that take longer are waiting for their timeouts.
const busyTime = 3 * time.Second

// look runs every check once, on the nodes that are on.
func (w Watch) look(ctx context.Context) (s state, err error) {
	if _, err := w.Cluster.Nodes[0].Run(ctx, cluster.Script(bench.Script("hand_out_kubeconfig"))); err != nil {
		return s, err
	}
	var mu sync.Mutex
	err = w.Cluster.EachWithWorkers(func(n *node.Node) error {
		if !n.On() {
			return nil
		}
		if n.Name != cluster.Worker { // whose checks mostly wait
			looking <- struct{}{}
			leave := sync.OnceFunc(func() { <-looking })
			defer leave()
			defer time.AfterFunc(busyTime, leave).Stop()
		}
		out, err := n.Run(ctx, cluster.Script(bench.Script("echo $functions; working_functions")))
		all, working, _ := strings.Cut(out, "\n")
		mu.Lock()
		defer mu.Unlock()
		for _, function := range strings.Fields(all) {
			if slices.Contains(strings.Fields(working), function) {
				s.working = append(s.working, n.Name+"/"+function)
			} else {
				s.failing = append(s.failing, n.Name+"/"+function)
			}
		}
		return err
	})
	slices.Sort(s.working)
	slices.Sort(s.failing)
	w.Session.Note("checks that fail: %v", s.failing)
	return s, err
}

// settle repeats the checks until all pass or the time is up, and returns those that failed last.
// It waits for one failing check at a time, because all of them together would overload the host.
func (w Watch) settle(ctx context.Context, limit time.Duration) ([]string, error) {
	end := time.Now().Add(limit)
	for awaited := basics; ; {
		for _, check := range awaited {
			if err := w.awaitCheck(ctx, check, end); err != nil {
				return nil, err
			}
		}
		s, err := w.look(ctx)
		if err != nil || len(s.failing) == 0 || time.Now().After(end) {
			return s.failing, err
		}
		awaited = s.failing[:1]
	}
}

// basics are the checks without which most others fail too.
var basics = []string{"cp1/api_ready", "cp1/controllers_lead", "cp1/scheduler_leads"}

// awaitCheck repeats one check until it passes, or until a time.
func (w Watch) awaitCheck(ctx context.Context, check string, end time.Time) error {
	for time.Now().Before(end) {
		if passes, err := w.passes(ctx, check); err != nil || passes {
			return err
		}
		if err := series.Sleep(ctx, 4*time.Second); err != nil {
			return err
		}
	}
	return nil
}

// passes runs one check, given as NODE/FUNCTION.
func (w Watch) passes(ctx context.Context, check string) (bool, error) {
	name, function, _ := strings.Cut(check, "/")
	working, err := w.Cluster.Node(name).Run(ctx, cluster.Script(bench.Script("functions="+function+"; working_functions")))
	return working != "", err
}

// Await returns an error unless all checks pass within a time.
func (w Watch) Await(ctx context.Context, limit time.Duration) error {
	failing, err := w.settle(ctx, limit)
	if err == nil && len(failing) > 0 {
		err = fmt.Errorf("these checks fail: %v", failing)
	}
	return err
}

// Tidy deletes what the checks have created, if the cluster lets it.
func (w Watch) Tidy(ctx context.Context) { _ = w.Run(ctx, "tidy", "cp1", "tidy_attempts") }
