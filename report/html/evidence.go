package html

import (
	"cmp"
	"strconv"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"coldplane/report"
	"coldplane/report/internal/brief"
)

// evidenceList is the evidence of a finding on the node own.
func (p pen) evidenceList(list []report.Evidence, own string) g.Node {
	return h.Ul(h.Class("evidence"), g.Map(list, func(e report.Evidence) g.Node {
		expected := e.Role == report.RoleExpected
		return h.Li(g.If(expected || e.Role == report.RoleSubject, h.Class(e.Role)),
			p.evidence(e, own, g.If(expected, g.Group{space, h.Span(h.Class("role"), p.t("expected"))}),
				g.If(e.Excerpt != "", h.Code(h.Class("quote"), g.Text(brief.Quote(e.Excerpt))))))
	}))
}

// source is the evidence of an event or of a state; it may be nil.
func (p pen) source(e *report.Evidence, own string) g.Node {
	if e == nil {
		return nil
	}
	return p.evidence(*e, own)
}

// evidence is a place that opens on a click. It then shows the lines around the evidence, or
// else its whole excerpt.
func (p pen) evidence(e report.Evidence, own string, beside ...g.Node) g.Node {
	return h.Details(h.Class("ev"), h.Summary(h.Code(h.Class("place"), g.Text(brief.Place(e, own))), g.Group(beside)),
		cmp.Or(p.context(e), g.If(e.Excerpt != "", h.Pre(h.Code(g.Text(e.Excerpt))))),
		h.P(h.Class("note"), p.location(e)))
}

func (p pen) context(e report.Evidence) g.Node {
	if e.Context == nil {
		return nil
	}
	var lines g.Group
	for i, text := range e.Context.Lines {
		number := e.Context.FirstLine + i
		lines = append(lines, h.Li(h.Data("line", strconv.Itoa(number)), g.If(number == e.Line, h.Aria("current", "true")), h.Code(g.Text(text))))
	}
	return h.Div(h.Ol(h.Class("context"), lines), h.P(h.Class("note"), p.t("Values that might be secret are masked.")))
}

// location says exactly where evidence is in the input.
func (p pen) location(e report.Evidence) g.Node {
	out := g.Group{h.Code(g.Text(e.Path))}
	add := func(ok bool, text string) { out = append(out, g.If(ok, g.Text(", "+text))) }
	add(e.Line > 0, p.say.T("line %s", strconv.Itoa(e.Line)))
	add(e.Line <= 0 && e.Offset > 0, p.say.T("byte %s", plain(e.Offset)))
	add(e.Pointer != "", p.say.T("field %s", e.Pointer))
	add(e.Key != "", p.say.T("key %s", e.Key))
	add(e.Revision > 0, p.say.T("revision %s", plain(e.Revision)))
	return out
}
