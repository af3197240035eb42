package text

import (
	"bufio"
	"io"

	"coldplane/report"
	"coldplane/report/internal/brief"
	"coldplane/report/words"
)

// Diff writes what changed between two states: one screen by default, and everything with Wide.
func Diff(w io.Writer, d *report.Diff, o report.Options) error {
	if o.Width <= 0 {
		o.Width = 100
	}
	o.Width = max(o.Width, minWidth)
	p := &printer{w: bufio.NewWriter(w), o: o, s: style{o.Color}, say: words.For(o.Lang)}
	b := brief.OfDiff(d, p.say, o.Wide)
	for _, l := range wrap(visible(b.Title), 0, min(o.Width, maxLine)) {
		p.line("%s", p.s.bold(l))
	}
	p.columns(b.Sides)
	for _, s := range b.Sections {
		p.section(s)
	}
	for _, l := range b.Lists {
		p.head(l.Heading)
		for _, item := range l.Items {
			p.para(4, "  ", item.Text)
			for _, below := range item.Below {
				p.line("      %s", brief.Bounded(below))
			}
		}
	}
	if len(b.Warnings) > 0 || b.Footer != "" {
		p.line("")
	}
	for _, text := range b.Warnings {
		p.para(2, p.s.severity(report.Medium, "!")+" ", text)
	}
	if b.Footer != "" {
		p.line("%s", b.Footer)
	}
	return p.w.Flush()
}
