package recovery

import (
	"cmp"
	"slices"

	"coldplane/internal/advice/caution"
	"coldplane/internal/advice/look"
	"coldplane/internal/model/component"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// layers are the components from the bottom: each needs those before it on its node.
var layers = []report.ComponentName{component.Runtime, component.Kubelet, component.Etcd, component.APIServer}

func layer(f *report.Finding) int {
	if i := slices.Index(layers, f.Component); i >= 0 {
		return i
	}
	return len(layers)
}

// planOthers gives a plan to each cause that is independent of the headline's, and puts all plans in order.
// It leaves out what needs a new collection first: a second change of one file, and any of etcd's members or data.
func (c *cluster) planOthers(first *plan, others []*report.Finding) {
	r, headline := c.report, c.root()
	postponed := first != nil && r.Recovery == nil && (first.missing != nil || slices.ContainsFunc(first.actions, changesEtcd) || first.withheld)
	movesManifests := first != nil && slices.ContainsFunc(first.actions, isType[placeManifests])                                // other plans would look for them in vain
	if len(r.Verdict.DoNot) > 0 || postponed || movesManifests || len(r.Choices) > 0 || first != nil && first.stalledBy != "" { // a plan may do what the report warns of
		return
	}
	var touched []string
	if first != nil {
		touched = first.files()
	}
	others = slices.Clone(others)
	slices.SortStableFunc(others, func(a, b *report.Finding) int { return cmp.Compare(layer(a), layer(b)) })
	var before, after []report.Recovery
	var unplanned *report.Finding
	for _, f := range others {
		if len(f.Fix) > 0 && (f.Fix[0] == caution.FixedByPlan || f.Fix[0] == caution.AfterPlan) {
			continue
		}
		c.cause, c.causes = f, nil // the first plan has joined those that it could
		p := c.choose()
		if p == nil || p.missing != nil || p.withheld || p.loses != "" || slices.ContainsFunc(p.actions, changesEtcd) ||
			slices.ContainsFunc(p.files(), func(file string) bool { return slices.Contains(touched, file) }) {
			unplanned = cmp.Or(unplanned, f)
			continue
		}
		steps, _ := c.fit(p)
		if len(steps) == 0 {
			unplanned = cmp.Or(unplanned, f)
			continue
		}
		if slices.ContainsFunc(r.Recoveries(), func(x *report.Recovery) bool { return slices.EqualFunc(x.Steps, steps, sameStep) }) {
			continue
		}
		for _, fixed := range p.fixes {
			if fixed != headline {
				fixed.Fix = []report.Step{caution.FixedByPlan}
			}
		}
		f.Fix, touched = steps, append(touched, p.files()...)
		x := c.recovery(p, f, steps)
		// The headline's plan would wait in vain for a layer below its own.
		u := usageIn(steps[:len(steps)-1])
		if r.Recovery != nil && f.Node == headline.Node && layer(f) < layer(headline) && !slices.Contains(u.calls, "kubectl") {
			before = append(before, x)
		} else {
			after = append(after, x)
		}
	}
	c.cause, r.LaterRecoveries = headline, after
	if len(before) > 0 {
		r.LaterRecoveries = slices.Concat(before[1:], []report.Recovery{*r.Recovery}, after)
		r.Recovery, r.Verdict.Do = &before[0], before[0].Steps
	}
	all := r.Recoveries()
	for _, x := range all[:max(0, len(all)-1)] { // the last plan checks the result, which a later one may have to bring about
		if last := len(x.Steps) - 1; last > 0 && x.Steps[last].Expect == works {
			x.Steps = x.Steps[:last]
			r.Find(x.Finding).Fix = x.Steps
		}
	}
	if r.Recovery != nil {
		r.Verdict.Do = r.Recovery.Steps
	}
	if len(all) > 0 && unplanned != nil {
		steps := all[len(all)-1].Steps
		if last := &steps[len(steps)-1]; last.Expect == works {
			*last = look.With(msg.Sprintf("Check that the control plane works again. If it does not, fix %s too, for which there is no plan.", unplanned.Rule), *last)
		}
	}
}

func sameStep(a, b report.Step) bool {
	return a.Node == b.Node && a.Command == b.Command && a.Check == b.Check
}

// files are those that a plan edits, each with its node.
func (p *plan) files() (out []string) {
	for _, a := range p.actions {
		switch a := unwrapped(a).(type) {
		case editFile:
			out = append(out, a.node.name+":"+a.changes[0].Path)
		case rewrite:
			out = append(out, a.node.name+":"+a.file)
		case writeManifest:
			out = append(out, a.node.name+":"+kubeDir+"manifests/"+string(a.component)+".yaml")
		case reissue:
			out = append(out, a.node.name+":"+a.file)
		}
	}
	return out
}
