package markdown

import (
	"fmt"
	"strings"

	"coldplane/report"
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
	p.line("%s → %s: **%s**. %s", Code(from, 40), Code(pl.Target, 40), escape(strings.ToUpper(p.say.T(pl.Outcome()))), Code(pl.Summary, maxText))
	if len(pl.First) > 0 {
		p.head(p.say.T("Before you begin"))
		p.steps(pl.First)
	}
	for _, st := range pl.Stages {
		to := Code(st.Version, 80)
		if st.Etcd != "" {
			to += " " + p.say.T("with etcd %s", Code(st.Etcd, 80))
		}
		p.line("\n%s\n", p.say.T("Upgrade to %s", to))
		for i, s := range st.Steps {
			lead := fmt.Sprintf("%d. ", i+1)
			node := ""
			if s.Node != "" {
				node = Code(s.Node, 80) + " "
			}
			p.line("%s%s%s", lead, node, Code(s.Text, maxText))
			p.command(s.Command, strings.Repeat(" ", len(lead)))
		}
	}
	if len(pl.Rewrites) == 0 {
		return
	}
	p.head(p.say.T("What kubeadm rewrites"))
	for _, w := range pl.Rewrites {
		p.line("- %s", Code(w.Text(), maxText))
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
	return fmt.Sprintf("%s %s%s %s", p.severity(f.Severity), Code(f.Rule, 12), p.on(f.Node), Code(f.Message, maxText))
}

// baseline writes what changed since an earlier report.
func (p *printer) baseline() {
	b := p.r.Baseline
	if b == nil {
		return
	}
	p.head(p.say.T("Since the baseline"))
	if b.Note != "" {
		p.line("%s\n", Code(b.Note, maxText))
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
