// Package walks does what an operator might, in a random order, and analyzes the cluster after each action.
// It then follows coldplane's advice, and judges by the actions, its own probes and marker objects alone.
package walks

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/command"
	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/series"
)

// quota is small, so that etcd is quick to fill and to collect.
const quota = 16 << 20

// Options say which walks are taken.
type Options struct {
	List    bool     // print them, and take none
	Replay  []int    // only those with these numbers, even if they are complete
	Actions []string // one walk with these actions
	Three   bool     // that walk has three nodes
}

func (o Options) walks(c series.Settings) ([]walk, error) {
	switch {
	case o.Actions != nil:
		w, err := compose(c.Seed, o.Three, o.Actions)
		return []walk{w}, err
	case o.Replay != nil:
		return slices.DeleteFunc(draw(c.Seed, slices.Max(o.Replay)), func(w walk) bool { return !slices.Contains(o.Replay, w.number) }), nil
	}
	return slices.DeleteFunc(draw(c.Seed, c.Count), func(w walk) bool { return !c.Only.MatchString(w.String()) }), nil
}

// Run takes the walks that the campaign's directory lacks.
func Run(ctx context.Context, c series.Settings, o Options) error {
	walks, err := o.walks(c)
	if err != nil {
		return err
	}
	if o.List {
		for _, w := range walks {
			fmt.Fprintln(c.Progress, w)
		}
		return nil
	}
	// All walks test the same program, even if it is built again meanwhile.
	private, err := os.MkdirTemp("", "lab-walks")
	if err != nil {
		return err
	}
	defer os.RemoveAll(private)
	program := filepath.Join(private, "coldplane")
	if err := command.Run(ctx, "install", c.Coldplane, program); err != nil {
		return err
	}
	c.Coldplane, c.HostRuntime, c.Again = program, true, o.Replay != nil || o.Actions != nil
	var all []series.Series[walk]
	for _, w := range walks {
		all = append(all, series.Series[walk]{Kind: w.kind, Steps: []walk{w}})
	}
	return series.Run(ctx, c, all, func(ctx context.Context, s series.Series[walk]) (int, error) {
		w := s.Steps[0]
		if err := take(ctx, c, w); err != nil {
			fmt.Fprintf(c.Progress, "unfinished %s\n", w)
			return 1, fmt.Errorf("%s: %w", w.Dir(), err)
		}
		return 1, nil
	})
}

func take(ctx context.Context, c series.Settings, w walk) (err error) {
	began, dir := time.Now(), filepath.Join(c.Dir, w.Dir())
	transcript, err := series.Begin(dir)
	if err != nil {
		return err
	}
	defer transcript.Close()
	running, err := cluster.Start(ctx, c.Release, w.kind, cluster.Options{EtcdQuota: quota}, c.Coldplane)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, running.Close()) }()
	o := operator{cluster: running, session: runner.NewSession(running, transcript), coldplane: c.Coldplane, dir: dir}
	if err := o.walk(ctx, w.actions); err != nil {
		return err
	}
	done := record{Seconds: int(time.Since(began).Seconds()), Stages: o.stages}
	fmt.Fprintf(c.Progress, "done %4ds %s; broken laws: %v\n", done.Seconds, w, newResult(dir, done).broken())
	return series.Finish(dir, done)
}
