package html

import (
	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"coldplane/report"
)

// missing is what could not be judged, and what to collect to judge it.
func (p pen) missing(v *view) g.Node {
	t := grid{name: p.say.T("Could not be judged"), class: "sortable", heads: p.heads("evidence", "node", "reason", "detail", "rules that wanted it")}
	gaps := h.P(p.t("Every question that applies was answered."))
	if len(v.Gaps) > 0 {
		gaps = t.of(g.Map(v.Gaps, func(x report.GapSummary) g.Node {
			return h.Tr(td(x.Evidence), td(x.Node), h.Td(p.word(x.Reason)), td(x.Detail),
				h.Td(g.Map(x.Rules, func(id string) g.Node { return g.Group{rule(id), space} })))
		}))
	}
	return p.section("missing", t.name, gaps, g.If(len(v.Verdict.Collect) > 0, g.Group{
		h.H3(p.t("To judge more, collect")),
		h.Ul(g.Map(v.Verdict.Collect, func(c report.Collect) g.Node { return h.Li(g.Text(c.What), command(c.Command)) })),
		h.P(p.t("Hand it in together, in one directory: coldplane analyze DIR")),
	}))
}

func (p pen) inputs(in []report.Input) g.Node {
	t := grid{name: p.say.T("Inputs"), heads: p.heads("id", "path", "what it is", "node", "collected", "state", "SHA-256")}
	body := h.P(p.t("none"))
	if len(in) > 0 {
		body = t.of(g.Map(in, func(x report.Input) g.Node {
			return h.Tr(td(x.ID), h.Td(h.Code(g.Text(x.Path))), td(x.Format), td(x.Node), h.Td(stampAfter(x.CollectedAt)),
				h.Td(p.word(x.State), g.If(x.Detail != "", g.Text(": "+x.Detail)), p.refused(x.Refused), p.notRead(x)),
				h.Td(h.Code(h.Class("sha"), g.Text(x.SHA256))))
		}))
	}
	return p.section("inputs", t.name, body)
}

func (p pen) refused(entries []report.Refusal) g.Node {
	return g.If(len(entries) > 0, folded(p.t("%d entries refused", len(entries)), h.Ul(g.Map(entries, func(r report.Refusal) g.Node {
		return h.Li(h.Code(g.Text(r.Name)), space, g.Text(r.Why))
	}))))
}

// outcomes is what every rule answered.
func (p pen) outcomes(rs []resultView) g.Node {
	t := grid{name: p.say.T("Every rule's outcome"), id: "outcomes", class: "sortable", heads: p.heads("rule", "what it asks about", "subject", "outcome", "why")}
	return p.section("rules", t.name, folded(p.t("%d answers", len(rs)), p.search(t.id),
		t.of(g.Map(rs, func(r resultView) g.Node {
			return h.Tr(h.Td(rule(r.Rule)), td(r.Title), td(r.Subject), h.Td(h.Class("o-"+string(r.Outcome)), p.word(r.Outcome)),
				h.Td(g.Text(r.Detail), g.Map(r.Gaps, func(x report.Gap) g.Node {
					return g.Group{space, h.Span(h.Class("chip"), g.Text(x.Evidence+": "), p.word(x.Reason))}
				})))
		}))))
}

// notRead lists the files of an input that were not read.
func (p pen) notRead(in report.Input) g.Node {
	return g.If(len(in.NotRead) > 0, h.Ul(g.Map(in.NotRead, func(f report.NotRead) g.Node {
		return h.Li(p.word("Not read"), g.Text(": "+report.Visible(f.Path+": "+f.Why, 400)))
	})))
}
