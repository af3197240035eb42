package slow

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"strings"

	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/series"
)

// minNamed is the share of the slowed clusters whose headline must be right.
const minNamed = 0.9

// An Outcome is what a report made of a collection.
type Outcome string

// The outcomes.
const (
	Named    Outcome = "named"     // the headline has the kind and the node, and its first sentence the culprit
	NotFound Outcome = "not found" // it does not, and claims no cause
	Wrong    Outcome = "wrong"     // it claims another cause, or one for a control
	Quiet    Outcome = "quiet"     // it claims no cause for a control
)

// reasons are those of a right headline, by kind.
var reasons = map[string]string{"disk": "SlowDisk", "cpu": "CPUThrottled", "peer": "SlowNetwork", "client": "ClientLoad"}

// A Result is the outcome of one collection.
type Result struct {
	record
	Name, Headline string
	Outcome        Outcome
}

// Results are those of one seed.
type Results []Result

// Judge analyzes the collections of a campaign.
func Judge(ctx context.Context, coldplane, campaign string) (results Results, err error) {
	err = series.Each(campaign, func(dir string, r record) error {
		report, err := runner.AnalyzeBundles(ctx, coldplane, dir)
		if err == nil {
			results = append(results, Result{r, filepath.Base(dir), report.Verdict.Summary, judge(r, report)})
		}
		return err
	})
	return results, err
}

func judge(r record, report *runner.Report) Outcome {
	f, _ := report.Headline()
	claimed := report.Verdict.State == "cause" && f.Kind == "fault" && f.EndedAt == ""
	sentence, _, _ := strings.Cut(f.Message, ". ")
	names := regexp.MustCompile(`\b` + regexp.QuoteMeta(r.Culprit) + `\b`).MatchString(sentence)
	switch {
	case !claimed && r.Way == control:
		return Quiet
	case !claimed:
		return NotFound
	case f.Reason == reasons[r.Way.kind()] && names && (f.Node == r.Node || f.Node == ""):
		return Named
	}
	return Wrong
}

func (rs Results) tally() (outcomes map[Outcome]int, slowed int) {
	outcomes = map[Outcome]int{}
	for _, r := range rs {
		if outcomes[r.Outcome]++; r.Way != control {
			slowed++
		}
	}
	return outcomes, slowed
}

// Print lists every collection, and the totals.
func (rs Results) Print(w io.Writer) {
	for _, r := range rs {
		fmt.Fprintf(w, "%-20s %-9s %s %s, %d ms\n    %s\n", r.Name, r.Outcome, r.Node, r.Culprit, r.Millis, r.Headline)
	}
	n, slowed := rs.tally()
	fmt.Fprintf(w, "%d of %d named, %d not found, %d wrong; %d of %d controls quiet\n", n[Named], slowed, n[NotFound], n[Wrong], n[Quiet], len(rs)-slowed)
}

// Check returns an error unless the results meet the campaign's targets.
func (rs Results) Check() error {
	if n, slowed := rs.tally(); slowed == 0 || n[Wrong] > 0 || float64(n[Named]) < minNamed*float64(slowed) {
		return fmt.Errorf("the target is %.0f %% named, and no wrong cause", 100*minNamed)
	}
	return nil
}
