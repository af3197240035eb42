package slow

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"strings"

	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/series"
	"coldplane/lab/internal/verdict"
)

// minNamed is the share of the slowed clusters whose headline must be right.
const minNamed = 0.9

// falseAlarm is the outcome of a control for which a cause is claimed.
const falseAlarm verdict.Outcome = "false alarm"

// reasons are those of a right headline, by kind.
var reasons = map[string]string{"disk": "SlowDisk", "cpu": "CPUThrottled", "peer": "SlowNetwork", "client": "ClientLoad"}

// A Result is the outcome of one collection.
type Result struct {
	record
	Name, Headline string
	verdict.Grade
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

func judge(r record, report *runner.Report) verdict.Grade {
	switch {
	case r.Way != control:
		return verdict.Of(report, verdict.Truth{Fit: r.fit, DataIntact: true})
	case verdict.Claims(report):
		return verdict.Grade{Outcome: falseAlarm}
	}
	return verdict.Grade{Outcome: verdict.Harmless}
}

// fit is exact if the headline has the kind and the node, and its first sentence the culprit.
func (r record) fit(report *runner.Report) verdict.Fit {
	f, _ := report.Headline()
	sentence, _, _ := strings.Cut(f.Message, ". ")
	names := regexp.MustCompile(`\b` + regexp.QuoteMeta(r.Culprit) + `\b`).MatchString(sentence)
	onItsNode := f.Node == r.Node || f.Node == ""
	return verdict.ExactIf(f.Reason == reasons[r.Way.kind()] && names && onItsNode)
}

func (rs Results) tally() (score verdict.Score, falseAlarms int) {
	for _, r := range rs {
		if score.Add(r.Grade); r.Outcome == falseAlarm {
			falseAlarms++
		}
	}
	return score, falseAlarms
}

// Print lists every collection, and the totals.
func (rs Results) Print(w io.Writer) {
	for _, r := range rs {
		fmt.Fprintf(w, "%-20s %-9s %s %s, %d ms\n    %s\n", r.Name, r.Outcome, r.Node, r.Culprit, r.Millis, r.Headline)
	}
	score, falseAlarms := rs.tally()
	fmt.Fprintf(w, "%s; false alarms for %d of %d controls\n", score, falseAlarms, len(rs)-score.Cases)
}

// Check returns an error unless the results meet the campaign's targets.
func (rs Results) Check() error {
	score, falseAlarms := rs.tally()
	if falseAlarms > 0 {
		return errors.New("the target is no cause for a control")
	}
	return score.Check(minNamed)
}
