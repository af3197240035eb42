package bloat

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/scenario"
	"coldplane/lab/internal/series"
)

// A record is a trial whose etcd was full.
type record struct {
	Load
	Failure string `json:"failure,omitempty"` // of the plan, or of the writes after it
}

// Run makes the trials that the campaign's directory lacks.
func Run(ctx context.Context, c series.Settings) error {
	all, err := plan(c)
	if err != nil {
		return err
	}
	return series.Run(ctx, c, all, func(ctx context.Context, s series.Series[Load]) (int, error) {
		if err := try(ctx, c, s.Steps[0], s.Traits); err != nil {
			return 1, fmt.Errorf("%s: %w", s.Steps[0].Dir(), err)
		}
		return 1, nil
	})
}

// countObjects prints how many of the generator's objects exist.
const countObjects = `etcdctl get --prefix --keys-only /registry/ | sed -n '\|/` + prefix + `[0-9]*$|p' | wc -l`

// try returns an error only if it could not fill etcd and collect. All later failures count against coldplane.
func try(ctx context.Context, c series.Settings, l Load, traits []cluster.Trait) (err error) {
	began, dir := time.Now(), filepath.Join(c.Dir, l.Dir())
	k, kindErr := l.kind()
	load, loadErr := json.Marshal(l)
	transcript, err := series.Begin(dir)
	if err := errors.Join(kindErr, loadErr, err); err != nil {
		return err
	}
	defer transcript.Close()
	options := cluster.Options{EtcdQuota: l.Quota, Traits: traits}
	if k.compactionOff {
		options.APIServerFlags = map[string]string{"etcd-compaction-interval": "0s"}
	}
	running, err := cluster.Start(ctx, c.Release, l.Cluster, options, c.Coldplane)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, running.Close()) }()
	session, fill := runner.NewSession(running, transcript), fmt.Sprintf("lab fill '%s'", load)
	err = session.Perform(ctx, "fill", scenario.Action{Baseline: true}, scenario.Action{Run: fill}, scenario.Action{Until: "etcdctl alarm list | grep NOSPACE"})
	if err == nil {
		err = errors.Join(runner.Collect(ctx, running, dir), session.Perform(ctx, "count", scenario.Action{Run: countObjects + " | tee $shared/objects"}))
	}
	if err != nil {
		return err
	}
	failure := repair(ctx, session, c.Coldplane, dir)
	if failure == nil {
		failure = session.Perform(ctx, "after the plan", scenario.Action{Run: fill + " --tenth"},
			scenario.Action{Run: "alarms=$(etcdctl alarm list)\ntest -z \"$alarms\""},
			scenario.Action{Run: `test "$(` + countObjects + `)" -ge "$(cat $shared/objects)"`},
			scenario.Action{Node: scenario.All, Run: `[[ $(ps -wwo args= -C kube-apiserver) != *compaction-interval=0* ]]`})
	}
	if failure == nil {
		failure = session.CheckChanges(ctx, dir)
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	r := record{Load: l}
	if failure != nil {
		r.Failure = failure.Error()
	}
	fmt.Fprintf(c.Progress, "ran %-22s %-5s %7d bytes %4.0fs %s\n", l.Dir(), l.Cluster, l.Size, time.Since(began).Seconds(), r.Failure)
	return series.Finish(dir, r)
}

// repair runs every step of the printed plan, the optional ones too.
func repair(ctx context.Context, session *runner.Session, coldplane, dir string) error {
	report, err := runner.AnalyzeBundles(ctx, coldplane, dir)
	if err != nil {
		return err
	}
	if !report.HasPlan() {
		return errors.New("no plan")
	}
	printed, err := report.PrintedPlan()
	if err != nil {
		return err
	}
	return session.Follow(ctx, printed, nil)
}
