package markdown

import (
	"fmt"
	"strings"

	"coldplane/report"
	"coldplane/report/internal/brief"
)

// plan writes the checklist of a pre-upgrade audit.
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
	p.line("%s → %s: **%s**. %s", prose(from), prose(pl.To()), prose(strings.ToUpper(p.say.T(pl.Outcome()))), prose(brief.PlanDetail(pl, p.say)))
	if len(pl.First) > 0 {
		p.head(p.say.T("Before you begin"))
		p.steps(pl.First)
	}
	for _, st := range pl.Stages {
		to := prose(st.Version)
		if st.Etcd != "" {
			to += " " + p.say.T("with etcd %s", prose(st.Etcd))
		}
		p.line("\n%s\n", p.say.T("Upgrade to %s", to))
		for i, s := range st.Steps {
			lead := fmt.Sprintf("%d. ", i+1)
			node := ""
			if s.Node != "" {
				node = prose(p.say.T("On %s:", s.Node)) + " "
			}
			p.line("%s%s%s", lead, node, prose(s.Text))
			p.command(s.Command, strings.Repeat(" ", len(lead)))
		}
	}
	if len(pl.Rewrites) == 0 || !p.o.Wide {
		return
	}
	p.head(p.say.T("What kubeadm rewrites"))
	for _, w := range pl.Rewrites {
		p.line("- %s", prose(w.Text()))
	}
}

// named lists findings by id.
func (p *printer) named(head string, ids []string) {
	if len(ids) == 0 {
		return
	}
	p.head(head)
	for _, id := range ids {
		if f := p.r.Find(id); f != nil {
			p.line("- %s", p.short(f))
		}
	}
}

// short is a finding in a line.
func (p *printer) short(f *report.Finding) string {
	return fmt.Sprintf("%s (%s)%s: %s", p.severity(f.Severity), prose(f.Rule), p.on(f.Node), prose(f.Message))
}

// baseline writes what changed since an earlier report.
func (p *printer) baseline() {
	b := p.r.Baseline
	if b == nil {
		return
	}
	p.head(p.say.T("Since the baseline"))
	if b.Note != "" {
		p.line("%s\n", prose(b.Note))
	}
	p.line("%s", p.say.T("%d new, %d fixed, %d no longer checked, %d unchanged", len(b.New), len(b.Fixed), len(b.Unanswered), b.Unchanged))
	p.named(p.say.T("New"), b.New)
	for _, x := range []struct {
		head string
		fs   []report.Finding
	}{{p.say.T("Fixed"), b.Fixed}, {p.say.T("No longer checked"), b.Unanswered}} {
		if len(x.fs) == 0 {
			continue
		}
		p.head(x.head)
		for i := range x.fs {
			p.line("- %s", p.short(&x.fs[i]))
		}
	}
}
