// Package runner takes a scenario from a healthy cluster through its failure and
// coldplane's plan back to a healthy cluster.
package runner

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/node"
	"coldplane/lab/internal/programs"
	"coldplane/lab/internal/scenario"
)

// A Runner runs scenarios on one release.
type Runner struct {
	Release    *programs.Release
	Coldplane  string        // the program under test
	Out        string        // each scenario leaves its files in Out/VERSION/NAME
	Capture    bool          // stop after the first analysis
	Quiet      time.Duration // how long the second analysis may take to become quiet
	Reboot     bool          // between the fault and the analysis, in every scenario
	RebootLate bool          // between the analysis and the plan
	Cut        int           // cut off the plan after so many changes, or after EveryStep; 0 for never

	Form         Form // in which the plan is followed, unless it is cut off
	FromTerminal bool // analyze the scenario's terminal first, and a bundle only if the report asks for one
	Kill         bool // the script, in each step that changes something

	// Hold, if set, is called with the result while the cluster still runs.
	Hold func(c *cluster.Cluster, dir string, result error)
}

// A run is one scenario under way.
type run struct {
	*Runner
	*Session
	scenario *scenario.Scenario
	dir      string
}

// Run runs a scenario, and returns why it failed.
func (r *Runner) Run(ctx context.Context, s *scenario.Scenario) error {
	dir := filepath.Join(r.Out, r.Release.Version, s.Name)
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o755)); err != nil {
		return err
	}
	file, err := os.Create(filepath.Join(dir, "transcript.txt"))
	if err != nil {
		return err
	}
	defer file.Close()
	log := &transcript{w: file, start: time.Now()}
	log.heading("%s: %s", s.Name, s.About)
	c, err := cluster.Start(ctx, r.Release, s.Cluster, s.Options, r.Coldplane)
	if err != nil {
		log.heading("failed: %v", err)
		return err
	}
	err = (&run{Runner: r, Session: &Session{cluster: c, log: log}, scenario: s, dir: dir}).play(ctx)
	if err != nil {
		log.heading("failed: %v", err)
	} else {
		log.heading("passed")
	}
	if r.Hold != nil {
		r.Hold(c, dir, err)
	}
	return errors.Join(err, c.Close())
}

// A customized cluster has a second marker, a Secret that only the right key can read.
const (
	writeEncryptedMarker = `kubectl create secret generic marker --from-literal=written=yes
etcdctl get /registry/secrets/default/marker | grep -ao k8s:enc:aescbc`
	readEncryptedMarker = `kubectl --server "https://$HOSTNAME:6443" get secret marker`
)

func (r *run) play(ctx context.Context) error {
	s := r.scenario
	if err := r.Perform(ctx, "marker", scenario.Action{Run: writeMarker("marker")}); err != nil {
		return err
	}
	if s.Options.Has(cluster.Customized) {
		if err := r.Perform(ctx, "encrypted marker", scenario.Action{Run: writeEncryptedMarker}); err != nil {
			return err
		}
	}
	if s.Stages != nil {
		return r.playStages(ctx)
	}
	if err := r.TakeBaseline(ctx); err != nil {
		return err
	}
	if err := r.Perform(ctx, "break", s.Break...); err != nil {
		return err
	}
	if err := r.Perform(ctx, "wait", s.Wait...); err != nil {
		return err
	}
	if s.Reboot || r.Runner.Reboot {
		if err := r.Session.Reboot(ctx, s.OnBoot...); err != nil {
			return err
		}
	}
	if r.FromTerminal {
		if wantsBundle, err := r.beginWithTerminal(ctx); err != nil || !wantsBundle {
			return err
		}
	}
	calls, err := r.recordCalls(ctx, r.dir)
	if err != nil {
		return err
	}
	r.log.heading("first analysis")
	report, err := Analyze(ctx, r.cluster, r.Coldplane, r.dir)
	if err != nil {
		return err
	}
	if err := errors.Join(report.checkCalls(calls), report.checkNoInternalError()); err != nil {
		return err
	}
	if s.Expect.Advice != nil {
		return r.takeAdvice(ctx, report)
	}
	if s.Expect.Harmless {
		return errors.Join(report.checkHarmless(), r.Perform(ctx, "afterwards", s.Expect.Afterwards...))
	}
	if s.Expect.Plan == "" {
		return report.checkUntouched()
	}
	if err := report.checkCause(s.Expect); err != nil || r.Capture {
		return err
	}
	if err := report.choose(s.Expect.Choose); err != nil {
		return err
	}
	plan, err := report.printedPlan(s.Expect.Plan)
	if err != nil {
		return err
	}
	if err := r.Perform(ctx, "before the plan", s.Expect.First...); err != nil {
		return err
	}
	if r.RebootLate {
		if err := r.Session.Reboot(ctx, s.OnBoot...); err != nil {
			return err
		}
	}
	if err := r.followInForm(ctx, report, plan); err != nil {
		return err
	}
	return r.checkRecovered(ctx, plan)
}

func (r *run) checkRecovered(ctx context.Context, plan *Plan) error {
	checks := []scenario.Action{
		{Node: scenario.All, Until: "healthy"},
		{Node: scenario.All, Until: `kubectl --server "https://$HOSTNAME:6443" create configmap "write-$HOSTNAME-$RANDOM"`},
		{Node: scenario.All, Run: `kubectl --server "https://$HOSTNAME:6443" get configmap marker`},
	}
	if r.lateMarker && plan.Loses == "" {
		checks = append(checks, scenario.Action{Node: scenario.All, Run: "kubectl get configmap late-marker"})
	}
	if err := r.Perform(ctx, "after the plan", append(checks, ApplicationsWork(r.cluster)...)...); err != nil {
		return err
	}
	// The scenario's own checks may change the nodes, so they follow the comparison.
	unannounced, afterwards := r.CheckChanges(ctx, r.dir), r.scenario.Expect.Afterwards
	if r.scenario.Options.Has(cluster.Customized) {
		afterwards = append([]scenario.Action{{Node: scenario.All, Run: readEncryptedMarker}}, afterwards...)
	}
	if err := errors.Join(unannounced, r.Perform(ctx, "afterwards", afterwards...)); err != nil {
		return err
	}
	r.log.heading("second analysis")
	err := node.Retry(ctx, r.cluster.Nodes[0].Stretch(r.Quiet), 8*time.Second, func() error {
		report, err := Analyze(ctx, r.cluster, r.Coldplane, filepath.Join(r.dir, "after"))
		if err != nil {
			return err
		}
		if f, _ := report.Headline(); f.Reason != "" && f.Reason == r.scenario.Expect.Remains {
			report.Verdict.Incident = ""
		}
		report.Findings = slices.DeleteFunc(report.Findings, func(f Finding) bool { return f.Reason == r.scenario.Expect.Remains })
		return errors.Join(report.checkQuiet(), report.checkNoInternalError())
	})
	if err != nil {
		return fmt.Errorf("second analysis: %w", err)
	}
	return nil
}
