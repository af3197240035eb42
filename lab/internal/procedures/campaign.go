package procedures

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/command"
	"coldplane/lab/internal/node"
	"coldplane/lab/internal/outcomes"
	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/series"
)

// Options say which procedures are followed, and how.
type Options struct {
	HeldOut   bool // those of held-out.yaml too
	NoMistake bool // each once, as it is written
}

type campaign series.Settings

// A record says what was done before a collection.
type record struct {
	Cluster   cluster.Kind    `json:"cluster"`
	Traits    []cluster.Trait `json:"traits"`
	Procedure string          `json:"procedure"`
	Mistake   mistake         `json:"mistake"`
	Ended     string          `json:"ended,omitempty"` // the step at which kubeadm failed
	outcomes.Observation
}

// Run makes the collections that the campaign's directory lacks.
func Run(ctx context.Context, c series.Settings, o Options) error {
	procedures, err := load(o.HeldOut)
	if err != nil {
		return err
	}
	procedures = slices.DeleteFunc(procedures, func(p *Procedure) bool { return !p.keepOnly(c.Only) })
	if len(procedures) == 0 {
		return fmt.Errorf("no procedure matches %q", c.Only)
	}
	all := rehearsal(procedures)
	if !o.NoMistake {
		all = plan(withAThirdHeldOut(procedures, c.Seed), c.Seed, c.Count, c.MaxDelay)
	}
	// The steps know only IPv4 addresses.
	return series.Run(ctx, c, series.DrawTraits(c.Seed, all, cluster.IPv6First), campaign(c).runSeries)
}

func (c campaign) runSeries(ctx context.Context, s series.Series[run]) (tried int, err error) {
	options := cluster.Options{Traits: s.Traits, PreviousMinor: s.Steps[0].PreviousMinor}
	running, err := outcomes.Start(ctx, series.Settings(c), s.Kind, options, functions)
	if err != nil {
		return len(s.Steps), err
	}
	defer func() { err = errors.Join(err, running.Close()) }()
	for i, r := range s.Steps {
		if err := c.take(ctx, running, s, r); err != nil {
			fmt.Fprintf(c.Progress, "failed    %s\n", r.Dir())
			return i + 1, fmt.Errorf("%s: %w", r.Dir(), err)
		}
	}
	return len(s.Steps), nil
}

// take follows a procedure and observes the cluster. Without a mistake, it must work.
func (c campaign) take(ctx context.Context, running *cluster.Cluster, s series.Series[run], r run) error {
	began, dir := time.Now(), filepath.Join(c.Dir, r.Dir())
	transcript, err := series.Begin(dir)
	if err != nil {
		return err
	}
	defer transcript.Close()
	w := outcomes.Watch{Cluster: running, Session: runner.NewSession(running, transcript)}
	done := record{Cluster: s.Kind, Traits: s.Traits, Procedure: r.Name, Mistake: r.mistake}
	if _, err := r.perform(ctx, w, acts(r.Prepare, s.Kind, mistake{Kind: none}), dir); err != nil {
		return err
	}
	if err := w.Session.TakeBaseline(ctx); err != nil {
		return err
	}
	if done.Ended, err = r.perform(ctx, w, acts(r.Steps, s.Kind, r.mistake), dir); err != nil {
		return err
	}
	if err := r.conclude(ctx, running); err != nil {
		return err
	}
	if r.mistake.Kind == none {
		done.Skipped, err = true, w.Await(ctx, outcomes.RepairLimit)
		w.Tidy(ctx)
	} else {
		done.Observation, err = w.Observe(ctx, outcomes.Collection{Coldplane: c.Coldplane, Dir: dir, Delay: r.delay})
	}
	if err != nil {
		return err
	}
	fmt.Fprintf(c.Progress, "done      %-44s %-5s %4.0fs %v %s\n", r.Dir(), s.Kind, time.Since(began).Seconds(), s.Traits, done.Observation)
	return series.Finish(dir, done)
}

// perform does acts in order, and writes a Secret after each. Once astray, the operator overlooks
// failures, except one of kubeadm: its output is moved to dir, and its step is the last and is returned.
func (r run) perform(ctx context.Context, w outcomes.Watch, all []act, dir string) (ended string, err error) {
	for _, a := range all {
		if err := w.Run(ctx, a.step, a.node, r.Functions+a.run); err != nil && (!a.astray || ctx.Err() != nil) {
			return "", err
		}
		logs, _ := filepath.Glob(w.Cluster.Shared(runner.CommandLogs))
		if len(logs) > 0 && !a.astray {
			said, _ := os.ReadFile(logs[0])
			return "", fmt.Errorf("%s: kubeadm failed without a mistake:\n%s", a.step, command.Tail(string(said)))
		} else if len(logs) > 0 {
			return a.step, command.Run(ctx, "mv", append(logs, dir)...)
		}
		if !r.Rewinds && a.node != cluster.Worker {
			_ = w.Run(ctx, "a user writes a Secret", a.node, "write_secret") // only one that was written is expected
		}
	}
	return "", nil
}

// conclude switches a retired node off, and lets plans find the nodes by the names that they have now.
func (r run) conclude(ctx context.Context, running *cluster.Cluster) error {
	return running.EachWithWorkers(func(n *node.Node) error {
		if n.Name == r.Retires {
			return n.PowerOff()
		}
		name, err := n.Run(ctx, "hostname")
		_, n.Domain, _ = strings.Cut(strings.TrimSpace(name), ".")
		return err
	})
}
