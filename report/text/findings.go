package text

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"coldplane/report"
	"coldplane/report/internal/brief"
)

func (p *printer) findings() {
	for i := range p.r.Findings {
		if i == 0 {
			p.head(p.say.T("Findings"))
		} else {
			p.line("")
		}
		p.finding(&p.r.Findings[i])
	}
}

func (p *printer) finding(f *report.Finding) {
	where := strings.TrimSpace(f.Node + "  " + f.Subject)
	if f.Confidence != report.Certain {
		where += " (" + p.say.T(string(f.Confidence)) + ")"
	}
	p.para(2, p.severity(f.Severity)+"  "+p.s.bold(f.Rule)+"  ", where)
	p.para(2, "  ", f.Message)
	for _, e := range f.Evidence {
		p.evidence(e)
	}
	if f == p.r.HeadlineFinding() && f.Grounds != "" {
		p.para(4, "  ", p.say.Grounds(f.Grounds))
	}
	for _, l := range f.Links {
		if cause := p.r.Find(l.Cause); cause != nil {
			p.para(4, "  ", p.say.T("Caused by")+": "+cause.Rule+p.on(cause.Node)+". "+brief.Link(l.Grounds, p.say))
		}
	}
	label := p.s.bold(p.say.T("Fix"))
	switch i := slices.IndexFunc(p.fixes, func(o *report.Finding) bool { return slices.Equal(o.Fix, f.Fix) }); {
	case len(f.Fix) == 0:
	case slices.Equal(p.r.Verdict.Do, f.Fix):
		p.line("  %s: %s", label, p.say.T("see \"What to do\" above"))
	case i >= 0 && (len(f.Fix) > 1 || f.Fix[0].Command != ""):
		o := p.fixes[i]
		p.para(4, "  "+label+": ", p.say.T("same as for %s above", strings.TrimSpace(o.Rule+" "+o.Node)+" "+o.Subject))
	default:
		p.fixes = append(p.fixes, f)
		p.line("  %s", label)
		p.steps(f.Fix, 4)
	}
}

// evidence prints a place, and what was seen there beside it or below.
func (p *printer) evidence(e report.Evidence) {
	if e.Line > 0 {
		e.Offset = 0
	}
	place, seen := visible(e.Place()), visible(e.Excerpt)
	if seen != "" && cells.StringWidth(place+seen)+6 <= p.o.Width {
		p.line("    %s  %s", safe(place), p.s.faint(seen))
		return
	}
	if p.para(6, "    ", e.Place()); seen != "" {
		p.line("      %s", p.s.faint(seen))
	}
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
			if f.Waiver.Expires != "" {
				reason += " (" + p.say.T("until %s", f.Waiver.Expires) + ")"
			}
		}
		p.para(4, "  - ", strings.TrimSpace(f.Rule+" "+f.Node)+" "+f.Subject+": "+reason)
	}
}

func (p *printer) gaps() {
	gaps := p.r.GapGroups()
	if len(gaps) > 0 {
		p.head(p.say.T("Skipped checks"))
	}
	for _, g := range gaps {
		p.para(4, "  - ", brief.Gap(&g, p.say)+" ("+strings.Join(g.Rules, " ")+")")
	}
	if len(p.r.Verdict.Collect) == 0 {
		return
	}
	p.head(p.say.T("To run more checks, collect"))
	for _, c := range p.r.Verdict.Collect {
		p.para(4, "  - ", c.What)
		p.command(c.Command, 4)
	}
	p.para(2, "  ", p.say.T(report.HandIn))
}

func (p *printer) inputs() {
	if len(p.r.Inputs) == 0 {
		return
	}
	p.head(p.say.T("Inputs"))
	if len(p.r.Inputs) > manyInputs {
		p.inputTable()
	}
	for _, in := range p.r.Inputs {
		s := in.Path
		if in.Format != "" {
			s += ", " + in.Format
		}
		if in.Node != "" {
			s += ", " + in.Node
		}
		s += ", " + in.State
		if in.Detail != "" {
			s += ": " + in.Detail
		}
		p.para(4, "  ", s)
		if in.Fingerprint != "" {
			p.line("    %s", p.s.faint(p.say.T("fingerprint")+" "+report.Visible(in.Fingerprint, 64)))
		}
		if in.SHA256 != "" {
			p.line("    %s", p.s.faint("sha256 "+report.Visible(in.SHA256, 64)))
		}
		for _, x := range in.Refused {
			p.para(6, "    ", p.say.T("refused")+" "+x.Name+": "+x.Why)
		}
	}
}

// inputTable is one line per input, for a directory of many bundles.
func (p *printer) inputTable() {
	head := []string{"id", p.say.T("node"), p.say.T("state")}
	for _, s := range report.Severities() {
		head = append(head, p.say.T(string(s)))
	}
	var rows [][]string
	for _, in := range p.r.PerInput() {
		row := []string{in.ID, in.Node, in.State}
		for _, s := range report.Severities() {
			n := "·"
			if c := in.Counts[s]; c > 0 {
				n = strconv.Itoa(c)
			}
			row = append(row, n)
		}
		rows = append(rows, append(row, path.Base(in.Path)))
	}
	p.table(2, append(head, p.say.T("input")), rows)
}

func (p *printer) results() {
	if len(p.r.Results) == 0 {
		return
	}
	p.head(p.say.T("All checks"))
	for _, x := range p.r.Results {
		p.para(30, safe("  "+pad(report.Visible(x.Rule, 12), 8)+pad(report.Visible(brief.Outcome(x.Outcome, p.say), 16), 16)+"  "), x.Subject+"  "+x.Detail)
	}
}
