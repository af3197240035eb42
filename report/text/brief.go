package text

import (
	"strings"

	"coldplane/report"
	"coldplane/report/internal/brief"
)

// headline says what is broken, where, and what to do first.
func (p *printer) headline(b *brief.Brief) {
	label, title := p.s.severity(b.Severity, b.Label), strings.TrimSuffix(b.Title, ".")
	if b.Severity == "" {
		label = p.s.state(report.PlaneUp, b.Label)
	}
	if b.Tag != "" {
		title += " [" + b.Tag + "]"
	}
	p.para(2, label+"  ", title)
	p.columns(b.Status)
	if b.Next != "" {
		p.para(0, "", b.Next)
	}
}

// columns prints short statements side by side, as many on a line as fit.
func (p *printer) columns(items []string) {
	line := ""
	for _, item := range items {
		item = report.Visible(item, maxCell)
		if line != "" && cells.StringWidth(line+"   "+item) <= p.o.Width {
			line += "   " + item
			continue
		}
		if line != "" {
			p.line("%s", safe(line))
		}
		if line = item; cells.StringWidth(line) > p.o.Width {
			p.para(0, "", line)
			line = ""
		}
	}
	if line != "" {
		p.line("%s", safe(line))
	}
}

// brief prints the default report.
func (p *printer) brief(b *brief.Brief) {
	p.headline(b)
	warnFirst := b.Root == nil && !p.r.Complete() // that is why the first word is not OK
	if warnFirst {
		p.warnings(b)
	}
	if b.Root != nil {
		p.root(b)
	}
	sections := b.Sections
	if len(sections) > 0 && len(b.Steps) > 0 && len(p.r.Verdict.Chain) > 1 { // what it caused
		p.section(sections[0])
		sections = sections[1:]
	}
	p.advice(b.Steps, b.Avoid)
	for _, s := range sections {
		p.section(s)
	}
	p.baseline()
	p.line("")
	if !warnFirst {
		p.warnings(b)
	}
	p.para(0, "", b.Footer)
}

func (p *printer) warnings(b *brief.Brief) {
	for _, w := range b.Warnings {
		p.para(2, p.s.severity(report.Medium, "!")+" ", w)
	}
}

// root prints the rest of the headline's message and its evidence.
func (p *printer) root(b *brief.Brief) {
	if b.Past {
		p.head(p.say.T("Earlier incident"))
	} else {
		p.head(p.say.T("Evidence"))
	}
	if b.Detail != "" {
		p.para(2, "  ", b.Detail)
	}
	for _, e := range b.Evidence {
		place, quote := report.Visible(brief.Place(e, b.Root.Node), 400), report.Visible(brief.Quote(e.Excerpt), 400)
		switch room := p.o.Width - 4 - cells.StringWidth(place); {
		case quote == "":
			p.para(4, "  ", brief.Place(e, b.Root.Node))
		case room >= cells.StringWidth(quote), room >= p.o.Width*2/3:
			p.line("  %s  %s", p.s.faint(place), safe(cut(quote, room)))
		default:
			p.line("  %s", p.s.faint(place))
			p.line("    %s", safe(cut(quote, p.o.Width-4)))
		}
	}
}

// advice prints the steps of the verdict, and what to avoid.
func (p *printer) advice(steps []report.Step, avoid []string) {
	if len(steps)+len(avoid) == 0 {
		return
	}
	p.head(p.say.T("What to do"))
	if caution := p.say.Caution(p.r); caution != "" {
		p.para(2, "  ", caution)
	}
	for _, text := range avoid {
		p.para(4, "  "+p.s.severity(report.Critical, "!")+" ", text)
	}
	p.steps(steps, 2)
}

// section prints findings a line each. Only severe ones may take more.
func (p *printer) section(s brief.Section) {
	p.head(s.Heading)
	for _, l := range s.Lines {
		f, note := l.Finding, ""
		if l.Note != "" {
			note = " (" + l.Note + ")"
		}
		severity := p.severity(f.Severity)
		lead := "  " + severity + safe(strings.Repeat(" ", max(1, 10-severity.width()))) + p.s.bold(f.Rule) + "  "
		text := strings.TrimSuffix(report.Visible(l.Text, maxMessage), ".")
		room := max(min(p.o.Width, maxLine)-lead.width(), 20)
		if f.Severity.AtLeast(report.High) || f.Args.Actor != "" { // names of users are long
			room *= 2
		}
		p.para(min(lead.width(), p.o.Width/2), lead, cut(text, max(room-cells.StringWidth(note), 20))+note)
	}
}
