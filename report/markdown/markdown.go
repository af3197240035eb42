// Package markdown writes a report as the block somebody pastes into a ticket.
//
// It is prose. Text from the input goes through prose or code, so that it cannot become a link,
// an image, a mention or markup.
package markdown

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strings"

	"coldplane/report"
	"coldplane/report/internal/brief"
	"coldplane/report/words"
)

const maxInputs = 5

// Write writes the report: what fits a ticket, and everything with Wide.
func Write(w io.Writer, r *report.Report, o report.Options) error {
	say := words.For(o.Lang).In(o.Zone)
	p := &printer{w: bufio.NewWriter(w), r: say.Report(r, o), o: o, say: say}
	b := brief.Of(p.r, say)
	p.brief(b)
	p.baseline()
	if o.Wide {
		p.findings()
		p.waived()
		p.gaps()
	}
	if p.plan(); o.Wide {
		p.versions()
	}
	p.warnings(b.Warnings)
	p.footer(b)
	p.inputs()
	return p.w.Flush() // bufio keeps the first write error
}

type printer struct {
	w   *bufio.Writer
	r   *report.Report
	o   report.Options
	say *words.Words
}

func (p *printer) line(format string, args ...any) { fmt.Fprintf(p.w, format+"\n", args...) }

// head writes a heading with a blank line on either side.
func (p *printer) head(s string) { p.line("\n**%s**\n", s) }

func (p *printer) brief(b *brief.Brief) {
	title := b.Label + ": " + strings.TrimSuffix(b.Title, ".")
	if b.Tag != "" {
		title += " (" + b.Tag + ")"
	}
	p.line("### %s\n", prose(title))
	for _, text := range b.Status {
		p.line("- %s", prose(text))
	}
	if b.Next != "" {
		p.line("\n%s", prose(b.Next))
	}
	if b.Root != nil || b.Past {
		p.head(b.Heading)
		if b.Detail != "" {
			p.line("%s\n", prose(b.Detail))
		}
		for _, c := range b.Citations(p.say) {
			p.line("- %s", citation(c))
		}
	}
	for _, h := range b.Hints {
		p.line("\n%s: %s", prose(h.Text), Code(h.Command, 0))
	}
	p.suspects()
	p.sections(b.Sections)
	if len(b.Steps)+len(b.Avoid)+len(p.r.Choices) == 0 {
		return
	}
	p.head(p.say.T("What to do"))
	for _, text := range append(b.Avoid, p.say.Cautions(p.r.Recovery)...) {
		p.line("%s\n", prose(text))
	}
	p.steps(b.Steps)
	for i, x := range p.r.Alternatives() {
		p.head(p.say.OptionHeading(p.r, i))
		for _, text := range append([]string{x.Title + "."}, p.say.Cautions(&x)...) {
			p.line("%s\n", prose(text))
		}
		p.steps(x.Steps)
	}
	for _, x := range p.r.LaterRecoveries {
		p.head(p.say.T("Then fix another fault"))
		p.line("%s\n", prose(x.Title+"."))
		p.steps(x.Steps)
	}
}

func citation(c brief.Citation) string {
	places := code(strings.Join(c.Places, ", "))
	switch {
	case c.Quote == "":
		return places
	case c.Verbatim:
		return places + ": " + code(c.Quote)
	}
	return places + ": " + prose(c.Quote)
}

func (p *printer) sections(sections []brief.Section) {
	for _, s := range sections {
		p.head(s.Heading)
		for _, l := range s.Lines {
			p.line("- %s (%s): %s", p.severity(l.Finding.Severity), prose(l.Finding.Rule), prose(l.Noted()))
		}
	}
}

func (p *printer) warnings(texts []string) {
	for _, text := range texts {
		p.line("\n%s", p.say.T("Warning: %s", prose(strings.TrimSuffix(text, " (-o wide)"))))
	}
}

func (p *printer) findings() {
	for i := range p.r.Findings {
		f := &p.r.Findings[i]
		if i == 0 {
			p.head(p.say.T("All findings"))
		}
		p.line("- %s", p.short(f))
		for _, e := range f.Evidence {
			p.line("  - %s", citation(brief.Citation{Places: []string{e.Place()}, Quote: e.Excerpt, Verbatim: e.Line > 0}))
		}
		if slices.Equal(f.Fix, p.r.Verdict.Do) && f == p.r.HeadlineFinding() {
			continue
		}
		for _, s := range f.Fix {
			p.line("  - %s: %s", p.say.T("Fix"), prose(s.Text))
			p.command(s.Command, "    ")
		}
	}
}

// footer names no flag, because the reader of a reply has not run the command.
func (p *printer) footer(b *brief.Brief) {
	text := b.Coverage
	if b.Hidden > 0 && !p.o.Wide {
		text += " " + brief.Plural(p.say, b.Hidden, "The full report has %d more finding.", "The full report has %d more findings.")
	}
	p.line("\n%s", prose(text))
}

func (p *printer) inputs() {
	p.head(p.say.T("Inputs"))
	for i, in := range p.r.Inputs {
		if i >= maxInputs && !p.o.Wide && in.CaseID == "" {
			p.line("- %s", p.say.T("and %d more", len(p.r.Inputs)-i))
			break
		}
		s := code(in.Path)
		if in.Fingerprint != "" {
			s += " " + prose(brief.FingerprintLabel(in, p.say)) + " " + code(in.Fingerprint)
		} else if in.SHA256 != "" {
			s += " sha256 " + code(in.SHA256)
		}
		p.line("- %s", s)
	}
	p.line("\n%s %s", p.say.T("Made by"), prose(p.r.Tool.Name+" "+p.r.Tool.Version))
}

func (p *printer) severity(s report.Severity) string {
	return prose(strings.ToUpper(p.say.T(string(s))))
}

func (p *printer) on(node string) string {
	if node == "" {
		return ""
	}
	return " " + p.say.T("on %s", prose(node))
}

func (p *printer) waived() {
	if len(p.r.Suppressed) == 0 {
		return
	}
	p.head(p.say.T("Waived"))
	for _, f := range p.r.Suppressed {
		reason := ""
		if f.Waiver != nil {
			reason = f.Waiver.Reason
		}
		p.line("- %s%s, %s: %s", prose(f.Rule), p.on(f.Node), prose(f.Subject), prose(reason))
	}
}

func (p *printer) steps(steps []report.Step) {
	for i, s := range steps {
		lead := fmt.Sprintf("%d. ", i+1)
		p.line("%s%s", lead, prose(p.say.StepText(s)))
		indent := strings.Repeat(" ", len(lead))
		p.block("diff", s.Diff, indent)
		p.command(strings.Join(p.say.Script(s), "\n"), indent)
	}
}

func (p *printer) command(c, indent string) { p.block("sh", c, indent) }

// block writes a fenced block inside a list item.
func (p *printer) block(language, c, indent string) {
	if c == "" {
		return
	}
	fence := strings.Repeat("`", max(3, longest(c, '`')+1))
	p.line("")
	p.line("%s%s%s", indent, fence, language)
	for l := range strings.SplitSeq(c, "\n") {
		p.line("%s%s", indent, report.VisibleCommand(l))
	}
	p.line("%s%s", indent, fence)
}

func (p *printer) gaps() {
	gaps := p.r.GapGroups()
	if len(gaps) == 0 {
		return
	}
	p.head(p.say.T("Skipped checks"))
	for _, g := range gaps {
		p.line("- %s (%s)", prose(brief.Gap(&g, p.say)), prose(strings.Join(g.Rules, " ")))
	}
	if len(p.r.Verdict.Collect) > 0 {
		p.head(p.say.T("To run more checks, collect"))
		for _, c := range p.r.Verdict.Collect {
			p.line("- %s", prose(c.What))
			p.command(c.Command, "  ")
		}
		p.line("")
		p.line("%s", prose(p.say.T(report.HandIn)))
	}
}

// versions writes what runs where.
func (p *printer) versions() {
	vs, _ := report.Fact[[]report.Version](p.r, report.FactVersions)
	if len(vs) == 0 {
		return
	}
	p.head(p.say.T("Versions"))
	for _, v := range vs {
		s := prose(v.Component) + " " + prose(v.Version) + p.on(v.Node)
		if v.Note != "" {
			s += ": " + prose(v.Note)
		}
		p.line("- %s", s)
	}
}
