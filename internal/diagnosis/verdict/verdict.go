// Package verdict writes what package cause has found into a report. It decides nothing about causes.
package verdict

import (
	"slices"

	"coldplane/analyze"
	"coldplane/internal/advice/caution"
	"coldplane/internal/advice/shell"
	"coldplane/internal/diagnosis/cause"
	"coldplane/internal/diagnosis/state"
	"coldplane/internal/model/function"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// Write fills in the verdict, except its steps and its summary.
func Write(r *report.Report, now *state.Present, found cause.Result, rules []*analyze.Rule, p shell.Platform) {
	v := &r.Verdict
	v.Chain, v.Candidates, v.Collect = []report.ChainLink{}, []report.Candidate{}, collect(r, rules, p)
	v.Control, v.UserPlane = planeOf(now.Control), planeOf(now.Workloads)
	v.State, v.Incident, v.Claim = report.StateUndetermined, incidentState(r), found.Claim
	inPhase(v, now.Functions)
	switch {
	case len(found.Roots) == 0:
		if v.Control != report.PlaneDown && r.SeenWorking() {
			v.State = report.StateHealthy
		}
	case reason.ClassOf(found.Roots[0].Reason) == reason.Layout: // what a cluster would not survive is no headline
	case found.Rivals != nil:
		v.State, v.Claim = report.StateCandidates, report.ClaimNotFound
		for _, c := range append([]cause.Root{found.Roots[0]}, found.Rivals...) {
			v.Candidates = append(v.Candidates, report.Candidate{Finding: c.ID, Score: c.Weight, Decides: msg.Const("Check which of them began first.")})
		}
	default:
		headline(r, found)
	}
	if v.State == report.StateUndetermined && v.Incident == report.IncidentOngoing {
		v.Claim = report.ClaimNotFound
	}
}

// inPhase words a control plane that does not work yet, in a phase in which that is normal. Beside a fault, waiting will not end it.
func inPhase(v *report.Verdict, functions function.Set) {
	switch {
	case v.Control != report.PlaneUnknown || !slices.ContainsFunc(functions, func(s function.Status) bool { return s.Waiting }):
	case v.Incident != report.IncidentOngoing:
		v.Starting = true
	case functions.Of(report.FunctionAPI).Waiting:
		v.Control = report.PlaneDown
	case functions.Of(report.FunctionAPI).State == report.FunctionWorking:
		v.Control = report.PlaneDegraded
	}
}

func headline(r *report.Report, found cause.Result) {
	v, best := &r.Verdict, found.Roots[0]
	f, effects := findingsOf(r, best)
	v.Headline = new(best.ID)
	if accountsFor(v.Incident, best) && found.Claim != report.ClaimNotFound {
		v.State = report.StateCause
	}
	if c := chainOf(pattern{f, effects, alike(found) > 0}); c != nil {
		v.ChainName = Render(r, msg.Sentences(msg.Plain(c.id), c.name))
	}
	if text := caution.For(f, effects); text != "" {
		v.DoNot = append(v.DoNot, Render(r, text))
	}
	if len(best.Effects) > 0 {
		v.Chain = append(v.Chain, report.ChainLink{Finding: best.ID, Because: f.Message, Grounds: best.Grounds})
	}
	for _, l := range best.Effects {
		v.Chain = append(v.Chain, report.ChainLink{Finding: l.Effect.ID, Because: r.Find(l.Effect.ID).Message, Cause: l.Cause.ID, Rule: l.Rule, Grounds: l.Grounds})
	}
	for _, f := range found.Contributing {
		v.Contributing = append(v.Contributing, f.ID)
	}
	slices.Sort(v.Contributing)
}

// findingsOf returns the finding of a root, and those that it explains.
func findingsOf(r *report.Report, root cause.Root) (f *report.Finding, effects []*report.Finding) {
	for _, h := range root.Explained() {
		effects = append(effects, r.Find(h.ID))
	}
	return r.Find(root.ID), effects
}

// accountsFor reports whether a root can be what made the incident, if there is one.
func accountsFor(incident report.IncidentState, root cause.Root) bool {
	switch {
	case root.Kind == report.Symptom:
		return false
	case root.Tier == cause.Outage:
		return true
	case incident == report.IncidentEnded:
		return root.Kind != report.Risk
	}
	return incident != report.IncidentOngoing
}

// alike counts the other grave roots that are the headline's fault on another node or in another certificate.
func alike(found cause.Result) (n int) {
	best := found.Roots[0]
	for _, c := range found.Roots[1:] {
		sameThing := c.Subject == best.Subject || reason.ClassOf(c.Reason) == reason.Credential
		if sameThing && c.Proposer == best.Proposer && c.Reason == best.Reason && c.Impact >= cause.Breaking {
			n++
		}
	}
	return n
}

func planeOf(s state.Status) string {
	switch s.State {
	case report.Alive:
		return report.PlaneUp
	case report.Dead:
		return report.PlaneDown
	case report.PlaneDegraded:
		return report.PlaneDegraded
	}
	return report.PlaneUnknown
}
