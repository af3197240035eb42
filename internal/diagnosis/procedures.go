package diagnosis

import (
	"slices"

	"coldplane/analyze"
	"coldplane/internal/diagnosis/cause"
	"coldplane/internal/model/procedure"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// nameProcedures begins the words of each fault that is a step left undone with its procedure.
func (d *Diagnosis) nameProcedures(found cause.Result) {
	for _, root := range found.Roots {
		f := root.Finding
		if f.Kind != report.Fault || f.EndedAt != nil || !d.BuiltIn(f.Rule) {
			continue
		}
		started, _ := procedure.Started.Get(d.Engine.Ctx(nil)) // always there
		if begun, ok := started.LeftUndone(f); ok {
			f.Message = d.Engine.Render(msg.Sprintf("%s: %s", begun.Text, msg.Plain(f.Message)))
			f.Evidence = append(slices.Clip(f.Evidence), analyze.ToEvidence(begun.Evidence.Ref, begun.Evidence.Excerpt, report.RoleContext))
		}
	}
}
