package rules

import (
	"slices"

	"coldplane/bundle"
	"coldplane/report"
)

const maxNotRead = 200 // files of one input that a report names

// listNotRead adds to a finished report the files that the analysis did not use.
func listNotRead(set *bundle.Set, r *report.Report) {
	for i, in := range set.Inputs {
		files := slices.DeleteFunc(in.Unread(), func(u bundle.Unread) bool { return u.Reason == bundle.Unsupported && showsFault(r, in.ID, u.Path) })
		r.Inputs[i].MoreNotRead = max(0, len(files)-maxNotRead)
		for _, u := range files[:min(len(files), maxNotRead)] {
			r.Inputs[i].NotRead = append(r.Inputs[i].NotRead, report.NotRead{Path: u.Path, Reason: string(u.Reason), Why: u.Why})
		}
	}
}

// showsFault reports whether a line of a file is the evidence of a fault.
func showsFault(r *report.Report, input, path string) bool {
	return slices.ContainsFunc(r.Findings, func(f report.Finding) bool {
		return f.Kind != report.Risk && slices.ContainsFunc(f.Evidence, func(e report.Evidence) bool { return e.Input == input && e.Path == path && e.Line > 0 })
	})
}
