package html

import (
	"strconv"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"coldplane/report"
)

// verdict is the top of the page: the answer, what it rests on, what to do.
func (p pen) verdict(v *view) g.Node {
	class, brand, x := v.Verdict.State, "coldplane", v.Verdict
	if v.Headline != nil {
		class = severityClass(v.Headline.Severity)
	}
	if v.Banner != "" {
		brand += " · " + v.Banner
	}
	return h.Header(h.ID("verdict"), h.Class(class),
		h.P(h.Class("brand"), g.Text(brand)),
		h.H1(g.Iff(v.Headline != nil, func() g.Node {
			return g.Group{p.severity(v.Headline.Severity), space, rule(v.Headline.Rule), space}
		}), g.Text(v.Title)),
		h.P(h.Class("summary"), g.Text(v.Cause)),
		g.If(v.First != "", h.P(h.Class("summary first"), g.Text(v.First))),
		g.If(x.Upgrade != "", h.P(h.Class("summary"), h.Strong(p.t("Upgrade"), g.Text(":")), space, g.Text(x.Upgrade))),
		h.Dl(h.Class("facts"),
			p.fact("control plane", p.status(x.Control)),
			p.fact("user traffic", p.status(x.UserPlane)),
			p.fact("as of", p.asOf(v.Report)),
			p.fact("findings", p.counts(v.Counts)),
			p.fact("questions", p.t("%d pass, %d fail, %d unknown", v.Questions["pass"], v.Questions["fail"], v.Questions["unknown"])),
			g.If(x.ChainName != "", p.fact("known pattern", g.Text(x.ChainName))),
			g.If(v.Target != "", p.fact("upgrade target", g.Text(v.Target))),
		),
		h.Div(h.Class("two"), p.chain(v.Chain), p.candidates(v.Maybe), h.Div(
			g.If(len(x.Do) > 0, p.part("do", p.say.T("Do, in this order"), g.If(v.Recovery != nil, h.P(g.Text(p.say.Caution(v.Report)))), p.steps(x.Do))),
			g.If(len(x.DoNot) > 0, p.part("dont", p.say.T("Do not"), h.Class("dont"),
				h.Ul(g.Map(x.DoNot, func(s string) g.Node { return h.Li(g.Text(s)) })))),
		)),
	)
}

// part is a piece of the verdict with a heading.
func (p pen) part(id, name string, body ...g.Node) g.Node {
	return h.Section(h.Aria("labelledby", id+"-h"), h.H2(h.ID(id+"-h"), g.Text(name)), g.Group(body))
}

// fact is one entry of a list of facts.
func (p pen) fact(name string, value ...g.Node) g.Node {
	return h.Div(h.Dt(p.t(name)), h.Dd(value...))
}

func (p pen) asOf(r *report.Report) g.Node {
	detail := g.If(r.AsOfDetail != "", g.Text(": "+r.AsOfDetail))
	if r.AsOf == nil {
		return g.Group{p.t("unknown"), detail}
	}
	return g.Group{stamp(*r.AsOf), g.Text(" ("), p.word(r.AsOfSource), g.Text(")"), detail}
}

func (p pen) counts(counts []countView) g.Node {
	return g.Map(counts, func(c countView) g.Node {
		return g.If(c.N > 0, g.Group{h.A(h.Class("sev "+severityClass(c.Severity)), h.Href("#findings"), g.Text(strconv.Itoa(c.N)+" "), p.word(c.Severity)), space})
	})
}

// chain is how the cause led to what was seen.
func (p pen) chain(links []linkView) g.Node {
	return g.If(len(links) > 0, p.part("chain", p.say.T("How it hangs together"), h.Class("wide"),
		h.Ol(h.Class("chain"), g.Map(links, func(l linkView) g.Node {
			return h.Li(h.Class(severityClass(l.Finding.Severity)), linked(l.Finding), h.P(g.Text(l.Because)))
		}))))
}

func (p pen) candidates(all []candidateView) g.Node {
	return g.If(len(all) > 0, p.part("maybe", p.say.T("Candidates"),
		h.Ol(h.Class("maybe"), g.Map(all, func(c candidateView) g.Node {
			return h.Li(linked(c.Finding), h.P(g.Text(c.Finding.Message)), h.P(h.Strong(p.t("What decides:")), space, g.Text(c.Decides)))
		}))))
}

// linked is a finding's rule, title and node, leading to it.
func linked(f *findingView) g.Node {
	return g.Group{h.A(h.Href("#"+f.Anchor), rule(f.Rule), space, g.Text(f.Title)), nodeAfter(f.Node)}
}
