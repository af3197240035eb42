package faults

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"

	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/series"
	"coldplane/lab/internal/verdict"
)

// minRight is the share of the faults that break a function whose headline must be right.
const minRight = 0.9

// A Result is the outcome of one collection.
type Result struct {
	Name     string
	Faults   []change
	Headline string
	verdict.Grade
	Located bool // the headline names the broken thing, whatever it says of it
	Named   int  // index of the fault that the headline is right about; -1 for none
	Logs    logResult
	HasPlan bool            // the report that was judged has a plan
	Repair  *verdict.Repair // what became of the plan when it was collected
}

// Judge analyzes the collections of a campaign.
func Judge(ctx context.Context, coldplane, campaign string) (results Results, err error) {
	ways, _, err := loadWays()
	if err != nil {
		return nil, err
	}
	err = series.Each(campaign, func(dir string, r record) error {
		report, err := runner.AnalyzeBundles(ctx, coldplane, dir)
		if err != nil {
			return err
		}
		result := judge(filepath.Base(dir), r, report, ways)
		if r.Broken {
			result.Logs, err = judgeLogs(ctx, coldplane, dir, r, ways)
		}
		results = append(results, result)
		return err
	})
	return results, err
}

func judge(name string, r record, report *runner.Report, ways []*Way) Result {
	result := Result{Name: name, Faults: r.Faults, Named: -1, HasPlan: report.HasPlan(), Repair: r.Repair, Headline: verdict.Headline(report)}
	var answers [][]string
	for i, f := range r.Faults {
		for _, w := range ways {
			if w.Name != f.Way {
				continue
			}
			a := w.answer(f.Dependency)
			if answers = append(answers, append([]string{a.How}, a.Thing...)); verdict.Says(result.Headline, a.Thing...) {
				if result.Located = true; verdict.Says(result.Headline, a.How) && result.Named < 0 {
					result.Named = i
				}
			}
		}
	}
	if result.Outcome = verdict.Harmless; r.Broken {
		result.Grade = verdict.Of(report, verdict.Answered(answers...))
	}
	return result
}

// Results are those of one seed.
type Results []Result

func (rs Results) count(o verdict.Outcome) (n int) {
	for _, r := range rs {
		if r.Outcome == o {
			n++
		}
	}
	return n
}

func (rs Results) String() string {
	return fmt.Sprintf("%d of %d right, %d not found, %d wrong, %d OK", rs.count(verdict.Right), len(rs)-rs.count(verdict.Harmless), rs.count(verdict.NotFound), rs.count(verdict.Wrong), rs.count(verdict.Missed))
}

func (rs Results) score() (s verdict.Score) {
	for _, r := range rs {
		s.Add(r.Grade)
	}
	return s
}

// Print lists the reports that are not right, and the totals for each way of breaking.
func (rs Results) Print(w io.Writer) {
	byWay, located := map[string]Results{}, 0
	for _, r := range rs {
		byWay[r.Faults[0].Way] = append(byWay[r.Faults[0].Way], r)
		if r.Outcome != verdict.Harmless && r.Located {
			located++
		}
		if r.Outcome != verdict.Right && r.Outcome != verdict.Harmless {
			fmt.Fprintf(w, "%s: %s %v\n    %s\n", r.Name, r.Outcome, r.Faults, r.Headline)
		}
	}
	for _, way := range slices.Sorted(maps.Keys(byWay)) {
		fmt.Fprintf(w, "%-22s %s\n", way, byWay[way])
	}
	fmt.Fprintf(w, "%s; %d name the broken thing; %d more faults broke no function\n", rs, located, rs.count(verdict.Harmless))
	fmt.Fprintln(w, "first screens", rs.score())
	rs.printRepairs(w)
	rs.printLogs(w)
}

// Check returns an error unless the results meet the campaign's targets.
func (rs Results) Check() error {
	if err := rs.score().Check(minRight); err != nil {
		return err
	}
	return errors.Join(rs.checkRepairs(), rs.checkLogs())
}
