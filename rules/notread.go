package rules

import (
	"coldplane/bundle"
	"coldplane/report"
)

const maxNotRead = 200 // files of one input that a report names

// listNotRead adds to a finished report the files that the analysis did not use.
func listNotRead(set *bundle.Set, r *report.Report) {
	for i, in := range set.Inputs {
		files := in.Unread()
		r.Inputs[i].MoreNotRead = max(0, len(files)-maxNotRead)
		for _, u := range files[:min(len(files), maxNotRead)] {
			r.Inputs[i].NotRead = append(r.Inputs[i].NotRead, report.NotRead{Path: u.Path, Reason: string(u.Reason), Why: u.Why})
		}
	}
}
