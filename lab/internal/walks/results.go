package walks

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"coldplane/lab/internal/series"
)

// minRecovered is the percentage of walks in which the last law must hold. The others must hold in all.
const minRecovered = 90

var lawTitles = map[law]string{
	noFalseOK:   "no false OK",
	noHarm:      "no harm from advice",
	noFalsePass: "no false pass of a plan",
	trueStatus:  "no internal error, and a true status",
	recovers:    "advice ends in a working cluster",
}

// Results are the judged walks of a campaign.
type Results []result

type result struct {
	record
	dir         string
	violations  []violation
	recoverable bool
}

func newResult(dir string, r record) result {
	violations, recoverable := judge(r.Stages)
	return result{r, dir, violations, recoverable}
}

// broken returns the laws that did not hold.
func (r result) broken() (laws []law) {
	for _, v := range r.violations {
		if !v.apart {
			laws = append(laws, v.law)
		}
	}
	slices.Sort(laws)
	return slices.Compact(laws)
}

// Judge judges the complete walks in a directory. With reanalyze, the bundles are analyzed again, which bears on laws 1 and 4.
func Judge(ctx context.Context, coldplane, campaign string, reanalyze bool) (all Results, err error) {
	err = series.Each(campaign, func(dir string, r record) error {
		if len(r.Stages) == 0 {
			return fmt.Errorf("%s is not a walk", dir)
		}
		for i, s := range r.Stages {
			if reanalyze && s.Said != nil {
				_, r.Stages[i].Said = analyze(ctx, coldplane, filepath.Join(dir, s.Name))
			}
		}
		all = append(all, newResult(dir, r))
		return ctx.Err()
	})
	return all, err
}

// held returns in how many walks a law held, and to how many it applies.
func (all Results) held(l law) (held, of int) {
	for _, r := range all {
		if l == recovers && !r.recoverable {
			continue
		}
		if of++; !slices.Contains(r.broken(), l) {
			held++
		}
	}
	return held, of
}

// Print writes the violations, the commands that failed and a line for each law.
func (all Results) Print(w io.Writer) {
	var collections, changed, rounds, seconds int
	for _, r := range all {
		line := func(kind, stage, text string) {
			text, _, _ = strings.Cut(text, "\n")
			fmt.Fprintf(w, "%-13s %s/%s: %s\n", kind, filepath.Base(r.dir), stage, text)
		}
		seconds += r.Seconds
		for _, s := range r.Stages {
			if s.Said != nil {
				collections++
			}
			if s.changed() {
				changed++
			}
			if s.Round != nil {
				rounds++
			}
			if s.Error != "" {
				line("failed", s.Name, s.Error)
			}
		}
		for _, v := range r.violations {
			kind := fmt.Sprint("law ", v.law)
			if v.apart {
				kind += " (apart)"
			}
			line(kind, v.stage, v.what)
		}
	}
	fmt.Fprintf(w, "\n%d walks of %d s on average, %d rounds of advice, %d collections; %d are counted apart, as the state changed meanwhile\n",
		len(all), seconds/max(len(all), 1), rounds, collections, changed)
	for l := noFalseOK; l <= recovers; l++ {
		held, of := all.held(l)
		fmt.Fprintf(w, "law %d held in %d of %d walks: %s\n", l, held, of, lawTitles[l])
	}
}

// Check returns an error if a law misses its target.
func (all Results) Check() (err error) {
	if len(all) == 0 {
		return errors.New("no walk is complete")
	}
	for l := noFalseOK; l <= recovers; l++ {
		if held, of := all.held(l); held < of && (l != recovers || 100*held < minRecovered*of) {
			err = errors.Join(err, fmt.Errorf("law %d was broken in %d of %d walks", l, of-held, of))
		}
	}
	return err
}
