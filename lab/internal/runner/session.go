package runner

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"time"

	"golang.org/x/sync/errgroup"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/node"
	"coldplane/lab/internal/scenario"
)

// untilLimit is how long a condition is waited for.
const untilLimit = 3 * time.Minute

// A Session acts on a running cluster and keeps a transcript.
type Session struct {
	cluster    *cluster.Cluster
	log        *transcript
	lateMarker bool
	changes    changes
}

// NewSession returns a session whose transcript goes to w.
func NewSession(c *cluster.Cluster, w io.Writer) *Session {
	return &Session{cluster: c, log: &transcript{w: w, start: time.Now()}}
}

// Perform does actions in order, and each on all of its nodes at once.
func (r *Session) Perform(ctx context.Context, title string, actions ...scenario.Action) error {
	if len(actions) > 0 {
		r.log.heading("%s", title)
	}
	for _, a := range actions {
		if a.Baseline {
			if err := r.TakeBaseline(ctx); err != nil {
				return err
			}
			continue
		}
		nodes := r.cluster.Live()
		if a.Node != scenario.All {
			nodes = []*node.Node{r.cluster.Node(cmp.Or(a.Node, "cp1"))}
		}
		var g errgroup.Group
		for _, n := range nodes {
			g.Go(func() error { return r.act(ctx, n, a) })
		}
		if err := g.Wait(); err != nil {
			return fmt.Errorf("%s: %w", title, err)
		}
	}
	return nil
}

func (r *Session) act(ctx context.Context, n *node.Node, a scenario.Action) error {
	script, limit := a.Run, time.Duration(0)
	switch {
	case a.PowerOff:
		r.log.command(n.Name, "(powered off)", "")
		return n.PowerOff()
	case a.PowerOn:
		r.log.command(n.Name, "(powered on)", "")
		if n.Machine != nil {
			n.Machine.Hardware = a.Hardware
		}
		return n.PowerOn(ctx)
	case a.AttachDisk:
		r.log.command(n.Name, "(disk attached)", "")
		return n.Machine.AttachEtcdDisk()
	case a.LateMarker:
		script, r.lateMarker = writeMarker("late-marker"), true
	case a.Until != "":
		script, limit = a.Until, n.Stretch(untilLimit)
	}
	ctx, cancel := context.WithTimeout(ctx, n.Stretch(commandLimit))
	defer cancel()
	var output string
	err := node.Retry(ctx, limit, time.Second, func() (err error) {
		output, err = n.Run(ctx, cluster.Script(script))
		return err
	})
	r.log.command(n.Name, script, output)
	return err
}

func writeMarker(name string) string {
	return "kubectl create configmap " + name + " --from-literal=written=yes"
}

// Note adds a heading to the transcript.
func (r *Session) Note(format string, args ...any) { r.log.heading(format, args...) }
