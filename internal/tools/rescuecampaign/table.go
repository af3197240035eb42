package rescuecampaign

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"text/tabwriter"
)

// examplesPerRule bounds the lines for one trial, in which every key may be wrong.
const examplesPerRule = 3

// A Result has the verdict of each trial.
type Result struct {
	trials   []*trial
	verdicts []*verdict
}

// Failed returns the names of the trials with a violation.
func (r *Result) Failed() (names []string) {
	for i, v := range r.verdicts {
		if len(v.violations) > 0 {
			names = append(names, r.trials[i].name)
		}
	}
	return names
}

// WriteViolations describes each trial that has any.
func (r *Result) WriteViolations(w io.Writer) {
	for i, v := range r.verdicts {
		if len(v.violations) == 0 {
			continue
		}
		t := r.trials[i]
		v.describe(w, t.name, t.kind.name, t.story)
	}
}

func (v *verdict) describe(w io.Writer, trial, kind string, story []string) {
	fmt.Fprintf(w, "Trial %s (%s), violations: %d\n", trial, kind, len(v.violations))
	for _, line := range story {
		fmt.Fprintf(w, "  %s\n", line)
	}
	shown := map[string]int{}
	for _, x := range v.violations {
		if shown[x.rule]++; shown[x.rule] <= examplesPerRule {
			fmt.Fprintf(w, "  ! %s: %s\n", x.rule, x.detail)
		}
	}
	fmt.Fprintln(w)
}

// A tally sums verdicts.
type tally struct {
	trials, refused, violated, undetectable int
	live, recovered, certain                int
}

func (s *tally) add(v *verdict) {
	s.trials++
	s.live, s.recovered, s.certain = s.live+v.live, s.recovered+v.recovered, s.certain+v.certain
	s.violated += min(1, len(v.violations))
	s.undetectable += min(1, v.undetectable)
	if v.refused {
		s.refused++
	}
}

// share rounds down, so that 100% means all.
func share(part, whole int) string {
	if whole == 0 {
		return "-"
	}
	return fmt.Sprintf("%.1f%%", float64(part*1000/whole)/10)
}

// WriteTable prints a row for each kind of trial. Shares are of live keys, and other numbers are
// trials. The hard trials are those with neither a whole log nor an intact member.
func (r *Result) WriteTable(w io.Writer) error {
	tw := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(tw, "KIND\tTRIALS\tRECOVERED\tCERTAIN\tHARD TRIALS\tRECOVERED\tCERTAIN\tREFUSED\tUNDETECTABLE\tVIOLATIONS")
	row := func(name string, has func(*trial) bool) {
		var all, hard tally
		for i, t := range r.trials {
			if t.verifyOnly || !has(t) {
				continue
			}
			all.add(r.verdicts[i])
			if !t.determined() {
				hard.add(r.verdicts[i])
			}
		}
		if all.trials > 0 {
			fmt.Fprintf(tw, "%s\t%d\t%s\t%s\t%d\t%s\t%s\t%d\t%d\t%d\n", name,
				all.trials, share(all.recovered, all.live), share(all.certain, all.live),
				hard.trials, share(hard.recovered, hard.live), share(hard.certain, hard.live),
				all.refused, all.undetectable, all.violated)
		}
	}
	for _, s := range slices.DeleteFunc(slices.Clone(allSeries), series.verifiesOnly) {
		for _, k := range s.kinds {
			row(k.name, func(t *trial) bool { return t.kind.name == k.name })
		}
	}
	row("all damages", func(t *trial) bool { return t.rev == 0 })
	return errors.Join(tw.Flush(), r.writeVerified(w))
}
