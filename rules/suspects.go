package rules

import (
	"slices"

	"coldplane/analyze"
	"coldplane/internal/model/blame"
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
