package faults

import (
	"context"
	"fmt"
	"io"
	"path/filepath"

	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/scenario"
)

// minPlanned is the share of the faults that break a function which must get a plan.
const minPlanned = 0.5

// A repair is what became of a printed plan.
type repair struct {
	Plan string `json:"plan"`
	// Helped says that there were two faults, and the lab had to undo the one that the headline does not name.
	Helped bool   `json:"helped,omitempty"`
	Error  string `json:"error,omitempty"` // "" if every command and check passed, and all functions work
}

func (r *repair) String() string {
	switch {
	case r == nil:
		return ""
	case r.Error != "":
		return r.Plan + " failed"
	case r.Helped:
		return r.Plan + " repaired one of two faults"
	}
	return r.Plan + " repaired"
}

// followPlan analyzes a collection and runs its plan as it is printed. It returns nil if there is none.
func (c campaign) followPlan(ctx context.Context, session *runner.Session, dir string, r record) (*repair, error) {
	ways, _, err := loadWays()
	if err != nil {
		return nil, err
	}
	report, err := runner.AnalyzeBundles(ctx, c.Coldplane, dir)
	if err != nil || report.Recovery == nil {
		return nil, err
	}
	out, named := &repair{Plan: report.Recovery.Plan}, judge(filepath.Base(dir), r, report, ways).Named
	help := func() bool {
		if out.Helped || len(r.Faults) != 2 || named < 0 {
			return false
		}
		other := 1 - named
		out.Helped = true
		return session.Perform(ctx, "undo the other fault", scenario.Action{Node: r.Faults[other].Node, Until: script("", undoDir(other+1)+"repair")}) == nil
	}
	plan, err := report.PrintedPlan()
	if err == nil {
		err = session.Follow(ctx, plan, help)
	}
	if err == nil {
		if err = session.Perform(ctx, "after the plan", allWork); err != nil && help() {
			err = session.Perform(ctx, "after the plan", allWork)
		}
	}
	if err != nil {
		out.Error = err.Error()
	}
	return out, nil
}

func (rs Results) repairs() (planned, helped, failed int) {
	for _, r := range rs {
		if r.Repair == nil {
			continue
		}
		if planned++; r.Repair.Error != "" {
			failed++
		} else if r.Repair.Helped {
			helped++
		}
	}
	return planned, helped, failed
}

// printRepairs lists the plans that failed, and the totals.
func (rs Results) printRepairs(w io.Writer) {
	for _, r := range rs {
		if r.Repair != nil && r.Repair.Error != "" {
			fmt.Fprintf(w, "%s: %s %v\n    %s\n", r.Name, r.Repair, r.Faults, r.Repair.Error)
		}
	}
	planned, helped, failed := rs.repairs()
	fmt.Fprintf(w, "%d got a plan: %d repaired the cluster, %d repaired one of two faults, %d failed\n", planned, planned-helped-failed, helped, failed)
}

func (rs Results) checkRepairs() error {
	if planned, _, failed := rs.repairs(); failed > 0 || float64(planned) < minPlanned*float64(len(rs)-rs.count(Harmless)) {
		return fmt.Errorf("the target is a plan for %.0f %% of the faults, and no plan that fails", 100*minPlanned)
	}
	return nil
}
