package rules

import "coldplane/report"

// addOnsets puts the start of each finding into the timeline.
func addOnsets(r *report.Report) {
	for _, f := range r.Findings {
		if f.ObservedAt == nil {
			continue
		}
		verb := " began: "
		if f.BeganEarlier {
			verb = " first seen: "
		}
		e := report.Event{Time: f.ObservedAt.UTC(), NodeTime: f.NodeTime, Node: f.Node, Source: "finding", Component: f.Component,
			Kind: report.EventOnset, Finding: f.ID, Text: f.Rule + verb + report.Sentence(f.Message)}
		if len(f.Evidence) > 0 {
			e.Ref = new(f.Evidence[0])
		}
		r.Timeline = append(r.Timeline, e)
	}
}
