package text

import (
	"fmt"
	"strings"

	"coldplane/bundle"
	"coldplane/report"
)

// headline is the verdict in a few lines: what, why, and the first act.
func (p *printer) headline() {
	v := p.r.Verdict
	if f := p.r.HeadlineFinding(); f != nil {
		p.para(2, p.severity(f.Severity)+"  "+p.s.bold(f.Rule)+"  ", report.Visible(p.title(f), 200))
	} else {
		p.line("%s", p.s.bold(upper(p.say.T(v.Heading()))))
	}
	why, first := p.say.First(v.Summary)
	p.para(0, "", why)
	if first != "" {
		p.para(0, "", first)
	}
}

func (p *printer) verdict() {
	v := p.r.Verdict
	p.headline()
	if v.Upgrade != "" {
		p.para(2, p.s.bold(p.say.T("Upgrade")+": "), v.Upgrade)
	}
	if b, ok := report.Fact[report.Banner](p.r, report.FactBanner); ok && b.Text != "" {
		p.para(0, "", b.Text)
	}
	if in, ok := report.Fact[report.Incident](p.r, report.FactIncident); ok {
		p.para(2, "", p.say.Incident(in)+"; "+p.say.T("it begins with")+" "+in.Why)
		if in.Earlier != nil {
			p.para(2, "", p.say.Earlier(*in.Earlier)+"; "+p.say.T("it begins with")+" "+in.Earlier.Why)
		}
	}
	p.chain()
	p.candidates()
	if len(v.Do) > 0 {
		p.head("Do, in this order")
		if caution := p.say.Caution(p.r); caution != "" {
			p.para(2, "  ", caution)
		}
		p.steps(v.Do, 2, "")
	}
	if len(v.DoNot) > 0 {
		p.head("Do not")
		for _, d := range v.DoNot {
			p.para(4, "  "+p.s.severity(report.Critical, "✗")+" ", d)
		}
	}
}

// chain draws cause and effects, the cause first.
func (p *printer) chain() {
	if len(p.r.Verdict.Chain) < 2 {
		return
	}
	p.head("How it hangs together")
	first := true
	var again repeats
	for _, l := range p.r.Verdict.Chain {
		f := p.r.Find(l.Finding)
		if f == nil || !p.o.Wide && again.add(f) {
			continue
		}
		lead := safe("  └▶ ")
		if first {
			lead = "  ●  "
		}
		first = false
		p.para(5, lead, f.Rule+p.on(f.Node)+": "+l.Because)
	}
	again.print(p)
}

func (p *printer) candidates() {
	n := 0
	for _, c := range p.r.Verdict.Candidates {
		f := p.r.Find(c.Finding)
		if f == nil {
			continue
		}
		if n++; n == 1 {
			p.head("Candidates")
		}
		p.para(5, safe(fmt.Sprintf("  %d. ", n)), f.Rule+p.on(f.Node)+": "+f.Message)
		p.para(7, "     ", p.say.T("What decides:")+" "+c.Decides)
	}
}

// state prints the planes, the matrix and what the report counts.
func (p *printer) state() {
	v := p.r.Verdict
	p.head("State")
	p.line("  %s %s   %s %s", p.say.T("control plane"), p.s.state(v.Control, upper(p.say.T(v.Control))), p.say.T("user traffic"), p.s.state(v.UserPlane, upper(p.say.T(v.UserPlane))))
	detail := ""
	if p.r.AsOfDetail != "" {
		detail = ": " + p.r.AsOfDetail
	}
	if p.r.AsOf != nil {
		p.para(4, "  ", fmt.Sprintf("%s %s (%s)", p.say.T("as of"), bundle.FormatTime(*p.r.AsOf), p.say.T(p.r.AsOfSource))+detail)
	} else {
		p.para(4, "  ", p.say.T("as of: unknown, so questions about age are unanswered; give --as-of")+detail)
	}
	if q, ok := report.Fact[report.Quorum](p.r, report.FactQuorum); ok {
		text := q.Text
		if text == "" {
			text = p.say.T("%d voters, %d needed, %d to %d alive", q.Voters, q.Need, q.AliveMin, q.AliveMax)
		}
		p.para(4, "  ", p.say.T("etcd quorum")+": "+p.say.T(q.State)+", "+text)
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
	p.line("  %s: %s", p.say.T("findings"), safe(strings.Join(counts, ", ")))
	oc := p.r.Outcomes()
	s := p.say.T("questions: %d pass, %d fail, %d unknown, %d not applicable", oc[report.Pass], oc[report.Fail], oc[report.Unknown], oc[report.NotApplicable])
	if n := oc[report.Errored]; n > 0 {
		s += ", " + p.say.T("%d failed", n)
	}
	p.para(4, "  ", s)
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
		p.para(4, "  ", p.say.T("nodes")+": "+strings.Join(names, "; "))
	}
}
