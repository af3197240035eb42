package rules

import (
	"slices"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/report"
)

// listNotUnderstood names the files that were understood only in part and show no fault,
// so that the verdict does not take their silence for health.
func listNotUnderstood(e *analyze.Engine, r *report.Report) {
	for _, n := range e.Set().All() {
		for _, d := range doubts(e.Ctx(n)) {
			in := &r.Inputs[slices.Index(e.Set().Inputs, d.File.Input)]
			listed := slices.ContainsFunc(in.NotRead, func(x report.NotRead) bool { return x.Path == d.File.Path })
			if !listed && (d.Always || !showsFault(r, in.ID, d.File.Path)) {
				d.File.Use() // it is not listed a second time
				in.NotRead = append(in.NotRead, report.NotRead{Path: d.File.Path, Reason: string(bundle.NotUnderstood), Why: d.Why})
			}
		}
	}
}
