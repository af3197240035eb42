package html

import (
	"time"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"coldplane/report"
)

const maxRows = 20_000 // events listed; a browser takes no more with pleasure

// timeline is the states over the whole input, the incidents in it, and every event.
func (p pen) timeline(v *view) g.Node {
	events := v.Timeline[max(0, len(v.Timeline)-maxRows):]
	if len(events) == 0 && v.States == nil {
		return nil
	}
	t := grid{name: p.say.T("Timeline"), id: "events", class: "sortable", heads: p.heads("time", "node", "source", "event", "evidence")}
	all := p.say.T("All events (%d)", len(events))
	if len(events) < len(v.Timeline) {
		all += ". " + p.say.T("Earlier events are in the JSON report.")
	}
	var picture g.Node
	if s := v.States; s != nil {
		button := func(factor, label string) g.Node {
			return h.Button(h.Type("button"), h.Data("zoom", factor), g.Text(label))
		}
		picture = g.Group{h.Div(h.Class("zoom js"), g.Attr("hidden"), button("2", p.say.T("Zoom in")), button("0.5", p.say.T("Zoom out"))),
			p.states(s, "whole", s.whole, len(s.lanes), p.series(s.series, s.whole, func(report.Series) bool { return true })),
			g.If(s.series != nil, h.P(h.Class("note"), p.t("The rows of a plot have the same scale. Logs hold only slow operations, so no bar means that none was logged.")))}
	}
	return p.fold("timeline", t.name, p.incidents(v.Report), picture, folded(g.Text(all), p.search(t.id), t.of(g.Map(events, p.event))))
}

// incidents lists them all. A report of an earlier release knows only the one that goes on.
func (p pen) incidents(r *report.Report) g.Node {
	if in, ok := report.Fact[report.Incident](r, report.FactIncident); ok && r.Incidents() == nil && in.To.After(in.From) {
		return g.Group{h.P(g.Text(p.say.Incident(in)), space, p.t("First sign: %s", in.Why)), g.Iff(in.Earlier != nil, func() g.Node {
			return h.P(h.Class("note"), g.Text(p.say.Earlier(*in.Earlier)), space, p.t("First sign: %s", in.Earlier.Why))
		})}
	}
	return h.Ul(g.Map(r.Incidents(), func(o report.Outage) g.Node {
		return h.Li(p.stamp(o.From), g.Iff(o.To != nil, func() g.Node { return g.Text(" (" + p.say.Duration(report.Lasted(o.From, *o.To)) + ")") }), space, g.Text(o.Summary),
			g.Iff(o.Cause != nil, func() g.Node { return g.Text(" " + p.say.T("Cause: %s", o.Cause.Text)) }))
	}))
}

// story tells the latest incident.
func (p pen) story(o *report.Outage) g.Node {
	if o == nil || len(o.Story) == 0 {
		return nil
	}
	return p.part("story", p.say.T("What happened"), h.Ol(h.Class("story"), g.Map(o.Story, func(m report.Moment) g.Node {
		return h.Li(h.Time(h.DateTime(m.Time.UTC().Format(time.RFC3339)), g.Text(p.sameDay(m.Time, o.From))), h.B(p.word(m.Part)), h.Span(nodeBefore(m.Node), g.Text(m.Text)))
	})), g.If(len(o.Unknown) > 0, folded(p.t("What is not known"), h.Ul(g.Map(o.Unknown, func(s string) g.Node { return h.Li(g.Text(s)) })))))
}

func (p pen) event(e report.Event) g.Node {
	return h.Tr(g.If(e.Kind != "", h.Class("ev-"+e.Kind)),
		h.Td(h.Class("t"), g.Text(p.say.Time(e.Time)), g.Iff(e.Until != nil, func() g.Node { return g.Text(" – " + p.say.Time(*e.Until)) }), p.ownClock(e.NodeTime)),
		td(e.Node), td(e.Source), h.Td(h.Class("told"), g.Text(e.Text)), h.Td(h.Class("told"), p.source(e.Ref, e.Node)))
}

// ownClock is what a node's own clock said, where that is known to be wrong.
func (p pen) ownClock(t *time.Time) g.Node {
	if t == nil {
		return nil
	}
	return g.Group{space, h.Strong(h.Class("own"), p.t("node clock: %s", p.say.Time(*t)))}
}
