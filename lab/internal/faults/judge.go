package faults

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/series"
)

// minRight is the share of the faults that break a function whose headline must be right.
const minRight = 0.9

// An Outcome is what a report made of a fault.
type Outcome string

// The outcomes.
const (
	Right    Outcome = "right"     // the headline names the broken thing and how it is broken
	NotFound Outcome = "not found" // it does not, and claims no cause
	Wrong    Outcome = "wrong"     // it does not, and claims a cause
	Missed   Outcome = "OK"        // the report begins with OK
	Harmless Outcome = "harmless"  // no function failed, so the collection does not count
)

// A Result is the outcome of one collection.
type Result struct {
	Name     string
	Faults   []change
	Headline string
	Outcome  Outcome
	Located  bool // the headline names the broken thing, whatever it says of it
	Named    int  // index of the fault that the headline is right about; -1 for none
	Logs     logResult
	HasPlan  bool    // the report that was judged has a plan
	Repair   *repair // what became of the plan when it was collected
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

// headline returns the first line of a text report, with the lines that it was wrapped into.
var headline = regexp.MustCompile(`^.*(\n  .*)*`)

func judge(name string, r record, report *runner.Report, ways []*Way) Result {
	result := Result{Name: name, Faults: r.Faults, Named: -1, HasPlan: report.HasPlan(), Repair: r.Repair, Headline: strings.Join(strings.Fields(headline.FindString(report.Text)), " ")}
	says := func(pattern string) bool { return regexp.MustCompile("(?i)" + pattern).MatchString(result.Headline) }
	for i, f := range r.Faults {
		for _, w := range ways {
			a := w.answer(f.Dependency)
			if w.Name == f.Way && !slices.ContainsFunc(a.Thing, func(pattern string) bool { return !says(pattern) }) {
				if result.Located = true; says(a.How) && result.Named < 0 {
					result.Named = i
				}
			}
		}
	}
	cause := report.Verdict.State == "cause" && report.Verdict.Incident == "ongoing"
	switch {
	case !r.Broken:
		result.Outcome = Harmless
	case strings.HasPrefix(result.Headline, "OK "):
		result.Outcome = Missed
	case result.Named >= 0:
		result.Outcome = Right
	case cause:
		result.Outcome = Wrong
	default:
		result.Outcome = NotFound
	}
	return result
}

// Results are those of one seed.
type Results []Result

func (rs Results) count(o Outcome) (n int) {
	for _, r := range rs {
		if r.Outcome == o {
			n++
		}
	}
	return n
}

func (rs Results) String() string {
	return fmt.Sprintf("%d of %d right, %d not found, %d wrong, %d OK", rs.count(Right), len(rs)-rs.count(Harmless), rs.count(NotFound), rs.count(Wrong), rs.count(Missed))
}

// Print lists the reports that are not right, and the totals for each way of breaking.
func (rs Results) Print(w io.Writer) {
	byWay, located := map[string]Results{}, 0
	for _, r := range rs {
		byWay[r.Faults[0].Way] = append(byWay[r.Faults[0].Way], r)
		if r.Outcome != Harmless && r.Located {
			located++
		}
		if r.Outcome != Right && r.Outcome != Harmless {
			fmt.Fprintf(w, "%s: %s %v\n    %s\n", r.Name, r.Outcome, r.Faults, r.Headline)
		}
	}
	for _, way := range slices.Sorted(maps.Keys(byWay)) {
		fmt.Fprintf(w, "%-22s %s\n", way, byWay[way])
	}
	fmt.Fprintf(w, "%s; %d name the broken thing; %d more faults broke no function\n", rs, located, rs.count(Harmless))
	rs.printRepairs(w)
	rs.printLogs(w)
}

// Check returns an error unless the results meet the campaign's targets.
func (rs Results) Check() error {
	switch counted := len(rs) - rs.count(Harmless); {
	case counted == 0:
		return errors.New("no fault broke a function")
	case rs.count(Wrong)+rs.count(Missed) > 0 || float64(rs.count(Right)) < minRight*float64(counted):
		return fmt.Errorf("the target is %.0f %% right, no wrong cause and never OK", 100*minRight)
	}
	return errors.Join(rs.checkRepairs(), rs.checkLogs())
}
