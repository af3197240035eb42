package diagnosis

import (
	"slices"

	"coldplane/analyze"
	"coldplane/internal/diagnosis/cause"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// maxErrors is how many errors fit beside the suspects on one screen.
const maxErrors = 3

// accountForFailures lists every failure as explained, dismissed or shown.
func (d *Diagnosis) accountForFailures() {
	v := &d.Report.Verdict
	for i, by := range d.found.Accounts {
		g := d.file.Failures[i]
		f := report.Failure{Disposition: report.FailureShown, LoggedError: report.LoggedError{Node: g.Node, Component: g.Component, Owner: string(g.Owner),
			Text: g.Summary(), Count: g.Count, First: g.First.UTC(), Last: g.Last.UTC(), Evidence: analyze.ToEvidence(g.Evidence.Ref, "", report.RoleContext)}}
		switch {
		case by != nil && (by.Kind == report.Fault && by.Confidence != report.Possible || d.hasCause(by)):
			f.Disposition, f.Finding = report.FailureExplained, by.ID
		case !g.Open():
			f.Disposition, f.Dismissal, f.Why = report.FailureDismissed, g.Dismissal.Reason, d.Engine.Render(g.Dismissal.Why)
		case by != nil && by.EndedAt != nil && by.Confidence != report.Possible && !g.Last.IsZero() && !g.Last.After(*by.EndedAt):
			f.Disposition, f.Dismissal, f.Why = report.FailureDismissed, report.DismissedOver, d.Engine.Render(msg.Text("the log goes on without it"))
		case by != nil:
			f.Finding = by.ID
		}
		v.Failures = append(v.Failures, f)
		if g.Current && len(v.Errors) < maxErrors && (v.Claim == "" || v.Claim == report.ClaimNotFound) {
			v.Errors = append(v.Errors, f.LoggedError)
		}
	}
	order := []report.Disposition{report.FailureShown, report.FailureExplained, report.FailureDismissed}
	slices.SortStableFunc(v.Failures, func(a, b report.Failure) int {
		return slices.Index(order, a.Disposition) - slices.Index(order, b.Disposition)
	})
}

// hasCause reports that links lead from a fault to a hypothesis.
func (d *Diagnosis) hasCause(h *cause.Hypothesis) bool {
	return slices.ContainsFunc(d.found.Links, func(l cause.Link) bool { return l.Effect == h && (l.Cause.Kind == report.Fault || d.hasCause(l.Cause)) })
}
