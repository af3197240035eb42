package cli

import (
	"slices"
	"strings"

	"coldplane/bundle"
	"coldplane/report"
)

// strictReason says in one line why --strict fails. It names no node or file, so it needs no pseudonyms.
func strictReason(r *report.Report) string {
	skipped := r.Outcomes()[report.Unknown]
	if skipped == 0 || !r.Complete() {
		return "some input could not be read, or a check could not run (see -o wide)"
	}
	var kinds []string
	for _, x := range r.Results {
		for _, g := range x.Gaps {
			isKind := bundle.Kind(g.Evidence).Info().What != g.Evidence // and not a path
			if x.Outcome == report.Unknown && isKind {
				kinds = append(kinds, g.Evidence)
			}
		}
	}
	text := counted(skipped, "check") + " skipped for lack of data"
	if slices.Sort(kinds); len(kinds) > 0 {
		text += " from: " + strings.Join(slices.Compact(kinds), ", ")
	}
	return text + ` (see "Skipped checks" in -o wide)`
}
