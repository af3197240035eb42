package propose

import (
	"cmp"
	"slices"

	"coldplane/analyze"
	"coldplane/internal/diagnosis/cause"
	"coldplane/internal/diagnosis/observe"
	"coldplane/internal/diagnosis/state"
	"coldplane/internal/model/blame"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

// A CaseFile is what leads are looked up in.
type CaseFile struct {
	*state.Timeline
	Engine   *analyze.Engine
	Failures []observe.Group
	Machine  []report.Event // packages, units and cron files
}

// Trace returns the leads for a root, of the present or of a past incident.
func (c *CaseFile) Trace(r cause.Root) []cause.Lead {
	if t, past := r.Source.(outage); past {
		return t.leads(r)
	}
	return slices.Concat(c.changes(r), c.conditions(r), c.recovering(r))
}

// Settings makes leads of the flags and files that the errors of a failure may be about.
func Settings(h cause.Hypothesis, culprits []blame.Culprit) (out []cause.Lead) {
	for _, c := range culprits {
		l := cause.Lead{Things: []string{c.Args.Flag, c.Args.Path}, Basis: cause.Named, Clarity: c.Mention, Novelty: c.Novelty, Joint: c.Outright,
			Args: h.Args, Text: c.What, Detail: c.Where, Defect: c.Defect}
		l.Args.Flag, l.Args.Path, l.Args.Change = c.Args.Flag, c.Args.Path, c.Args.Change
		role := report.RoleSubject
		for _, e := range c.Evidence {
			l.Evidence, role = append(l.Evidence, analyze.ToEvidence(e.Ref, e.Excerpt, cmp.Or(e.Role, role))), report.RoleContext
		}
		if c.Suspect {
			l.Basis = cause.Guessed
		} else if class := reason.ClassOf(h.Reason); class == reason.Unclassified || class == reason.Config {
			l.Reason = c.Reason
		}
		if c.Earlier { // healthy runs log errors too
			l.Basis, l.Inconclusive = cause.Mentioned, !c.Changed
		}
		if c.OtherSide {
			l.Side = cause.Unchanged
		} else if c.Changed && c.Mention > 0 {
			l.Side = cause.Changed
		}
		out = append(out, l)
	}
	return out
}
