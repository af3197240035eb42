package rules

import (
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/internal/model/blame"
	"coldplane/internal/model/change"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// nameSuspects adds what changed just before a component failed, where no finding about it knows why.
func nameSuspects(e *analyze.Engine, r *report.Report) {
	needs := r.UnmetNeeds()
	for i := range r.Findings {
		f := &r.Findings[i]
		class := reason.ClassOf(f.Reason)
		if f.Node == "" || f.ObservedAt == nil || f.EndedAt != nil || f.Kind == report.Risk || !f.Severity.AtLeast(report.High) || f.Args != (report.Args{Member: f.Args.Member}) ||
			class != reason.Unclassified && class != reason.Container || slices.ContainsFunc(needs, func(n report.Need) bool { return n.Node == f.Node && n.Component == f.Component && n.Evidence != nil }) {
			continue
		}
		if text, seen, ok := blame.LastChange(e.Ctx(e.Set().Node(f.Node)), f.Component, *f.ObservedAt); ok {
			f.Message = e.Render(msg.Sentences(msg.Plain(f.Message), text))
			f.Evidence = append(slices.Clip(f.Evidence), analyze.ToEvidence(seen.Ref, seen.Excerpt, report.RoleContext))
		}
	}
}

const (
	maxSuspects = 3
	// onsetError is how much too early an onset can be. Some are the last renewal of a Lease.
	onsetError = 10 * time.Second
)

// lastChanges returns the last changes before an incident whose cause was not found, the latest first.
func lastChanges(r *report.Report) (out []report.Suspect) {
	incident, dated := report.Fact[report.Incident](r, report.FactIncident)
	onset := incident.From
	if f := r.HeadlineFinding(); f != nil && f.ObservedAt != nil && f.Kind != report.Risk {
		onset, dated = *f.ObservedAt, true
	}
	if !dated || r.Verdict.State == report.StateCause || r.Verdict.Incident != report.IncidentOngoing {
		return nil
	}
	for _, e := range slices.Backward(r.Timeline) {
		if before := onset.Sub(e.Time); e.Change != nil && e.Change.Type != change.Installation && before >= -onsetError && len(out) < maxSuspects {
			out = append(out, report.Suspect{Event: e, SecondsBefore: max(0, int64(before/time.Second))})
		}
	}
	return out
}
