package settings

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/outcomes"
	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/series"
)

// undoLimit is how long a cluster may take to work again before a new one is cheaper.
const undoLimit = 90 * time.Second

type campaign series.Settings

// A record says what was done before a collection.
type record struct {
	Traits []cluster.Trait `json:"traits"`
	Change change          `json:"change"`
	outcomes.Observation
}

// Run takes the steps that the campaign's directory lacks. inOrder takes the changes one after the other, in place of the seed's.
func Run(ctx context.Context, c series.Settings, inOrder bool) error {
	// The other values are IPv4 addresses.
	return series.Run(ctx, c, series.DrawTraits(c.Seed, plan(c.Seed, c.Count, c.MaxDelay, inOrder), cluster.IPv6First), campaign(c).runSeries)
}

// List prints the changes that can be drawn.
func List(ctx context.Context, c series.Settings) error {
	running, all, err := campaign(c).start(ctx, nil)
	if err != nil {
		return err
	}
	for _, ch := range all {
		fmt.Fprintf(c.Progress, "%-7s %s\n", ch.Kind, ch)
	}
	return running.Close()
}

// start starts a cluster, and returns the changes that it allows and that were asked for.
func (c campaign) start(ctx context.Context, traits []cluster.Trait) (*cluster.Cluster, []change, error) {
	running, err := outcomes.Start(ctx, series.Settings(c), cluster.One, cluster.Options{Traits: traits}, functions)
	if err != nil {
		return nil, nil, err
	}
	all, err := catalog(ctx, running, c.Release)
	if all = slices.DeleteFunc(all, func(ch change) bool { return !c.Only.MatchString(ch.name()) }); err == nil && len(all) == 0 {
		err = fmt.Errorf("no change matches %q", c.Only)
	}
	if err != nil {
		return nil, nil, errors.Join(err, running.Close())
	}
	return running, all, nil
}

func (c campaign) runSeries(ctx context.Context, s series.Series[step]) (tried int, err error) {
	running, all, err := c.start(ctx, s.Traits)
	if err != nil {
		return len(s.Steps), err
	}
	defer func() { err = errors.Join(err, running.Close()) }()
	for i, st := range s.Steps {
		works, err := c.take(ctx, running, st, record{Traits: s.Traits, Change: st.pick(all)}, i < len(s.Steps)-1)
		if err != nil {
			fmt.Fprintf(c.Progress, "failed %s\n", st.Dir())
			return i + 1, fmt.Errorf("%s: %w", st.Dir(), err)
		}
		if !works {
			return i + 1, nil
		}
	}
	return len(s.Steps), nil
}

// take makes a change and observes the cluster. If it is needed again, take undoes the change and reports whether it works.
func (c campaign) take(ctx context.Context, running *cluster.Cluster, st step, r record, again bool) (bool, error) {
	began, dir := time.Now(), filepath.Join(c.Dir, st.Dir())
	transcript, err := series.Begin(dir)
	if err != nil {
		return false, err
	}
	defer transcript.Close()
	w := outcomes.Watch{Cluster: running, Session: runner.NewSession(running, transcript)}
	if err := w.Session.TakeBaseline(ctx); err != nil {
		return false, err
	}
	if err := w.Run(ctx, r.Change.String(), r.Change.Node, r.Change.script); err != nil {
		return false, err
	}
	if r.Observation, err = w.Observe(ctx, outcomes.Collection{Coldplane: c.Coldplane, Dir: dir, Delay: st.delay, OnlyIfBroken: !st.collect}); err != nil {
		return false, err
	}
	if err := series.Finish(dir, r); err != nil {
		return false, err
	}
	fmt.Fprintf(c.Progress, "done   %s %4.0fs %s: %s\n", st.Dir(), time.Since(began).Seconds(), r.Change, r.Observation)
	if !again || w.Run(ctx, "undo", r.Change.Node, "within 20 repair") != nil {
		return false, nil
	}
	defer w.Tidy(ctx)
	return w.Await(ctx, undoLimit) == nil, nil
}
