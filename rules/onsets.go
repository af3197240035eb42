package rules

import (
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// addOnsets puts the start of each finding into the timeline.
func addOnsets(r *report.Report, messages *msg.Table) {
	for _, f := range r.Findings {
		if f.ObservedAt == nil {
			continue
		}
		text := msg.Sprintf("%s began: %s", f.Rule, report.Sentence(f.Message))
		if f.BeganEarlier {
			text = msg.Sprintf("%s first seen: %s", f.Rule, report.Sentence(f.Message))
		}
		e := report.Event{Time: f.ObservedAt.UTC(), NodeTime: f.NodeTime, Node: f.Node, Source: "finding", Component: f.Component,
			Kind: report.EventOnset, Finding: f.ID, Text: messages.Render(text)}
		if len(f.Evidence) > 0 {
			e.Ref = new(f.Evidence[0])
		}
		r.Timeline = append(r.Timeline, e)
	}
}
