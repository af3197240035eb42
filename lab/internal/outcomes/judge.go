package outcomes

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"

	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/verdict"
)

// The targets.
const (
	minFaults   = 30   // that break a function
	minRight    = 0.85 // of those
	minRepaired = 0.9  // of the plans
)

// The outcomes of a change that broke nothing, besides verdict.Harmless.
const (
	FalseAlarm verdict.Outcome = "false alarm" // all checks passed, and the report has an ongoing incident
	Unsteady   verdict.Outcome = "unsteady"    // a check failed only once, so the collection does not count
)

// An Answer is what a headline must say, as regular expressions that ignore case.
type Answer struct {
	Thing []string `json:"thing"` // all of them name what is broken
	How   string   `json:"how"`
}

// A Case is a change, and what the lab saw after it.
type Case struct {
	Observation
	Group   string // its totals are printed under this name
	What    string
	HeldOut bool
	Answers []Answer // any of them is right
}

// A Result is the outcome of one case.
type Result struct {
	Case
	Name, Headline string
	verdict.Grade
}

// Judge analyzes the collection of a case.
func Judge(ctx context.Context, coldplane, dir string, c Case) (Result, error) {
	report := &runner.Report{}
	if !c.Skipped {
		var err error
		if report, err = runner.AnalyzeBundles(ctx, coldplane, dir); err != nil {
			return Result{}, err
		}
	}
	return judge(filepath.Base(dir), c, report), nil
}

func judge(name string, c Case, report *runner.Report) Result {
	r := Result{Case: c, Name: name, Headline: verdict.Headline(report)}
	var answers [][]string
	for _, a := range c.Answers {
		answers = append(answers, append([]string{a.How}, a.Thing...))
	}
	switch r.Outcome = verdict.Harmless; {
	case c.Broken():
		r.Grade = verdict.Of(report, verdict.Answered(answers...))
	case c.Unsteady:
		r.Outcome = Unsteady
	case report.Verdict.Incident == "ongoing":
		r.Outcome = FalseAlarm
	}
	return r
}

// Results are those of one seed.
type Results []Result

func (rs Results) where(keep func(Result) bool) Results {
	return slices.DeleteFunc(slices.Clone(rs), func(r Result) bool { return !keep(r) })
}

func (rs Results) count(o verdict.Outcome) int {
	return len(rs.where(func(r Result) bool { return r.Outcome == o }))
}

func (rs Results) faults() int { return len(rs.where(Result.Broken)) }

func (rs Results) repairs() (t verdict.Tally, secretsLost int) {
	for _, r := range rs {
		if t.Add(r.Repair); r.SecretsLost {
			secretsLost++
		}
	}
	return t, secretsLost
}

func (rs Results) String() string {
	skipped, alarms := len(rs.where(func(r Result) bool { return r.Skipped })), rs.count(FalseAlarm)
	return fmt.Sprintf("%d of %d right, %d not found, %d wrong, %d OK; %d false alarms in %d harmless collections; %d harmless and not collected, %d unsteady",
		rs.count(verdict.Right), rs.faults(), rs.count(verdict.NotFound), rs.count(verdict.Wrong), rs.count(verdict.Missed),
		alarms, alarms+rs.count(verdict.Harmless)-skipped, skipped, rs.count(Unsteady))
}

func (rs Results) score() (s verdict.Score) {
	for _, r := range rs {
		s.Add(r.Grade)
	}
	return s
}

// Print lists the reports that are not right and the plans that failed, and then the totals.
func (rs Results) Print(w io.Writer) {
	groups := map[string]Results{}
	for _, r := range rs {
		groups[r.Group] = append(groups[r.Group], r)
		if r.Outcome != verdict.Right && r.Outcome != verdict.Harmless {
			fmt.Fprintf(w, "%s: %s: %s %v\n    %s\n", r.Name, r.Outcome, r.What, r.Failing, r.Headline)
		}
		if r.Repair != nil && r.Repair.Error != "" {
			fmt.Fprintf(w, "%s: %s: %s\n    %s\n", r.Name, r.Repair, r.What, r.Repair.Error)
		}
	}
	for _, group := range slices.Sorted(maps.Keys(groups)) {
		fmt.Fprintf(w, "%-28s %s\n", group, groups[group])
	}
	if held := rs.where(func(r Result) bool { return r.HeldOut }); len(held) > 0 {
		rs.where(func(r Result) bool { return !r.HeldOut }).printTotals(w, "open")
		held.printTotals(w, "held out")
	}
	rs.printTotals(w, "all")
	fmt.Fprintln(w, "first screens", rs.score())
}

func (rs Results) printTotals(w io.Writer, title string) {
	t, secretsLost := rs.repairs()
	fmt.Fprintf(w, "%s: %s\n    %s; %d left Secrets unreadable\n", title, rs, t, secretsLost)
}

// Check returns an error for each target that the results miss.
func (rs Results) Check() (err error) {
	want := func(met bool, format string, args ...any) {
		if !met {
			err = errors.Join(err, fmt.Errorf("the target is "+format, args...))
		}
	}
	t, secretsLost := rs.repairs()
	want(rs.faults() >= minFaults, "at least %d faults that break a function, and there are %d", minFaults, rs.faults())
	err = errors.Join(err, rs.score().Check(minRight))
	want(rs.count(FalseAlarm) == 0, "no false alarm")
	want(float64(t.Planned-t.Failed) >= minRepaired*float64(t.Planned) && t.Worse+secretsLost == 0,
		"that %.0f %% of the plans repair the cluster, none makes it worse, and the Secrets stay readable", 100*minRepaired)
	return err
}
