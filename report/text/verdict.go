package text

import (
	"fmt"
	"strings"

	"coldplane/report"
	"coldplane/report/internal/brief"
)

// chain draws the root cause and its effects as a tree.
func (p *printer) chain() {
	if len(p.r.Verdict.Chain) < 2 {
		return
	}
	p.head(p.say.T("Cause and effects"))
	var draw func(n *brief.Node, lead, below string)
	draw = func(n *brief.Node, lead, below string) {
		f := n.Finding
		p.para(cells.StringWidth(lead), safe(lead), f.Rule+p.on(f.Node)+": "+report.Sentence(f.Message)+" "+n.Grounds(p.say))
		if cells.StringWidth(below) > p.o.Width/3 {
			below = strings.TrimSuffix(below, "   ")
		}
		for _, child := range n.Effects {
			draw(child, below+"└─ ", below+"   ")
		}
	}
	if root := brief.Tree(p.r); root != nil {
		draw(root, "  ", "  ")
	}
}

func (p *printer) candidates() {
	n := 0
	for _, c := range p.r.Verdict.Candidates {
		f := p.r.Find(c.Finding)
		if f == nil {
			continue
		}
		if n++; n == 1 {
			p.head(p.say.T("Possible causes"))
		}
		p.para(5, safe(fmt.Sprintf("  %d. ", n)), f.Rule+p.on(f.Node)+": "+f.Message)
		p.para(7, "     ", c.Decides)
	}
}

// state prints the planes, the matrix and what the report counts.
func (p *printer) state() {
	p.head(p.say.T("State"))
	if b, ok := report.Fact[report.Banner](p.r, report.FactBanner); ok && b.Text != b.Warning {
		p.para(4, "  ", strings.TrimPrefix(b.Text, b.Warning))
	}
	if in, ok := report.Fact[report.Incident](p.r, report.FactIncident); ok {
		p.para(4, "  ", p.say.Incident(in)+" "+p.say.T("First sign: %s", in.Why))
		if x := in.Earlier; x != nil {
			p.para(4, "  ", p.say.Earlier(*x)+" "+p.say.T("First sign: %s", x.Why))
		}
	}
	detail := ""
	if p.r.AsOfDetail != "" {
		detail = ": " + p.r.AsOfDetail
	}
	if p.r.AsOf != nil {
		p.para(4, "  ", p.say.T("Reference time: %s (%s)", p.say.Time(*p.r.AsOf), p.say.T(p.r.AsOfSource))+detail)
	} else {
		p.para(4, "  ", p.say.T("Reference time: unknown (set it with --as-of)")+detail)
	}
	if q, ok := report.Fact[report.Quorum](p.r, report.FactQuorum); ok {
		p.para(4, "  ", p.say.T("etcd quorum")+": "+brief.Token(q.State, p.say)+". "+q.Text)
		for i, x := range q.Recovery {
			p.para(7, safe(fmt.Sprintf("    %d. ", i+1)), x.Node+": "+x.Text)
		}
	}
	p.matrix()
	p.nodes()
	var counts []string
	for _, s := range report.Severities() {
		if n := p.r.Count(s); n > 0 {
			counts = append(counts, string(p.s.severity(s, fmt.Sprintf("%d %s", n, p.say.T(string(s))))))
		}
	}
	if len(counts) == 0 {
		counts = []string{p.say.T("none")}
	}
	p.line("  %s: %s", p.say.T("Findings"), safe(strings.Join(counts, ", ")))
	p.para(4, "  ", brief.Checks(p.r, p.say))
}

// nodes prints who was looked at, and as what.
func (p *printer) nodes() {
	inv, _ := report.Fact[[]report.NodeInventory](p.r, report.FactInventory)
	var names []string
	for _, n := range inv {
		s := n.Node
		if len(n.Roles) > 0 {
			s += " (" + strings.Join(n.Roles, ", ") + ")"
		}
		names = append(names, s)
	}
	if len(names) > 0 {
		p.para(4, "  ", p.say.T("Nodes")+": "+strings.Join(names, "; "))
	}
}
