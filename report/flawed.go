package report

import (
	"slices"

	"coldplane/bundle"
)

// Flawed reports that evidence for the question was given and could not be read in full:
// what the rule did not find may be there all the same.
func (r Result) Flawed() bool {
	return slices.ContainsFunc(r.Gaps, func(g Gap) bool { return bundle.Reason(g.Reason).Flawed() })
}
