package html

import (
	"cmp"
	"strings"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"coldplane/report"
)

// A planView is the checklist of a pre-upgrade audit.
type planView struct {
	*report.Plan
	Class string // of the state
}

func newPlan(p *report.Plan) *planView {
	if p == nil {
		return nil
	}
	class := map[string]string{report.PlanReady: "good", report.PlanWarnings: "fair", report.PlanBlocked: "bad"}[p.State]
	if class == "" {
		class = "unknown"
	}
	return &planView{Plan: p, Class: class}
}

// A baselineView is what changed since an earlier report.
type baselineView struct {
	*report.Baseline
	Fresh []*findingView // what Baseline.New names
}

func newBaseline(b *report.Baseline, byID map[string]*findingView) *baselineView {
	if b == nil {
		return nil
	}
	return &baselineView{Baseline: b, Fresh: known(byID, b.New)}
}

func (p pen) plan(v *planView) g.Node {
	if v == nil {
		return nil
	}
	return p.section("plan", p.say.T("Upgrade plan"),
		h.P(h.Class("big"), g.Text(cmp.Or(v.From, "?")+" → "+v.To()+": "), h.Strong(h.Class("st "+v.Class), g.Text(strings.ToUpper(p.say.T(v.Outcome()))))),
		h.P(g.Text(v.Summary)),
		g.If(len(v.First) > 0, g.Group{h.H3(p.t("Before you begin")), p.steps(v.First)}),
		g.Map(v.Stages, func(s report.PlanStage) g.Node {
			name := p.say.T("Upgrade to %s", s.Version)
			if s.Etcd != "" {
				name += " " + p.say.T("with etcd %s", s.Etcd)
			}
			return g.Group{h.H3(g.Text(name)), h.Ol(h.Class("steps"), g.Map(s.Steps, func(x report.PlanStep) g.Node {
				return h.Li(nodeBefore(x.Node), g.Text(x.Text), p.command(x.Command, x.Node))
			}))}
		}),
		p.rewrites(v.Rewrites))
}

func (p pen) rewrites(ws []report.Rewrite) g.Node {
	t := grid{name: p.say.T("What kubeadm rewrites"), class: "sortable", heads: p.heads("node", "component", "setting", "now", "after the upgrade", "manual change")}
	return g.If(len(ws) > 0, g.Group{h.H3(g.Text(t.name)), t.of(g.Map(ws, func(w report.Rewrite) g.Node {
		return h.Tr(td(w.Node), td(w.Component), h.Td(h.Code(g.Text(w.Item))), p.tdCode(w.Have), p.tdCode(w.Want),
			h.Td(g.If(w.HandEdit, g.Group{h.Strong(p.t("yes")), g.If(w.Loses != "", g.Text(": "+w.Loses))})))
	}))})
}

func (p pen) baseline(v *baselineView) g.Node {
	if v == nil {
		return nil
	}
	return p.section("baseline", p.say.T("Since the baseline"),
		g.If(v.Note != "", h.P(h.Class("warn"), g.Text(v.Note))),
		h.P(h.Class("big"), p.t("%d new, %d fixed, %d no longer checked, %d unchanged", len(v.Fresh), len(v.Fixed), len(v.Unanswered), v.Unchanged)),
		p.named(p.say.T("New"), v.Fresh),
		p.told(p.say.T("Fixed"), v.Fixed),
		p.told(p.say.T("No longer checked"), v.Unanswered))
}
