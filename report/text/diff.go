package text

import (
	"bufio"
	"fmt"
	"io"
	"strings"

	"coldplane/report"
	"coldplane/report/words"
)

// maxSamples are the keys shown of one type and kind of change.
const maxSamples = 5

// Diff writes what changed between two states.
func Diff(w io.Writer, d *report.Diff, o report.Options) error {
	if o.Width <= 0 {
		o.Width = 100
	}
	o.Width = max(o.Width, minWidth)
	b := bufio.NewWriter(w)
	p := &printer{w: b, o: o, s: style{o.Color}, say: words.For(o.Lang)}
	p.para(2, "", p.say.T("What changed from %s to %s", d.A, d.B))
	for _, n := range d.Notes {
		p.para(2, "! ", n)
	}
	p.line("%s", p.say.T("findings: %d new, %d gone, %d changed, %d not answered any more, %d unchanged", len(d.New), len(d.Gone), len(d.Changed), len(d.Unanswered), d.Unchanged))
	told := func(head, mark string, fs []report.Finding) {
		if len(fs) > 0 {
			p.head(p.say.T(head))
		}
		for i := range fs {
			p.para(4, safe("  "+mark+" "), strings.TrimSpace(fmt.Sprintf("%s %s %s: %s", fs[i].Severity, fs[i].Rule, fs[i].Node, fs[i].Message)))
		}
	}
	told("New", "+", d.New)
	told("Gone", "-", d.Gone)
	told("Not answered any more", "?", d.Unanswered)
	if len(d.Changed) > 0 {
		p.head(p.say.T("Changed"))
	}
	for _, f := range d.Changed {
		p.para(4, "  ~ ", fmt.Sprintf("%s %s: %s (%s) → %s (%s)", f.Rule, f.Node, f.A, f.SevA, f.B, f.SevB))
	}
	if len(d.Facts) > 0 {
		p.head(p.say.T("Facts"))
	}
	for _, f := range d.Facts {
		p.para(4, "  ~ ", fmt.Sprintf("%s: %s → %s", f.Path, orNone(f.A), orNone(f.B)))
	}
	if d.FactsMore > 0 {
		p.line("  %s", p.say.T("and %d more", d.FactsMore))
	}
	p.head(p.say.T("Objects"))
	if d.Objects == nil {
		p.para(4, "  ? ", p.say.T("not compared")+": "+d.NoObjects)
	}
	same := 0
	for _, t := range d.Objects {
		if t.Differs() == 0 {
			same++
			continue
		}
		p.para(4, "  ~ ", t.Type+": "+p.say.T("%d only in A, %d only in B, %d changed, %d recreated, %d unchanged", t.OnlyA, t.OnlyB, t.Changed, t.Recreated, t.Unchanged))
		for _, x := range []struct {
			mark safe
			keys []string
		}{{"    - ", t.SamplesA}, {"    + ", t.SamplesB}, {"    ~ ", t.Edited}, {"    ! ", t.Others}} {
			for i, k := range x.keys {
				if i < maxSamples || o.Wide {
					p.para(6, x.mark, k)
				}
			}
		}
	}
	if same > 0 {
		p.line("  = %s", p.say.T("%d types without a difference", same))
	}
	if d.Empty() {
		p.line("%s", p.say.T("Nothing differs."))
	}
	return b.Flush()
}

func orNone(s string) string {
	if s == "" {
		return "(none)"
	}
	return s
}
