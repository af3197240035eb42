package text

import (
	"fmt"
	"strings"

	"coldplane/report/internal/brief"
)

// plan prints the checklist of a pre-upgrade audit.
func (p *printer) plan() {
	pl := p.r.Plan
	if pl == nil {
		return
	}
	p.head(p.say.T("Upgrade plan"))
	from := pl.From
	if from == "" {
		from = "?"
	}
	p.para(2, safe("  "), fmt.Sprintf("%s → %s: %s. %s", from, pl.To(), strings.ToUpper(p.say.T(pl.Outcome())), brief.PlanDetail(pl, p.say)))
	p.planFindings(p.say.T("Blocks the upgrade"), pl.Blockers)
	p.planFindings(p.say.T("Warnings"), pl.Warnings)
	if len(pl.First) > 0 {
		p.line("  %s", p.s.bold(p.say.T("Before you begin")))
		p.steps(pl.First, 4)
	}
	for _, st := range pl.Stages {
		head := p.say.T("Upgrade to %s", st.Version)
		if st.Etcd != "" {
			head += " " + p.say.T("with etcd %s", st.Etcd)
		}
		p.line("  %s", p.s.bold(head))
		for i, s := range st.Steps {
			lead := fmt.Sprintf("%d. ", i+1)
			text := s.Text
			if s.Node != "" {
				text = s.Node + ": " + text
			}
			p.para(4+len(lead), safe("    "+lead), text)
			p.command(s.Command, 4+len(lead))
		}
	}
	if len(pl.Rewrites) > 0 && p.o.Wide {
		p.line("  %s", p.s.bold(p.say.T("What kubeadm rewrites")))
		for _, w := range pl.Rewrites {
			p.para(4, safe("    "), w.Text())
		}
	}
}

func (p *printer) planFindings(head string, ids []string) {
	if len(ids) == 0 {
		return
	}
	p.line("  %s", p.s.bold(head))
	for _, id := range ids {
		if f := p.r.Find(id); f != nil {
			p.para(4, safe("    "), f.Rule+" "+strings.TrimPrefix(f.Node+": ", ": ")+f.Message)
		}
	}
}

// baseline prints what changed since an earlier report.
func (p *printer) baseline() {
	b := p.r.Baseline
	if b == nil {
		return
	}
	p.head(p.say.T("Since the baseline"))
	if b.Note != "" {
		p.para(2, "  ", b.Note)
	}
	p.line("  %s", p.say.T("%d new, %d fixed, %d no longer checked, %d unchanged", len(b.New), len(b.Fixed), len(b.Unanswered), b.Unchanged))
	for _, id := range b.New {
		if f := p.r.Find(id); f != nil {
			p.para(4, safe("  + "), brief.Sentence(f, p.say))
		}
	}
	for _, f := range b.Fixed {
		p.para(4, safe("  - "), brief.Sentence(&f, p.say))
	}
	for _, f := range b.Unanswered {
		p.para(4, safe("  ? "), brief.Sentence(&f, p.say))
	}
}
