package html

import (
	"io"
	"strings"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"coldplane/internal/text/htmlpage"
	"coldplane/report"
	short "coldplane/report/internal/brief"
	"coldplane/report/words"
)

// Diff writes what changed between two states as one self-contained page: the summary, and
// everything else folded below it.
func Diff(w io.Writer, d *report.Diff, o report.Options) error {
	p := pen{words.For(o.Lang)}
	b, class := short.OfDiff(d, p.say, false), "none"
	if b.Severity != "" {
		class = severityClass(b.Severity)
	}
	summary, all := p.say.T("Main changes"), p.say.T("All changes")
	return htmlpage.Write(w, p.document(report.Visible("coldplane diff: "+d.A+" → "+d.B, maxText),
		h.A(h.Class("skip"), h.Href("#counts"), p.t("Skip to the changes")),
		h.Header(h.ID("counts"), h.Class(class),
			h.P(h.Class("brand"), g.Text("coldplane diff")),
			h.H1(diffText(b.Title)),
			g.Map(b.Sides, func(s string) g.Node { return h.P(diffText(s)) }),
			g.Map(b.Warnings, func(s string) g.Node { return h.P(h.Class("warn"), diffText(s)) })),
		p.menu(target{len(b.Sections)+len(b.Lists) > 0, "changes", summary}, target{!d.Empty(), "all", all}),
		h.Main(
			g.If(len(b.Sections)+len(b.Lists) > 0, p.section("changes", summary, p.changes(b))),
			g.If(!d.Empty(), p.section("all", all, folded(p.t("Show all changes"), p.changes(short.OfDiff(d, p.say, true))))),
		),
	))
}

func (p pen) changes(b *short.Diff) g.Node {
	return g.Group{
		g.Map(b.Sections, func(s short.Section) g.Node {
			return g.Group{h.H3(diffText(s.Heading)), h.Ul(g.Map(s.Lines, func(l short.Line) g.Node {
				severity := report.Severity(report.Visible(string(l.Finding.Severity), maxText))
				return h.Li(p.severity(severity), space, rule(report.Visible(l.Finding.Rule, maxText)), space, diffText(l.Noted()))
			}))}
		}),
		g.Map(b.Lists, func(l short.List) g.Node {
			return g.Group{h.H3(diffText(l.Heading)), h.Ul(g.Map(l.Items, func(item short.Item) g.Node {
				lines := make([]string, len(item.Below))
				for i, below := range item.Below {
					lines[i] = report.Visible(below, maxText)
				}
				return h.Li(diffText(item.Text), g.If(len(lines) > 0, h.Pre(g.Text(strings.Join(lines, "\n")))))
			}))}
		}),
	}
}

// diffText is text that may come from evidence.
func diffText(s string) g.Node { return g.Text(report.Visible(s, maxText)) }
