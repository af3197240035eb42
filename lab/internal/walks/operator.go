package walks

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/scenario"
)

var (
	//go:embed functions.sh
	actionFunctions string
	//go:embed probes.sh
	probeFunctions string
)

// script returns a script that can use the functions of both files.
func script(lines string) string { return ". $shared/walks.sh; " + lines }

// An operator takes one walk on a running cluster.
type operator struct {
	cluster        *cluster.Cluster
	session        *runner.Session
	coldplane, dir string

	stages    []stage
	report    *runner.Report // of the last collection
	disturbed time.Time      // when something was last started or stopped
}

func (o *operator) last() stage { return o.stages[len(o.stages)-1] }

// walk returns an error only if the lab fails. An action or a plan that fails is part of the record.
func (o *operator) walk(ctx context.Context, actions []action) error {
	if err := o.prepare(ctx); err != nil {
		return err
	}
	for _, a := range actions {
		if err := o.act(ctx, a); err != nil {
			return err
		}
	}
	if len(o.cluster.Live()) == 0 {
		if err := o.act(ctx, action{Name: powerOn, On: o.awaited()}); err != nil {
			return err
		}
	}
	if err := o.takeAdvice(ctx); err != nil || o.last().Later.failures() != nil {
		return err
	}
	failure := o.session.Perform(ctx, "rewrite",
		scenario.Action{Node: scenario.All, Run: script("within 20 kubectl create configmap written-on-$HOSTNAME; fetch_kubeadm_config")},
		scenario.Action{Node: scenario.All, Run: script("applying write_manifests")})
	return o.observe(ctx, stage{Name: "rewrite", Rewrite: true}, failure)
}

func (o *operator) prepare(ctx context.Context) error {
	if err := os.WriteFile(o.cluster.Shared("walks.sh"), []byte(actionFunctions+probeFunctions), 0o644); err != nil {
		return err
	}
	return o.session.Perform(ctx, "prepare",
		scenario.Action{Node: scenario.All, Run: "fetch_kubeadm_config"},
		scenario.Action{Run: "make_ssh_key"}, scenario.Action{Node: scenario.All, Run: o.onBoot()},
		scenario.Action{Run: script(fmt.Sprintf("keep_credentials; note_members; write_marker %s; save_snapshot; write_marker %s", firstMarkers[0], firstMarkers[1]))})
}

// onBoot returns the script that lets plans copy between the nodes, if there are several.
func (o *operator) onBoot() string {
	if len(o.cluster.Nodes) == 1 {
		return "true"
	}
	return "allow_ssh"
}

func (o *operator) act(ctx context.Context, a action) error {
	var failure error
	if a.Run != "" {
		failure = o.session.Perform(ctx, a.Name, scenario.Action{Node: a.Node, Run: script(a.Run)})
	}
	if err := o.power(ctx, a.Off, a.On); err != nil {
		return err
	}
	return o.observe(ctx, stage{Name: a.Name, Action: &a}, failure)
}

func (o *operator) power(ctx context.Context, off, on []string) error {
	var all []scenario.Action
	for _, name := range off {
		all = append(all, scenario.Action{Node: name, PowerOff: true})
	}
	for _, name := range on {
		all = append(all, scenario.Action{Node: name, PowerOn: true}, scenario.Action{Node: name, Run: o.onBoot()})
	}
	return o.session.Perform(ctx, "power", all...)
}

// observe completes a stage once the cluster has settled, and leaves its files in a directory of its own.
func (o *operator) observe(ctx context.Context, s stage, failure error) (err error) {
	s.Name = fmt.Sprintf("%02d-%s", len(o.stages)+1, s.Name)
	if failure != nil {
		s.Error = failure.Error()
		o.session.Note("failed: %v", failure)
	}
	var known probes
	if s.Action == nil || !s.Action.Passive {
		o.disturbed = time.Now()
	} else if len(o.stages) > 0 && !o.last().changed() {
		known = o.last().Later
	}
	if s.Probes, err = settle(ctx, o.cluster, o.disturbed, known, s.Action == nil && failure == nil); err != nil {
		return err
	}
	o.session.Note("%s has settled, with the failures %q and the markers %v", s.Name, s.Probes.failures(), s.Probes.served())
	dir := filepath.Join(o.dir, s.Name)
	s.Later, s.Stores = s.Probes, findStores(o.cluster)
	if len(s.Probes) > 0 && !s.Rewrite {
		if err := o.collect(ctx, &s, dir); err != nil {
			return err
		}
	}
	o.stages = append(o.stages, s)
	data, err := json.MarshalIndent(s, "", " ")
	return errors.Join(err, ctx.Err(), os.MkdirAll(dir, 0o755), os.WriteFile(filepath.Join(dir, "stage.json"), data, 0o644))
}

func (o *operator) collect(ctx context.Context, s *stage, dir string) (err error) {
	failure := runner.Collect(ctx, o.cluster, dir, "--rate=0")
	if s.Later, err = probe(ctx, o.cluster, o.disturbed); err != nil {
		return err
	}
	if o.report, s.Said = analyze(ctx, o.coldplane, dir); failure != nil {
		s.Said.Errors = append(s.Said.Errors, "collect "+failure.Error())
	}
	o.session.Note("coldplane says %s: %s", s.Said.Control, s.Said.Headline)
	return nil
}
