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
)

// An answer is what a report says has filled one database.
type answer struct{ Type, Namespace, Writer string }

type grade string

const (
	right      grade = "right"
	incomplete grade = "incomplete"
	wrong      grade = "wrong"
)

// gradeOf compares the truth with the answer for every member, and with the headline of the default report.
func gradeOf(l Load, k kind, answers []answer, headline string) grade {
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
		return wrong
	case !slices.Contains(answers, truth) || slices.ContainsFunc([]string{k.resource.kind, truth.Namespace, truth.Writer}, unsaid):
		return incomplete
	}
	return right
}

type result struct {
	record
	grade    grade
	headline string
}

// Results are the judged trials of a campaign.
type Results []result

// Judge analyzes the bundles of a campaign again. The outcome of each plan is the recorded one.
func Judge(ctx context.Context, coldplane, campaign string) (all Results, err error) {
	err = series.Each(campaign, func(dir string, r record) error {
		if _, err := runner.AnalyzeBundles(ctx, coldplane, dir); err != nil {
			return err
		}
		var report struct {
			Facts struct{ Store []struct{ Filler answer } }
		}
		k, kindErr := r.kind()
		text, textErr := os.ReadFile(filepath.Join(dir, "report.txt"))
		data, dataErr := os.ReadFile(filepath.Join(dir, "report.json"))
		if err := errors.Join(kindErr, textErr, dataErr, json.Unmarshal(data, &report)); err != nil {
			return err
		}
		var answers []answer
		for _, s := range report.Facts.Store {
			answers = append(answers, s.Filler)
		}
		headline, _, _ := strings.Cut(strings.Join(strings.Fields(string(text)), " "), " Control plane:")
		all = append(all, result{r, gradeOf(r.Load, k, answers, headline), headline})
		return nil
	})
	return all, err
}

func (all Results) count() (grades map[grade]int, repaired int) {
	grades = map[grade]int{}
	for _, r := range all {
		if grades[r.grade]++; r.Failure == "" {
			repaired++
		}
	}
	return grades, repaired
}

// Print writes each trial and the totals.
func (all Results) Print(w io.Writer) {
	for _, r := range all {
		fmt.Fprintf(w, "%-10s %-22s %s\n", r.grade, r.Dir(), r.headline)
		if r.Failure != "" {
			fmt.Fprintf(w, "  not repaired: %s\n", r.Failure)
		}
	}
	grades, repaired := all.count()
	fmt.Fprintf(w, "%d trials: %d right, %d incomplete, %d wrong; %d repaired\n", len(all), grades[right], grades[incomplete], grades[wrong], repaired)
}

// Check returns an error unless the campaign meets its goals.
func (all Results) Check() error {
	if grades, repaired := all.count(); len(all) == 0 || 10*grades[right] < 9*len(all) || grades[wrong] > 0 || repaired < len(all) {
		return errors.New("90% of the trials must be right, none wrong, and all repaired")
	}
	return nil
}
