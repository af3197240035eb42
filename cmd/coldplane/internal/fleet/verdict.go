package fleet

import (
	"cmp"
	"strings"

	"coldplane/internal/text/gist"
	"coldplane/report"
)

// Verdict says in a line how a cluster is doing.
func Verdict(r *report.Report) string {
	const longest = 120
	text := "control plane " + cmp.Or(r.Verdict.Control, report.PlaneUnknown)
	if r.Plan != nil {
		text += ", upgrade " + r.Plan.Outcome()
	}
	if f := r.HeadlineFinding(); f != nil && f.Severity.AtLeast(report.High) {
		text += ", " + strings.ToUpper(string(f.Severity)) + " " + gist.Elide(strings.TrimSuffix(report.Sentence(f.Message), "."), longest) + " [" + f.Rule + "]"
	}
	return text
}
