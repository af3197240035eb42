package markdown

import (
	"bufio"
	"io"
	"strings"

	"coldplane/report"
	"coldplane/report/internal/brief"
	"coldplane/report/words"
)

// Diff writes what changed between two states.
func Diff(w io.Writer, d *report.Diff, o report.Options) error {
	out := bufio.NewWriter(w)
	p := &printer{w: out, o: o, say: words.For(o.Lang)}
	b := brief.OfDiff(d, p.say, o.Wide)
	p.line("### %s\n", Code(b.Title, maxText))
	for _, side := range b.Sides {
		p.line("- %s", Code(side, maxText))
	}
	for _, s := range b.Sections {
		p.head(s.Heading)
		for _, l := range s.Lines {
			p.line("- %s %s %s", p.severity(l.Finding.Severity), Code(l.Finding.Rule, 12), Code(l.Noted(), maxText))
		}
	}
	for _, l := range b.Lists {
		p.head(l.Heading)
		for _, item := range l.Items {
			p.line("- %s", Code(item.Text, maxText))
			for _, below := range item.Below {
				p.line("  - %s", Code(strings.TrimSpace(below), maxText))
			}
		}
	}
	for _, text := range b.Warnings {
		p.line("\n**!** %s", Code(text, maxText))
	}
	if b.Footer != "" {
		p.line("\n%s", b.Footer)
	}
	return out.Flush()
}
