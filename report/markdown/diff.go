package markdown

import (
	"bufio"
	"io"

	"coldplane/report"
	"coldplane/report/words"
)

// maxSamples are the keys shown of one type and kind of change.
const maxSamples = 5

// Diff writes what changed between two states.
func Diff(w io.Writer, d *report.Diff, o report.Options) error {
	b := bufio.NewWriter(w)
	p := &printer{w: b, o: o, say: words.For(o.Lang)}
	p.line("### coldplane diff: %s → %s\n", Code(d.A, 120), Code(d.B, 120))
	for _, n := range d.Notes {
		p.line("**!** %s\n", Code(n, maxText))
	}
	p.line("%s", p.say.T("findings: %d new, %d gone, %d changed, %d not answered any more, %d unchanged", len(d.New), len(d.Gone), len(d.Changed), len(d.Unanswered), d.Unchanged))
	for _, x := range []struct {
		head string
		fs   []report.Finding
	}{{"New", d.New}, {"Gone", d.Gone}, {"Not answered any more", d.Unanswered}} {
		if len(x.fs) == 0 {
			continue
		}
		p.head(p.say.T(x.head))
		for i := range x.fs {
			p.line("- %s", p.short(&x.fs[i]))
		}
	}
	if len(d.Changed) > 0 {
		p.head(p.say.T("Changed"))
	}
	for _, f := range d.Changed {
		p.line("- %s%s %s %s → %s %s", Code(f.Rule, 12), p.on(f.Node), p.severity(f.SevA), Code(f.A, maxText), p.severity(f.SevB), Code(f.B, maxText))
	}
	if len(d.Facts) > 0 {
		p.head(p.say.T("Facts"))
	}
	for _, f := range d.Facts {
		p.line("- %s: %s → %s", Code(f.Path, maxValue), Code(f.A, maxValue), Code(f.B, maxValue))
	}
	if d.FactsMore > 0 {
		p.line("- %s", p.say.T("and %d more", d.FactsMore))
	}
	p.head(p.say.T("Objects"))
	if d.Objects == nil {
		p.line("- %s: %s", p.say.T("not compared"), Code(d.NoObjects, maxText))
	}
	same := 0
	for _, t := range d.Objects {
		if t.Differs() == 0 {
			same++
			continue
		}
		p.line("- %s: %s", Code(t.Type, 120), p.say.T("%d only in A, %d only in B, %d changed, %d recreated, %d unchanged", t.OnlyA, t.OnlyB, t.Changed, t.Recreated, t.Unchanged))
		for _, x := range []struct {
			head string
			keys []string
		}{{"only in A", t.SamplesA}, {"only in B", t.SamplesB}, {"changed", t.Edited}, {"recreated", t.Others}} {
			for i, k := range x.keys {
				if i < maxSamples || o.Wide {
					p.line("  - %s: %s", p.say.T(x.head), Code(k, maxValue))
				}
			}
		}
	}
	if same > 0 {
		p.line("- %s", p.say.T("%d types without a difference", same))
	}
	if d.Empty() {
		p.line("\n%s", p.say.T("Nothing differs."))
	}
	return b.Flush()
}
