package markdown

import (
	"bufio"
	"io"

	"coldplane/report"
	"coldplane/report/internal/brief"
	"coldplane/report/words"
)

// Diff writes what changed between two states.
func Diff(w io.Writer, d *report.Diff, o report.Options) error {
	out := bufio.NewWriter(w)
	p := &printer{w: out, o: o, say: words.For(o.Lang)}
	b := brief.OfDiff(d, p.say, o.Wide)
	p.line("### %s\n", prose(b.Title))
	for _, side := range b.Sides {
		p.line("- %s", prose(side))
	}
	p.sections(b.Sections)
	for _, l := range b.Lists {
		p.head(l.Heading)
		for _, item := range l.Items {
			p.line("- %s", prose(item.Text))
			for _, below := range item.Below {
				p.line("  - %s", prose(below))
			}
		}
	}
	p.warnings(b.Warnings)
	if b.Footer != "" {
		p.line("\n%s", prose(b.Footer))
	}
	return out.Flush()
}
