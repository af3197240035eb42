package faults

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/node"
	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/scenario"
)

// minPlanned is the share of the faults that break a function which must get a plan.
const minPlanned = 0.5

// A repair is what became of a printed plan.
type repair struct {
	Plan string `json:"plan"`
	// Helped says that there were two faults, and the lab had to undo one that has no plan.
	Helped bool   `json:"helped,omitempty"`
	Error  string `json:"error,omitempty"` // "" if every command and check passed, and all functions and applications work
	// FalsePass says that every check of the plan passed, and the cluster did not work.
	FalsePass bool `json:"falsePass,omitempty"`
	// Lost are the functions that worked before a plan that failed, and not after it.
	Lost []string `json:"lost,omitempty"`
}

func (r *repair) String() string {
	switch {
	case r == nil:
		return ""
	case len(r.Lost) > 0:
		return fmt.Sprintf("%s failed and broke %v", r.Plan, r.Lost)
	case r.FalsePass:
		return r.Plan + " passed its checks and repaired nothing"
	case r.Error != "":
		return r.Plan + " failed"
	case r.Helped:
		return r.Plan + " repaired one of two faults"
	}
	return r.Plan + " repaired"
}

// followPlan analyzes a collection and runs its plan as it is printed. It returns nil if there is none.
func (c campaign) followPlan(ctx context.Context, running *cluster.Cluster, session *runner.Session, dir string, r record) (*repair, error) {
	ways, _, err := loadWays()
	if err != nil {
		return nil, err
	}
	report, err := runner.AnalyzeBundles(ctx, c.Coldplane, dir)
	if err != nil || !report.HasPlan() {
		return nil, err
	}
	plan, planErr := report.PrintedPlan()
	out, named := &repair{}, judge(filepath.Base(dir), r, report, ways).Named
	other := 1 - named // the fault that has no plan, if there is such a one
	if report.Recovery == nil {
		out.Plan, other = report.LaterRecoveries[0].Plan, named
	} else {
		out.Plan = report.Recovery.Plan
	}
	help := func() bool {
		if out.Helped || len(r.Faults) != 2 || named < 0 {
			return false
		}
		out.Helped = true
		return session.Perform(ctx, "undo the other fault", scenario.Action{Node: r.Faults[other].Node, Until: script("", undoDir(other+1)+"repair")}) == nil
	}
	before, err := workingFunctions(ctx, running)
	if err != nil {
		return nil, err
	}
	if report.Recovery == nil { // the report says to fix the headline's cause first
		help()
	}
	if err = planErr; err == nil {
		err = session.Follow(ctx, plan, help)
	}
	if err == nil {
		works := append([]scenario.Action{allWork}, runner.ApplicationsWork(running)...)
		if err = session.Perform(ctx, "after the plan", works...); err != nil && help() {
			err = session.Perform(ctx, "after the plan", works...)
		}
		out.FalsePass = err != nil
	}
	if err == nil {
		return out, nil
	}
	out.Error = err.Error()
	after, err := workingFunctions(ctx, running)
	out.Lost = slices.DeleteFunc(before, func(function string) bool { return slices.Contains(after, function) })
	return out, err
}

// workingFunctions returns the functions that work, each as NODE/FUNCTION.
func workingFunctions(ctx context.Context, running *cluster.Cluster) ([]string, error) {
	var (
		mu  sync.Mutex
		all []string
	)
	err := running.Each(func(n *node.Node) error {
		out, err := n.Run(ctx, cluster.Script(script("", "working_functions")))
		mu.Lock()
		defer mu.Unlock()
		for _, function := range strings.Fields(out) {
			all = append(all, n.Name+"/"+function)
		}
		return err
	})
	slices.Sort(all)
	return all, err
}

// A tally counts the plans that were run. Those that passed falsely or made it worse are among the failed.
type tally struct{ planned, helped, failed, falsePasses, worse int }

func (rs Results) repairs() (t tally) {
	for _, r := range rs {
		if r.Repair == nil {
			continue
		}
		if t.planned++; r.Repair.Error != "" {
			t.failed++
		} else if r.Repair.Helped {
			t.helped++
		}
		if r.Repair.FalsePass {
			t.falsePasses++
		}
		if len(r.Repair.Lost) > 0 {
			t.worse++
		}
	}
	return t
}

// printRepairs lists the plans that failed, and the totals.
func (rs Results) printRepairs(w io.Writer) {
	for _, r := range rs {
		if r.Repair != nil && r.Repair.Error != "" {
			fmt.Fprintf(w, "%s: %s %v\n    %s\n", r.Name, r.Repair, r.Faults, r.Repair.Error)
		}
	}
	t, printed := rs.repairs(), 0
	for _, r := range rs {
		if r.Outcome != Harmless && r.HasPlan {
			printed++
		}
	}
	fmt.Fprintf(w, "%d plans were run: %d repaired the cluster, %d repaired one of two faults, %d failed; %d made it worse, %d passed their checks falsely\n",
		t.planned, t.planned-t.helped-t.failed, t.helped, t.failed, t.worse, t.falsePasses)
	fmt.Fprintf(w, "this coldplane prints a plan for %d faults\n", printed)
}

func (rs Results) checkRepairs() error {
	if t := rs.repairs(); t.failed > 0 || float64(t.planned) < minPlanned*float64(len(rs)-rs.count(Harmless)) {
		return fmt.Errorf("the target is a plan for %.0f %% of the faults, and no plan that fails", 100*minPlanned)
	}
	return nil
}
