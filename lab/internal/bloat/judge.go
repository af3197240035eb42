package bloat

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/series"
	"coldplane/lab/internal/verdict"
)

// An answer is what a report says has filled one database.
type answer struct{ Type, Namespace, Writer string }

// fitOf compares the truth with the answer for every member, and with the headline of the default report.
func fitOf(l Load, k kind, answers []answer, headline string) verdict.Fit {
	truth := answer{k.resource.stored, l.Namespace, l.Writer}
	if k.spread || k.resource.clusterScoped {
		truth.Namespace = ""
	}
	contradicts := func(a answer) bool {
		return answer{cmp.Or(a.Type, truth.Type), cmp.Or(a.Namespace, truth.Namespace), cmp.Or(a.Writer, truth.Writer)} != truth
	}
	unsaid := func(word string) bool { return !strings.Contains(headline, word) }
	switch {
	case slices.ContainsFunc(answers, contradicts) || !unsaid(l.Other) || !unsaid(bystanders):
		return verdict.Other
	case !slices.Contains(answers, truth) || slices.ContainsFunc([]string{k.resource.kind, truth.Namespace, truth.Writer}, unsaid):
		return verdict.Vague
	}
	return verdict.Exact
}

type result struct {
	record
	verdict.Grade
	headline string
}

// Results are the judged trials of a campaign.
type Results []result

// Judge analyzes the bundles of a campaign again. The outcome of each plan is the recorded one.
func Judge(ctx context.Context, coldplane, campaign string) (all Results, err error) {
	err = series.Each(campaign, func(dir string, r record) error {
		analyzed, err := runner.AnalyzeBundles(ctx, coldplane, dir)
		if err != nil {
			return err
		}
		var report struct {
			Facts struct{ Store []struct{ Filler answer } }
		}
		k, kindErr := r.kind()
		data, dataErr := os.ReadFile(filepath.Join(dir, "report.json"))
		if err := errors.Join(kindErr, dataErr, json.Unmarshal(data, &report)); err != nil {
			return err
		}
		var answers []answer
		for _, s := range report.Facts.Store {
			answers = append(answers, s.Filler)
		}
		headline := verdict.Headline(analyzed)
		fit := func(*runner.Report) verdict.Fit { return fitOf(r.Load, k, answers, headline) }
		all = append(all, result{r, verdict.Of(analyzed, verdict.Truth{Fit: fit, DataIntact: true}), headline})
		return nil
	})
	return all, err
}

func (all Results) count() (score verdict.Score, repaired int) {
	for _, r := range all {
		if score.Add(r.Grade); r.Failure == "" {
			repaired++
		}
	}
	return score, repaired
}

// Print writes each trial and the totals.
func (all Results) Print(w io.Writer) {
	for _, r := range all {
		fmt.Fprintf(w, "%-10s %-22s %s\n", r.Outcome, r.Dir(), r.headline)
		if r.Failure != "" {
			fmt.Fprintf(w, "  not repaired: %s\n", r.Failure)
		}
	}
	score, repaired := all.count()
	fmt.Fprintf(w, "%s; repaired %d\n", score, repaired)
}

// Check returns an error unless the campaign meets its goals.
func (all Results) Check() error {
	score, repaired := all.count()
	if repaired < len(all) {
		return errors.New("all trials must be repaired")
	}
	return score.Check(0.9)
}
