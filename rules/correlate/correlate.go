// Package correlate makes the verdict from the typed fields of findings. It never reads a message.
//
// A finding is explained by another that its needs lead to (walk.go), began no
// later, and has a reason that fits (explain.go). Within one need, an earlier step explains a later one
// (steps.go), and a few links lead from one need to another (links.go). The gravest and earliest finding that nothing explains
// heads the report (graph.go).
package correlate

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/internal/advice/caution"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/internal/catalogue"
)

// Traits are what the catalogue says of a rule.
type Traits struct {
	Symptom, Latent bool
	Gravest         report.Severity // it may find
}

// Clusters names the cluster of each node of a mixed input; nil when there is one
// only. Findings about a whole cluster end in its name, in parentheses.
type Clusters map[string]string

// apart reports whether two findings are known to be of different clusters.
func (c Clusters) apart(a, b *report.Finding) bool {
	x, y := c.of(a), c.of(b)
	return x != "" && y != "" && x != y
}

func (c Clusters) of(f *report.Finding) string {
	if f.Node != "" {
		return c[f.Node]
	}
	for _, name := range c {
		if strings.HasSuffix(f.Subject, "("+name+")") {
			return name
		}
	}
	return ""
}

// Judge writes the verdict of a report whose findings, results and facts are
// settled. traits is the catalogue by rule id; what happens in one cluster
// explains nothing in another.
func Judge(r *report.Report, traits map[string]Traits, clusters Clusters) {
	JudgeAndPlan(r, traits, clusters, func() {})
}

// JudgeAndPlan is Judge with a function that may set r.Recovery. It is called when the root
// cause and what follows from it are known, before the summary is written.
func JudgeAndPlan(r *report.Report, traits map[string]Traits, clusters Clusters, plan func()) {
	v := &r.Verdict
	v.Chain, v.Candidates, v.Collect = []report.ChainLink{}, []report.Candidate{}, collect(r, traits)
	v.Control, v.UserPlane = planes(r)
	var fs []*report.Finding
	for i := range r.Findings {
		f := &r.Findings[i]
		if complete(f, traits[f.Rule]); f.Severity != report.Info {
			fs = append(fs, f)
		}
	}
	v.Incident = incidentState(r)
	if in := incident(r); in != nil {
		r.Facts[report.FactIncident] = *in
	}
	needs, _ := report.Fact[[]report.Need](r, report.FactNeeds)
	g := build(model{traits, clusters, needs}, fs)
	g.mark()
	switch cands := g.candidates(); {
	case len(cands) == 0:
		quiet(r)
		v.Summary = render(r, msg.Sentences(msg.Plain(v.Summary), undated(r)))
	case reason.ClassOf(cands[0].f.Reason) == reason.Layout: // what a cluster would not survive is named, but is no headline
		v.State, v.Summary = report.StateUndetermined, render(r, summary(r, cands[0], 0))
	case len(rivals(cands[0], cands[1:])) > 0:
		candidatesVerdict(r, append([]candidate{cands[0]}, rivals(cands[0], cands[1:])...))
	default:
		cause(r, g, cands, plan)
	}
	latest(r)
}

// complete gives a finding without typed fields, as a program may make one, those of its rule.
func complete(f *report.Finding, t Traits) {
	if f.Kind != "" {
		return
	}
	rule := &analyze.Rule{Symptom: t.Symptom, Latent: t.Latent}
	if i := slices.IndexFunc(catalogue.All(), func(r *analyze.Rule) bool { return r.ID == f.Rule }); i >= 0 {
		rule = catalogue.All()[i]
	}
	f.Kind, f.Reason = rule.Kind(), cmp.Or(f.Reason, rule.Reason)
	f.Component = cmp.Or(f.Component, rule.Component, component.Named(f.Subject), component.Cluster)
}

// Explains reports whether one finding can have caused another.
func Explains(cause, effect *report.Finding, traits map[string]Traits) bool {
	return model{traits: traits}.explains(cause, effect) != none
}

// Leads reports whether findings of one rule can explain findings of another.
//
// Deprecated: that depends on the findings; use Explains.
func Leads(cause, effect string) bool {
	traits := TraitsOf(catalogue.All())
	return slices.ContainsFunc(component.StaticPods, func(c report.ComponentName) bool {
		a, b := report.Finding{Rule: cause, Subject: string(c), Severity: traits[cause].Gravest}, report.Finding{Rule: effect, Subject: string(c), Reported: true}
		complete(&a, Traits{})
		complete(&b, Traits{})
		return Explains(&a, &b, traits)
	})
}

// cause writes the verdict of the best candidate.
func cause(r *report.Report, g *graph, cands []candidate, plan func()) {
	v, best := &r.Verdict, cands[0]
	v.State, v.Headline, v.Do = report.StateCause, new(best.f.ID), best.f.Fix
	if t := best.tier(); best.f.Kind == report.Symptom || t != outage && v.Incident == report.IncidentOngoing ||
		best.f.Kind == report.Risk && t != outage && v.Incident == report.IncidentEnded {
		v.State = report.StateUndetermined // it is not what made the incident
	}
	if v.State == report.StateCause && best.tier() == outage && best.f.Confidence != report.Possible && v.Control != report.PlaneUp {
		best.f.Severity = worstBroken(r, best)
	}
	locate(r, g, best)
	alike := 0 // other grave findings with the same cause
	for _, c := range cands[1:] {
		if c.f.Rule == best.f.Rule && c.f.Reason == best.f.Reason && c.f.Severity.AtLeast(report.High) &&
			(c.f.Subject == best.f.Subject || reason.ClassOf(c.f.Reason) == reason.Credential) {
			alike++
		}
	}
	best.several = alike > 0
	if c := chainOf(best); c != nil {
		v.ChainName = render(r, msg.Sentences(msg.Plain(c.id), c.name))
	}
	if text := caution.For(best.f, best.explained); text != "" {
		v.DoNot = append(v.DoNot, render(r, text))
	}
	v.Chain, v.Contributing = chainLinks(g, best), contributing(g, best)
	plan()
	v.Summary = render(r, summary(r, best, alike))
}

// worstBroken is the severity of the worst that a cause breaks: a finding that it explains, or the
// whole control plane, if that is down and needs what the cause is about. A certificate may
// be the administrator's, so it counts by what it explains.
func worstBroken(r *report.Report, c candidate) report.Severity {
	worst, vital := c.f.Severity, false
	for _, f := range append([]*report.Finding{c.f}, c.explained...) {
		if f.Kind != report.Risk && f.Severity.Rank() > worst.Rank() {
			worst = f.Severity
		}
		vital = vital || f.Kind != report.Risk && f.Component != component.PKI && Upstream(f.Component, component.APIServer)
	}
	if vital && r.Verdict.Control == report.PlaneDown {
		return report.Critical
	}
	return worst
}

// locate adds to a root that names no flag the one that the failure it explains is about.
func locate(r *report.Report, g *graph, root candidate) {
	for _, a := range g.out[root.i] {
		if e := g.fs[a.to]; root.f.Args.Flag == "" && a.fit == specific && e.Args.Flag != "" && e.Kind == report.Fault &&
			len(e.Evidence) > 0 && g.model.level(e) == observed && !differ(stem(root.f.Args.Path), stem(e.Args.Path)) {
			at := e.Evidence[0]
			at.Role = report.RoleContext
			root.f.Args.Flag, root.f.Evidence = e.Args.Flag, append(slices.Clip(root.f.Evidence), at)
			root.f.Message = render(r, msg.Sentences(msg.Plain(root.f.Message), msg.Sprintf("See --%s.", e.Args.Flag)))
		}
	}
}

// stem is what the paths of a certificate and its key have in common.
func stem(file string) string { return strings.TrimSuffix(file, path.Ext(file)) }

// contributing lists what made the root or its consequences more likely.
func contributing(g *graph, best candidate) (out []string) {
	chain := append([]*report.Finding{best.f}, best.explained...)
	for _, f := range g.fs {
		if f.Severity.AtLeast(report.Medium) && !slices.Contains(chain, f) && slices.ContainsFunc(chain, func(c *report.Finding) bool { return linked(contributions, f, c) }) {
			out = append(out, f.ID)
		}
	}
	slices.Sort(out)
	return out
}

// chainLinks is the causal chain: the root, then what it explains in the order of
// the steps, gravest first.
func chainLinks(g *graph, best candidate) []report.ChainLink {
	out := []report.ChainLink{}
	if len(best.explained) == 0 {
		return out
	}
	steps := func(i int) (n int) {
		for ; best.from[i] >= 0; i = best.from[i] {
			n++
		}
		return n
	}
	order := slices.SortedFunc(maps.Keys(best.from), func(a, b int) int {
		return cmp.Or(cmp.Compare(steps(a), steps(b)), cmp.Compare(component.Depth(g.fs[a].Component), component.Depth(g.fs[b].Component)),
			cmp.Compare(g.fs[b].Severity.Rank(), g.fs[a].Severity.Rank()), cmp.Compare(a, b))
	})
	for _, i := range order {
		link := report.ChainLink{Finding: g.fs[i].ID, Because: g.fs[i].Message}
		if p := best.from[i]; p >= 0 {
			link.Cause = g.fs[p].ID
		}
		out = append(out, link)
	}
	return out
}

// planes are the states of the control plane and of user traffic, from the
// matrix; never one from the other.
func planes(r *report.Report) (control, user string) {
	control, user = report.PlaneUnknown, report.PlaneUnknown
	m, ok := report.Fact[report.Matrix](r, report.FactMatrix)
	if !ok {
		return control, user
	}
	for _, row := range m.Rows {
		if row.Subject != report.SubjectAll {
			continue
		}
		switch {
		case row.Plane == report.PlaneOfControl && row.Name == report.RowControlPlane:
			control = planeOf(row.State)
		case row.Plane == report.PlaneOfUsers && row.Name == report.RowUserTraffic:
			user = planeOf(row.State)
		}
	}
	return control, user
}

func planeOf(state string) string {
	switch state {
	case report.Alive:
		return report.PlaneUp
	case report.Dead:
		return report.PlaneDown
	case report.PlaneDegraded:
		return report.PlaneDegraded
	}
	return report.PlaneUnknown
}

func gravest(r *analyze.Rule) report.Severity {
	if len(r.Severities) == 0 {
		return report.Info
	}
	return r.Severities[0]
}

// TraitsOf reads the traits of a catalogue.
func TraitsOf(rules []*analyze.Rule) map[string]Traits {
	m := map[string]Traits{}
	for _, r := range rules {
		m[r.ID] = Traits{r.Symptom, r.Latent, gravest(r)}
	}
	return m
}
