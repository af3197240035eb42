package report

import (
	"slices"

	"coldplane/bundle"
	"coldplane/bundle/archive"
)

// Flawed reports that evidence for the question was given and could not be read in full:
// what the rule did not find may be there all the same.
func (r Result) Flawed() bool {
	return slices.ContainsFunc(r.Gaps, func(g Gap) bool { return bundle.Reason(g.Reason).Flawed() })
}

// Complete reports that every check ran, and that all evidence which was given could be read.
// Evidence that was not collected does not count.
func (r *Report) Complete() bool {
	incomplete := func(x Result) bool { return x.Outcome == Errored || x.Outcome != NotApplicable && x.Flawed() }
	unusable := func(in Input) bool {
		return in.State == "unusable" || slices.ContainsFunc(in.NotRead, func(f NotRead) bool { return f.Reason == string(bundle.NotUnderstood) })
	}
	return !slices.ContainsFunc(r.Results, incomplete) && !slices.ContainsFunc(r.Inputs, unusable) && !r.EndsCutOff("")
}

// CutOff reports a bundle that ends early.
func (in Input) CutOff() bool { return in.State == string(archive.Incomplete) && in.CollectedAt != nil }

// EndsCutOff reports that the latest bundle of a node ends early, or of any node for "". Its lost part may show a failure.
func (r *Report) EndsCutOff(node string) bool {
	return slices.ContainsFunc(r.Inputs, func(in Input) bool {
		if !in.CutOff() || node != "" && in.Node != node {
			return false
		}
		return !slices.ContainsFunc(r.Inputs, func(o Input) bool {
			return o.Node == in.Node && o.CollectedAt != nil && !o.CutOff() && !o.CollectedAt.Before(*in.CollectedAt)
		})
	})
}

// SeenWorking reports that the control plane was seen working, and that neither the workloads
// nor a gap in the analysis casts doubt on it. Only then may a report say that all is well.
func (r *Report) SeenWorking() bool {
	v := r.Verdict
	return v.Control == PlaneUp && v.UserPlane != PlaneDown && v.UserPlane != PlaneDegraded && r.Complete()
}
