package verdict

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"coldplane/lab/internal/runner"
)

// A Repair is what became of a printed plan.
type Repair struct {
	Plan string `json:"plan"`
	// Helped says that there were two faults, and the lab had to undo one that has no plan.
	Helped bool   `json:"helped,omitempty"`
	Error  string `json:"error,omitempty"` // "" if every command and check passed, all functions and applications work, and every change was announced
	// FalsePass says that every check of the plan passed, and the cluster did not work.
	FalsePass bool `json:"falsePass,omitempty"`
	// Lost are the functions that worked before a plan that failed, and not after it.
	Lost []string `json:"lost,omitempty"`
}

func (r *Repair) String() string {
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

// Checks are how a campaign looks at the cluster before and after a plan.
type Checks struct {
	Working func() ([]string, error) // returns the functions that work now
	AllWork func() error             // waits until all do
	Help    func() bool              // may undo a fault that has no plan, and says if it did; may be nil
}

// Follow runs the plans of a report that has some, as they are printed.
func Follow(ctx context.Context, session *runner.Session, report *runner.Report, c Checks) (*Repair, error) {
	help := func() bool { return c.Help != nil && c.Help() }
	before, err := c.Working()
	if err != nil {
		return nil, err
	}
	out := &Repair{}
	if report.Recovery != nil {
		out.Plan = report.Recovery.Plan
	} else { // the report says to fix the headline's cause first
		out.Plan = report.LaterRecoveries[0].Plan
		help()
	}
	plan, err := report.PrintedPlan()
	if err == nil {
		err = session.Follow(ctx, plan, help)
	}
	if err == nil {
		if err = c.AllWork(); err != nil && help() {
			err = c.AllWork()
		}
		out.FalsePass = err != nil
	}
	if err == nil {
		err = session.CheckChanges(ctx, filepath.Dir(report.Script))
	}
	if err == nil {
		return out, nil
	}
	out.Error = err.Error()
	after, err := c.Working()
	out.Lost = slices.DeleteFunc(slices.Clone(before), func(function string) bool { return slices.Contains(after, function) })
	return out, err
}

// A Tally counts the plans that were run. Those that passed falsely or made it worse are among the failed.
type Tally struct{ Planned, Helped, Failed, FalsePasses, Worse int }

// Add counts a repair, unless it is nil.
func (t *Tally) Add(r *Repair) {
	if r == nil {
		return
	}
	if t.Planned++; r.Error != "" {
		t.Failed++
	} else if r.Helped {
		t.Helped++
	}
	if r.FalsePass {
		t.FalsePasses++
	}
	if len(r.Lost) > 0 {
		t.Worse++
	}
}

func (t Tally) String() string {
	return fmt.Sprintf("%d plans were run: %d repaired the cluster, %d repaired one of two faults, %d failed; %d made it worse, %d passed their checks falsely",
		t.Planned, t.Planned-t.Helped-t.Failed, t.Helped, t.Failed, t.Worse, t.FalsePasses)
}
