package faults

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"coldplane/lab/internal/bench"
	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/scenario"
	"coldplane/lab/internal/series"
	"coldplane/lab/internal/verdict"
)

type campaign series.Settings

// A record says what was done before a collection.
type record struct {
	Cluster cluster.Kind    `json:"cluster"`
	Traits  []cluster.Trait `json:"traits"`
	Decoy   change          `json:"decoy"`
	Faults  []change        `json:"faults"`
	Delay   string          `json:"delay"`
	Reboot  bool            `json:"reboot,omitempty"`
	Broken  bool            `json:"broken"`           // a function failed, both before and after the collection
	Repair  *verdict.Repair `json:"repair,omitempty"` // nil unless a plan was printed
}

// A change is a way, applied to a dependency.
type change struct {
	Way        string     `json:"way"`
	Node       string     `json:"node"`
	Dependency dependency `json:"dependency"`
}

func (c change) String() string { return fmt.Sprintf("%s on %s: %s", c.Way, c.Node, c.Dependency) }

// script returns a script that can use the inventory, the functions that break, and the values of a dependency.
func script(d dependency, lines string) string {
	return bench.Script(string(d) + "\n" + lines)
}

// Run makes the collections that the campaign's directory lacks.
func Run(ctx context.Context, c series.Settings) error {
	all, err := drawSeries(c)
	if err != nil {
		return err
	}
	return series.Run(ctx, c, all, campaign(c).runSeries)
}

func drawSeries(c series.Settings) ([]series.Series[step], error) {
	ways, decoys, err := loadWays()
	if err != nil {
		return nil, err
	}
	ways = slices.DeleteFunc(ways, func(w *Way) bool { return !c.Only.MatchString(w.Name) })
	if len(ways) == 0 {
		return nil, fmt.Errorf("no way of breaking matches %q", c.Only)
	}
	// The inventory and the ways know only IPv4 addresses.
	return series.DrawTraits(c.Seed, plan(ways, decoys, c.Seed, c.Count, c.MaxDelay), cluster.IPv6First), nil
}

// List prints the faults that can be drawn for a cluster of one node.
func List(ctx context.Context, c series.Settings) (err error) {
	ways, _, err := loadWays()
	if err != nil {
		return err
	}
	running, err := campaign(c).start(ctx, cluster.One, nil)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, running.Close()) }()
	for _, w := range ways {
		all, err := dependencies(ctx, running, draw{Way: w, node: "cp1"})
		if err != nil {
			return err
		}
		for _, d := range all {
			fmt.Fprintln(c.Progress, w.Name, d)
		}
	}
	return nil
}

func (c campaign) start(ctx context.Context, kind cluster.Kind, traits []cluster.Trait) (*cluster.Cluster, error) {
	return bench.Start(ctx, series.Settings(c), kind, cluster.Options{Traits: traits})
}

func dependencies(ctx context.Context, running *cluster.Cluster, d draw) ([]dependency, error) {
	out, err := running.Node(d.node).Run(ctx, cluster.Script(script("", "set +e; { "+d.Each+"; } 2>/dev/null")))
	var all []dependency
	for line := range strings.Lines(out) {
		all = append(all, dependency(strings.TrimSpace(line)))
	}
	if len(all) == 0 {
		return nil, errors.Join(fmt.Errorf("%s has nothing for the way %s", d.node, d.Name), err)
	}
	return all, nil
}

func (c campaign) runSeries(ctx context.Context, s series.Series[step]) (tried int, err error) {
	running, err := c.start(ctx, s.Kind, s.Traits)
	if err != nil {
		return len(s.Steps), err
	}
	defer func() { err = errors.Join(err, running.Close()) }()
	for i, st := range s.Steps {
		repaired, err := c.take(ctx, running, s, st, i < len(s.Steps)-1)
		if err != nil {
			fmt.Fprintf(c.Progress, "failed    %s\n", st.Dir())
			return i + 1, fmt.Errorf("%s: %w", st.Dir(), err)
		}
		if !repaired {
			return i + 1, nil
		}
	}
	return len(s.Steps), nil
}

// take breaks a cluster and collects. If it is needed again, take undoes all changes and reports whether it works.
func (c campaign) take(ctx context.Context, running *cluster.Cluster, s series.Series[step], st step, again bool) (bool, error) {
	began, dir := time.Now(), filepath.Join(c.Dir, st.Dir())
	transcript, err := series.Begin(dir)
	if err != nil {
		return false, err
	}
	defer transcript.Close()
	session := runner.NewSession(running, transcript)
	r := record{Cluster: s.Kind, Traits: s.Traits, Delay: st.delay.String(), Reboot: st.reboot}
	if r.Decoy, r.Faults, err = inject(ctx, running, session, st, func() error { return session.TakeBaseline(ctx) }); err != nil {
		return false, err
	}
	if st.reboot {
		if err := session.Reboot(ctx); err != nil {
			return false, err
		}
	}
	if err := series.Sleep(ctx, st.delay); err != nil {
		return false, err
	}
	check := scenario.Action{Node: scenario.All, Run: script("", "export -f $(compgen -A function); export manifests pki functions; timeout 25 bash -c functions_work")}
	r.Broken = session.Perform(ctx, "before the collection", check) != nil
	if err := runner.Collect(ctx, running, dir); err != nil {
		return false, err
	}
	r.Broken = r.Broken && session.Perform(ctx, "after the collection", check) != nil
	if r.Broken {
		if r.Repair, err = c.followPlan(ctx, running, session, dir, r); err != nil {
			return false, err
		}
	}
	if err := ctx.Err(); err != nil { // an interrupted plan has not failed
		return false, err
	}
	if err := series.Finish(dir, r); err != nil {
		return false, err
	}
	fmt.Fprintf(c.Progress, "collected %-26s %-7s delay %-6s %4.0fs %v %s\n", st.Dir(), s.Kind, st.delay, time.Since(began).Seconds(), s.Traits, r.Repair)
	if !again || st.reboot { // the notes on how to undo were in /run
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, repairLimit)
	defer cancel()
	return session.Perform(ctx, "repair", scenario.Action{Node: scenario.All, Until: script("", "repair_all")}, bench.AllWork) == nil, nil
}

// undoDir gives the changes of a step their own notes on how to undo them. The decoy is number 0.
func undoDir(change int) string { return fmt.Sprintf("undo_dir=/run/lab/undo/%d\n", change) }

// repairLimit is how long a repair may take before a new cluster is faster.
const repairLimit = 80 * time.Second

// inject makes the decoy's change and the preparations, calls prepared, and then makes the faults.
func inject(ctx context.Context, running *cluster.Cluster, session *runner.Session, st step, prepared func() error) (decoy change, faults []change, err error) {
	draws := append([]draw{st.decoy}, st.faults...)
	var changes []change
	for _, d := range draws {
		all, err := dependencies(ctx, running, d)
		if err != nil {
			return decoy, nil, err
		}
		changes = append(changes, change{d.Name, d.node, all[d.pick%len(all)]})
	}
	run := func(i int, lines string) scenario.Action {
		return scenario.Action{Node: draws[i].node, Run: script(changes[i].Dependency, undoDir(i)+lines)}
	}
	actions := []scenario.Action{run(0, st.decoy.Break), bench.AllWork}
	if prepare := draws[1].Prepare; prepare != "" {
		actions = append(actions, run(1, prepare+"\nsleep 10"), bench.AllWork)
	}
	if err := session.Perform(ctx, "decoy and preparation", actions...); err != nil {
		return decoy, nil, err
	}
	if err := prepared(); err != nil {
		return decoy, nil, err
	}
	if err := session.Perform(ctx, "fault", run(1, draws[1].Break)); err != nil {
		return decoy, nil, err
	}
	// The first fault can keep the second from being made, or from being finished. Either may then be the cause.
	for i := 2; i < len(draws); i++ {
		_ = session.Perform(ctx, "second fault", run(i, draws[i].Break))
	}
	return changes[0], changes[1:], nil
}
