package html

import (
	"cmp"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"coldplane/bundle"
	"coldplane/report"
	"coldplane/report/internal/brief"
)

// missing lists the checks that were skipped, and what to collect to run them.
func (p pen) missing(v *view) g.Node {
	t := grid{name: p.say.T("Skipped checks"), heads: p.heads("reason", "checks")}
	gaps := h.P(p.t("No checks were skipped."))
	if len(v.Gaps) > 0 {
		gaps = t.of(g.Map(v.Gaps, func(x report.GapGroup) g.Node {
			return h.Tr(h.Td(h.Class("told"), g.Text(brief.Gap(&x, p.say))), h.Td(g.Map(x.Rules, func(id string) g.Node { return g.Group{rule(id), space} })))
		}))
	}
	return p.fold("missing", t.name, gaps, g.If(len(v.Verdict.Collect) > 0, g.Group{
		h.H3(p.t("To run more checks, collect")),
		h.Ul(g.Map(v.Verdict.Collect, func(c report.Collect) g.Node { return h.Li(g.Text(c.What), p.command(c.Command, "")) })),
		h.P(p.t(report.HandIn)),
	}))
}

// format names the format of an input.
func (p pen) format(name string) string {
	T := p.say.T
	return cmp.Or(map[bundle.Format]string{
		bundle.FormatNodeRoot: T("root directory of a node"), bundle.FormatNodes: T("one directory per node"), bundle.FormatBundle: T("coldplane bundle"),
		bundle.FormatDB: T("etcd database"), bundle.FormatDataDir: T("etcd data directory"), bundle.FormatObjects: T("kubectl output"),
	}[bundle.Format(name)], name)
}

func (p pen) inputs(in []report.Input) g.Node {
	t := grid{name: p.say.T("Inputs"), heads: p.heads("path", "format", "node", "collected", "state", "SHA-256")}
	body := h.P(p.t("none"))
	if len(in) > 0 {
		body = t.of(g.Map(in, func(x report.Input) g.Node {
			return h.Tr(h.Td(h.Class("told"), h.Code(g.Text(x.Path)), p.fingerprint(x)), td(p.format(x.Format)), td(x.Node), h.Td(p.stampAfter(x.CollectedAt)),
				h.Td(p.word(x.State), g.If(x.Detail != "", g.Text(": "+x.Detail)), p.refused(x.Refused), p.notRead(x)),
				h.Td(h.Code(h.Class("sha"), g.Text(x.SHA256))))
		}))
	}
	return p.fold("inputs", t.name, body)
}

func (p pen) fingerprint(in report.Input) g.Node {
	return g.If(in.Fingerprint != "", h.Div(p.t("fingerprint"), space, h.Code(h.Class("sha"), g.Text(in.Fingerprint))))
}

func (p pen) refused(entries []report.Refusal) g.Node {
	return g.If(len(entries) > 0, folded(p.t("Rejected archive entries (%d)", len(entries)), h.Ul(g.Map(entries, func(r report.Refusal) g.Node {
		return h.Li(h.Code(g.Text(r.Name)), space, g.Text(r.Why))
	}))))
}

// outcomes is the result of every check.
func (p pen) outcomes(rs []resultView) g.Node {
	t := grid{name: p.say.T("All checks"), id: "outcomes", class: "sortable", heads: p.heads("rule", "checks for", "node", "result", "detail")}
	return p.fold("rules", t.name, g.Group{h.P(p.t("Results (%d)", len(rs))), p.search(t.id),
		t.of(g.Map(rs, func(r resultView) g.Node {
			return h.Tr(h.Td(rule(r.Rule)), td(r.Title), td(r.Subject), h.Td(h.Class("o-"+string(r.Outcome)), g.Text(brief.Outcome(r.Outcome, p.say))),
				h.Td(g.Text(r.Detail), g.Map(r.Gaps, func(x report.Gap) g.Node {
					return g.Group{space, h.Span(h.Class("chip"), g.Text(brief.Gap(&report.GapGroup{GapSummary: report.GapSummary{Gap: report.Gap{Evidence: x.Evidence, Reason: x.Reason}}}, p.say)))}
				})))
		}))})
}

// notRead lists the files of an input that were not read.
func (p pen) notRead(in report.Input) g.Node {
	return g.If(len(in.NotRead) > 0, h.Ul(g.Map(in.NotRead, func(f report.NotRead) g.Node {
		return h.Li(p.t("Not read: %s", f.Path+" ("+p.say.T(f.Why)+")"))
	})))
}
