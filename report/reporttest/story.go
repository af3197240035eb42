package reporttest

import "coldplane/report"

// lanes has a component on each node, which goes down 44 minutes before the reference time.
func lanes(component, text string, nodes ...string) (out []report.Lane) {
	for _, node := range nodes {
		seen := []report.Evidence{ev("b1", node, "journal/containerd.log", 7, text)}
		out = append(out, report.Lane{Subject: report.Subject{Node: node, Component: report.ComponentName(component)}, Spans: []report.Span{
			{From: at(-120), To: at(-44), State: report.SpanWorking, Text: text, Evidence: seen},
			{From: at(-44), To: at(0), State: report.SpanDown, Text: text, Evidence: seen},
		}})
	}
	return out
}

// incidents has one that goes on, with a text in each of its fields.
func incidents(node, text string) []report.Outage {
	subject := report.Subject{Node: node, Component: "etcd"}
	return []report.Outage{{From: at(-44), Summary: text, Unknown: []string{text}, Cause: &report.Cause{Subject: subject, Text: text},
		Impact: []report.Impact{{Subject: subject, State: report.SpanDown, From: at(-44)}},
		Story:  []report.Moment{{Time: at(-44), Part: report.PartFailure, Node: node, Text: text}}}}
}
