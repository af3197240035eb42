package html

import (
	"fmt"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"coldplane/report"
)

const manyFindings = 60 // from here a browser draws only those in sight

func (p pen) findings(v *view) g.Node {
	body := g.Group{h.P(p.t("No findings."))}
	if len(v.List) > 0 {
		body = g.Group{
			p.filters(v),
			h.Div(h.ID("list"), g.If(len(v.List) > manyFindings, h.Class("many")), g.Map(v.List, p.finding)),
			h.P(h.ID("nothing"), g.Attr("hidden"), p.t("No findings match the filter.")),
		}
	}
	return p.fold("findings", p.say.T("Findings"), body, p.waived(v.Suppressed))
}

// filters are the controls above the findings; the script shows them.
func (p pen) filters(v *view) g.Node {
	option := func(value string) g.Node { return g.If(value != "", h.Option(h.Value(value), g.Text(value))) }
	choice := func(name, id string, options ...g.Node) g.Node {
		return h.Label(g.Text(name), space, h.Select(h.ID(id), g.Group(options)))
	}
	named := func(value, name string) g.Node { return h.Option(h.Value(value), g.Text(name)) }
	T := p.say.T
	return h.Div(h.Class("filters js"), g.Attr("hidden"), h.Role("search"), h.Aria("label", T("Filter findings")),
		h.Label(h.Class("grow"), p.t("Search"), space, h.Input(h.ID("q"), h.Type("search"), h.AutoComplete("off"), h.SpellCheck("false"))),
		h.FieldSet(h.Legend(p.t("Severity")), g.Map(v.Counts, func(c countView) g.Node {
			class := severityClass(c.Severity)
			return h.Label(h.Class("sev "+class), h.Input(h.Type("checkbox"), h.Name("severity"), h.Value(class), h.Checked()), space, p.word(c.Severity), g.Textf(" (%d)", c.N))
		})),
		choice(T("Node"), "node", named("", T("all")), g.Map(v.Nodes, option)),
		choice(T("Category"), "family", named("", T("all")), g.Map(v.Families, option)),
		choice(T("Sort by"), "order", named("", T("root cause first")), named("severity", T("severity")), named("node", T("node")), named("rule", T("rule"))),
		h.Button(h.Type("button"), h.ID("expand"), p.t("Expand all")), space, h.Button(h.Type("button"), h.ID("collapse"), p.t("Collapse all")),
		h.Output(h.ID("shown"), h.Data("text", T("%s of %s shown"))),
	)
}

func (p pen) finding(f findingView) g.Node {
	class := severityClass(f.Severity)
	return h.Article(h.Class("finding "+class), h.ID(f.Anchor), h.Data("severity", class), h.Data("node", f.Node), h.Data("family", f.Family), h.Data("rule", f.Rule),
		h.H3(p.severity(f.Severity), space, rule(f.Rule), space, g.Text(f.Title)),
		h.P(h.Class("where"), nodeBefore(f.Node), g.Text(f.Subject),
			g.If(f.Confidence != report.Certain, g.Group{space, h.Span(h.Class("conf"), g.Text("("), p.word(f.Confidence), g.Text(")"))}), p.stampAfter(f.ObservedAt)),
		h.P(h.Class("message"), g.Text(f.Message)),
		g.If(f.StoreAt == "", p.usage(f.Store)),
		g.If(f.StoreAt != "", h.P(h.A(h.Href("#"+f.StoreAt), p.t("What fills the database")))),
		h.Details(h.Summary(p.t("Evidence and fix")),
			p.evidenceList(f.Evidence, f.Node),
			g.If(f.Why != "", h.P(h.Class("why"), g.Text(f.Why))),
			p.fix(f),
			p.related(p.say.T("This also caused"), f.Explains),
			p.related(p.say.T("Caused by"), f.ExplainedBy),
			g.If(len(f.Links) > 0, h.P(p.t("See"), g.Text(": "), g.Map(f.Links, func(l string) g.Node {
				return g.Group{h.A(h.Href(l), h.Rel("noreferrer noopener"), g.Text(l)), space}
			}))),
		))
}

// fix is what to do about a finding. Paper does not repeat advice that stands
// elsewhere.
func (p pen) fix(f findingView) g.Node {
	var onPaper, onScreen g.Node
	if f.Same != nil {
		onPaper = h.P(h.Class("paper"), p.t("Fix"), g.Text(": "), h.A(h.Href("#"+f.Same.Anchor), g.Text(f.Same.Text)))
		onScreen = h.Class("screen")
	}
	if len(f.Fix) == 0 {
		return onPaper
	}
	return g.Group{onPaper, h.Div(onScreen, h.H4(p.t("Fix")), g.If(f.FixWords != "", h.P(g.Text(f.FixWords))), p.steps(f.Fix))}
}

// related are findings that explain one or are explained by it; a rule's title is
// said once.
func (p pen) related(name string, byRule [][]*findingView) g.Node {
	if len(byRule) == 0 {
		return nil
	}
	out := g.Group{g.Text(name + ": ")}
	for i, fs := range byRule {
		if i > 0 {
			out = append(out, g.Text("; "))
		}
		title := fs[0].Rule + " " + fs[0].Title
		if len(fs) == 1 {
			out = append(out, h.A(h.Href("#"+fs[0].Anchor), g.Text(title)))
			continue
		}
		out = append(out, g.Text(title+": "))
		for j, f := range fs {
			if j > 0 {
				out = append(out, g.Text(", "))
			}
			subject := f.Subject
			if f.Node != "" {
				subject = f.Node + " " + subject
			}
			out = append(out, h.A(h.Href("#"+f.Anchor), g.Text(subject)))
		}
	}
	return h.P(out)
}

func (p pen) waived(fs []report.Finding) g.Node {
	return g.If(len(fs) > 0, g.Group{h.H3(p.t("Waived")), h.Ul(g.Map(fs, func(f report.Finding) g.Node {
		reason := ""
		if w := f.Waiver; w != nil {
			if reason = w.Reason; w.Expires != "" {
				reason = fmt.Sprintf("%s (%s)", reason, p.say.T("until %s", w.Expires))
			}
		}
		return h.Li(rule(f.Rule), space, nodeBefore(f.Node), g.Text(f.Subject+": "+reason))
	}))})
}

// told lists findings that have no place on the page.
func (p pen) told(name string, fs []report.Finding) g.Node {
	return g.If(len(fs) > 0, g.Group{h.H3(g.Text(name)), h.Ul(g.Map(fs, func(f report.Finding) g.Node {
		return h.Li(p.severity(f.Severity), space, rule(f.Rule), nodeAfter(f.Node), space, g.Text(f.Message))
	}))})
}

// named lists findings and leads to them.
func (p pen) named(name string, fs []*findingView) g.Node {
	return g.If(len(fs) > 0, g.Group{h.H3(g.Text(name)), h.Ul(g.Map(fs, func(f *findingView) g.Node {
		return h.Li(p.line(f, firstSentence(f)))
	}))})
}
