package rules

import (
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/facts"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// messagesOf returns how the texts of a report, and the texts inside them, were made. The IDs
// come from the engines, from the verdict and from the steps, which lose theirs.
func messagesOf(r *report.Report, e *analyze.Engine, parts []facts.Part) (out []report.Message) {
	table := e.Messages()
	for _, p := range parts {
		table.Merge(p.Engine.Messages())
	}
	for _, m := range r.Messages {
		if text, ok := msg.Fill(m.ID, m.Args); ok {
			table.Add(text, msg.Message(m))
		}
	}
	for _, steps := range stepLists(r) {
		*steps = slices.Clone(*steps) // rules share their steps between analyses
		for i, s := range *steps {
			table.Render(s.Message)
			(*steps)[i].Message = ""
		}
	}

	seen := map[string]bool{}
	var add func(text string) string
	add = func(text string) string {
		if m, ok := table.Of(text); ok && !seen[text] {
			seen[text] = true
			out = append(out, report.Message(m))
			for _, arg := range m.Args {
				add(arg)
			}
		}
		return text
	}
	r.MapTexts(add)
	return out
}

func stepLists(r *report.Report) []*[]report.Step {
	lists := []*[]report.Step{&r.Verdict.Do}
	for _, findings := range [][]report.Finding{r.Findings, r.Suppressed} {
		for i := range findings {
			lists = append(lists, &findings[i].Fix)
		}
	}
	for _, x := range r.Recoveries() {
		lists = append(lists, &x.Steps)
	}
	for i := range r.Choices {
		lists = append(lists, &r.Choices[i].Steps)
	}
	if r.Plan != nil {
		lists = append(lists, &r.Plan.First)
	}
	return lists
}
