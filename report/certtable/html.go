package certtable

import (
	"fmt"
	"io"
	"strings"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/report/words"
)

// style has colours for light and dark; bars are SVG shapes, so that the page needs
// no style attributes.
const style = `
body{font:14px/1.4 system-ui,sans-serif;margin:1.5em;color:#1b1f24;background:#fff}
table{border-collapse:collapse;width:100%}
th,td{text-align:left;vertical-align:top;padding:.3em .6em;border-bottom:1px solid #d8dee4}
th{position:sticky;top:0;background:#f6f8fa}
.bad{color:#b3261e;font-weight:600}.soon{color:#9a6700}.dim{color:#59636e}
code{font-size:12px;word-break:break-all}
svg{display:block;width:14em;height:1em}
details summary{cursor:pointer}
@media (prefers-color-scheme:dark){body{background:#14171a;color:#e6e8ea}th{background:#1d2125}th,td{border-color:#333a41}.bad{color:#ff8a80}.soon{color:#e3b341}.dim{color:#9aa4ae}}
`

// HTML writes the table as one self-contained page without scripts.
func HTML(w io.Writer, t *Table, o report.Options) error {
	say := words.For(o.Lang)
	about := msg.Text("Each bar shows validity from one year before to one year after the reference time, which the line marks.")
	if t.AsOf != nil {
		about = msg.Sprintf("%s. %s", msg.Sprintf("As of %s", date(*t.AsOf)), about)
	}
	heads := []string{"Node", "File", "Role", "Expires", "Left", "Validity", "Chain", "Key"}
	return h.Doctype(h.HTML(h.Lang(say.Lang()),
		h.Head(h.Meta(h.Charset("utf-8")), h.Meta(g.Attr("http-equiv", "Content-Security-Policy"), h.Content("default-src 'none'; style-src 'unsafe-inline'")),
			h.TitleEl(g.Text(say.T("Certificates"))), h.StyleEl(g.Raw(style))),
		h.Body(h.H1(g.Text(say.T("Certificates"))), h.P(h.Class("dim"), g.Text(say.Text(about))),
			g.If(len(t.Findings) > 0, g.Group{h.H2(g.Text(say.T("Findings"))), h.Ul(g.Map(t.Findings, func(f report.Finding) g.Node { return finding(f, say) }))}),
			h.Table(h.THead(h.Tr(g.Map(heads, func(s string) g.Node { return h.Th(g.Text(s)) }))), h.TBody(g.Map(t.Certificates, htmlRow)))),
	)).Render(w)
}

func htmlRow(c report.Certificate) g.Node {
	left, class := left(c), ""
	fill := "#2da44e"
	switch {
	case left == "expired" || left == "not yet valid" || left == "unreadable" || left == "missing":
		class, fill = "bad", "#cf222e"
	case c.DaysLeft != nil && *c.DaysLeft < 28:
		class, fill = "soon", "#bf8700"
	}
	judged := func(s string) g.Node { return h.Td(g.If(s == report.Bad, h.Class("bad")), g.Text(short(s))) }
	return h.Tr(shown(h.Td, c.Node), h.Td(h.Details(shown(h.Summary, name(c)), h.Dl(details(c)))), shown(h.Td, c.Role),
		h.Td(g.Text(date(c.NotAfter))), h.Td(h.Class(class), g.Text(left)), h.Td(drawn(c, left, fill)), judged(c.Chain), judged(c.KeyMatch))
}

// shown is an element with a text from the evidence.
func shown(element func(...g.Node) g.Node, text string) g.Node {
	return element(g.Text(visible(text, 0)))
}

// drawn is a certificate's life as a bar.
func drawn(c report.Certificate, label, fill string) g.Node {
	s, ok := spanOf(c)
	if !ok {
		return nil
	}
	rect := func(x, y, width, height float64, fill string) g.Node {
		at := func(name string, f float64) g.Node { return g.Attr(name, fmt.Sprintf("%.2f", f)) }
		return g.El("rect", at("x", x), at("y", y), at("width", width), at("height", height), g.Attr("fill", fill))
	}
	ahead := max(s.From, s.Now)
	return h.SVG(g.Attr("viewBox", "0 0 100 10"), g.Attr("preserveAspectRatio", "none"), h.Role("img"), h.Aria("label", label),
		rect(0, 4, 100, 2, "#8884"), rect(s.From, 2, max(0, min(s.To, s.Now)-s.From), 6, "#8899a6"), rect(ahead, 2, max(0, s.To-ahead), 6, fill), rect(49.7, 0, 0.6, 10, "#888"))
}

func details(c report.Certificate) g.Node {
	var out g.Group
	add := func(k, v string) {
		if v != "" {
			out = append(out, h.Dt(h.Class("dim"), g.Text(k)), h.Dd(shown(h.Code, v)))
		}
	}
	add("subject", c.Subject)
	add("issuer", c.Issuer)
	add("serial", c.Serial)
	if !c.NotBefore.IsZero() {
		add("valid from", date(c.NotBefore))
	}
	add("names", strings.Join(c.SANs, ", "))
	add("usages", strings.Join(c.Usages, ", "))
	add("public key", c.SPKI)
	add("chain", c.ChainWhy)
	for _, u := range c.UsedBy {
		add("used by", u)
	}
	add("in the input", c.Path)
	return out
}

func finding(f report.Finding, say *words.Words) g.Node {
	class := "dim"
	if f.Severity.AtLeast(report.High) {
		class = "bad"
	}
	return h.Li(h.Span(h.Class(class), g.Text(say.T(string(f.Severity)))), g.Text(fmt.Sprintf(" %s %s %s", f.Rule, visible(f.Node, 0), visible(f.Message, 0))))
}
