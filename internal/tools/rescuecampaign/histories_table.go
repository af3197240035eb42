package rescuecampaign

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"text/tabwriter"
)

// minComplete is the percentage of the provable trials that must be COMPLETE.
const minComplete = 95

// A HistoryResult has the verdict of each trial in a campaign of histories.
type HistoryResult struct{ trials []*historyTrial }

func (r *HistoryResult) names(has func(*historyTrial) bool) (names []string) {
	for _, t := range filter(r.trials, has) {
		names = append(names, t.name)
	}
	return names
}

func (t *historyTrial) failed() bool { return len(t.violations) > 0 }

// Failed returns the names of the trials with a violation.
func (r *HistoryResult) Failed() []string { return r.names((*historyTrial).failed) }

func (r *HistoryResult) provable() (all int, misses []string) {
	return len(r.names(func(t *historyTrial) bool { return t.class == classProvable })),
		r.names(func(t *historyTrial) bool { return t.class == classProvable && t.code != exitCertain })
}

// CompleteEnough reports whether enough of the provable trials are COMPLETE.
func (r *HistoryResult) CompleteEnough() bool {
	all, misses := r.provable()
	return 100*(all-len(misses)) >= minComplete*all
}

// WriteViolations describes each trial that has any.
func (r *HistoryResult) WriteViolations(w io.Writer) {
	for _, t := range filter(r.trials, (*historyTrial).failed) {
		t.describe(w, t.name, t.class, t.story)
	}
}

// WriteTable prints the numbers of trials by class and outcome, and names those that fall short.
func (r *HistoryResult) WriteTable(w io.Writer) error {
	exits := func(code int) func(*historyTrial) bool { return func(t *historyTrial) bool { return t.code == code } }
	changed := func(t *historyTrial) bool { return t.undetectable > 0 }
	lostEnd := func(t *historyTrial) bool { return t.lostEnd }
	columns := []func(*historyTrial) bool{exits(exitCertain), exits(exitUncertain), exits(exitRefused), exits(exitNothing), changed, lostEnd, (*historyTrial).failed}
	tw := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(tw, "INPUTS\tTRIALS\tCOMPLETE\tINCOMPLETE\tREFUSED\tNOTHING\tCHANGED BYTES\tLOST END\tVIOLATIONS")
	for _, class := range []string{classProvable, classOne, classSeveral, "all"} {
		trials := filter(r.trials, func(t *historyTrial) bool { return class == t.class || class == "all" })
		fmt.Fprintf(tw, "%s\t%d", class, len(trials))
		for _, has := range columns {
			fmt.Fprintf(tw, "\t%d", len(filter(trials, has)))
		}
		fmt.Fprintln(tw)
	}
	sides, exported, byRule := 0, 0, map[string][]string{}
	for _, t := range r.trials {
		sides, exported = sides+t.sides, exported+t.exported
		for _, v := range t.violations {
			byRule[v.rule] = append(byRule[v.rule], t.name)
		}
	}
	all, misses := r.provable()
	fmt.Fprintf(tw, "\nAlso judged: %d chosen sides, %d undeleted objects\n", sides, exported)
	fmt.Fprintf(tw, "COMPLETE of the provable trials: %s (%d%% are required)\n", share(all-len(misses), all), minComplete)
	list := func(title string, names []string) { fmt.Fprintf(tw, "%s: %d %v\n", title, len(names), names) }
	list("Provable and not COMPLETE", misses)
	list("One history and refused", r.names(func(t *historyTrial) bool { return t.refused && t.class != classSeveral }))
	list("Unknowable, changed bytes", r.names(changed))
	list("Unknowable, lost end", r.names(lostEnd))
	for _, rule := range slices.Sorted(maps.Keys(byRule)) {
		list("Violation, "+rule, slices.Compact(byRule[rule]))
	}
	return tw.Flush()
}
