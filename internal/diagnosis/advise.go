package diagnosis

import (
	"slices"

	"coldplane/internal/advice/caution"
	"coldplane/internal/advice/look"
	"coldplane/internal/advice/manager"
	"coldplane/internal/advice/recovery"
	"coldplane/internal/advice/remedy"
	"coldplane/internal/diagnosis/cause"
	"coldplane/internal/diagnosis/propose"
	"coldplane/internal/model/component"
	"coldplane/internal/model/disks"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/inputname"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// advise gives every finding its steps: those of the plan that covers it, or a word to wait for a more
// urgent one, or else its own.
func (d *Diagnosis) advise() {
	r, absorbed := d.Report, map[string][]report.Finding{}
	for _, h := range d.found.Hypotheses {
		for _, same := range h.Repeats {
			absorbed[h.ID] = append(absorbed[h.ID], draftOf(same).Finding)
		}
	}
	each := func(edit func(*report.Finding)) {
		for _, fs := range [][]report.Finding{r.Findings, r.Suppressed} {
			for i := range fs {
				edit(&fs[i])
			}
		}
	}
	each(func(f *report.Finding) { f.Fix = d.steps(append([]report.Finding{*f}, absorbed[f.ID]...)) })
	unreplayed := disks.Unreplayed(d.Engine.Set())
	if r.Verdict.Claim == report.ClaimNotFound || unreplayed {
		caution.WithoutCause(r)
	}
	if root := r.HeadlineFinding(); root != nil {
		unexplained := r.Verdict.Claim == "" && root.Reason == reason.RepeatedErrors && root.EndedAt == nil
		if r.Verdict.Claim == report.ClaimNotFound || unexplained {
			root.Fix = d.nextChecks(root)
		}
		if r.Verdict.Control == report.PlaneDown && apiServersDown(r) {
			root.Fix = look.WithoutAPIFirst(root.Fix)
		}
		r.Verdict.Do = root.Fix
		if d.oneCluster() && d.BuiltIn(root.Rule) && !unreplayed { // a plan needs a cause that a built-in rule has checked
			recovery.Plan(d.Engine, d.Platform, r, d.otherCauses(d.found), d.AllRules)
		}
	}
	if d.oneCluster() {
		caution.Settle(r)
	}
	each(func(f *report.Finding) { f.Defect = nil })
}

func apiServersDown(r *report.Report) bool {
	functions, _ := report.Fact[[]report.Function](r, report.FactFunctions)
	return slices.ContainsFunc(functions, func(f report.Function) bool { return f.Name == report.FunctionAPI && f.State == report.FunctionFailing })
}

// otherCauses are the faults that break something now, and that neither follow from the headline nor compete with it.
func (d *Diagnosis) otherCauses(found cause.Result) (out []*report.Finding) {
	for _, root := range found.Roots[1:] {
		f := d.Report.Find(root.ID)
		if headline := found.Roots[0]; root.Reason == reason.StaleAfterRestore && headline.Reason == reason.RestoredWithDefaultIdentity && root.Node == headline.Node {
			continue // the member is replaced, which restarts its control plane
		}
		if f != nil && f.Kind == report.Fault && f.EndedAt == nil && f.Severity.AtLeast(report.High) && d.BuiltIn(f.Rule) && len(found.Rivals) == 0 &&
			!slices.Contains(found.Suspects, root.Hypothesis) {
			out = append(out, f)
		}
	}
	return out
}

// steps are those for the defects of some findings, or else their rules', as the distribution needs them.
func (d *Diagnosis) steps(findings []report.Finding) (out []report.Step) {
	for _, f := range findings {
		var steps []report.Step
		if _, waits := f.Defect.(propose.TooEarly); waits {
			steps = []report.Step{look.Host(msg.Text("Wait two minutes without changing anything, then collect and analyze again."), "sudo coldplane collect")}
		} else if steps = remedy.For(d.Platform, d.withDataAtStake(&f)); steps == nil {
			steps = f.Fix
		}
		for _, s := range steps {
			if !slices.Contains(out, s) {
				out = append(out, s)
			}
		}
	}
	if out = d.withoutKnownLogs(&findings[0], out); caution.Unguarded(out) != 0 {
		out = caution.DatastoreOf(d.Engine, d.Platform, &findings[0]).Guard(out)
	}
	if i, f := slices.Index(out, caution.CheckQuorum), findings[0]; i >= 0 && f.Component == component.Etcd && f.Node != "" && f.Node != inputname.Unnamed {
		out[i] = look.With(msg.Sentences(msg.Plain(out[i].Text), msg.Sprintf("Run this on an etcd node other than %s.", f.Node)), out[i])
	}
	return look.For(d.Platform, manager.Of(d.Engine).Frame(out))
}
