package rules

import (
	"cmp"
	"slices"
	"time"

	"coldplane/bundle"
	stories "coldplane/internal/diagnosis/story"
	"coldplane/internal/diagnosis/verdict"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/function"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// analyzeHistory analyzes each round of older bundles by itself, so that none of them shows anything of the present.
func (a *analysis) analyzeHistory() error {
	o := a.options
	o.Target, o.AsOf, o.Progress, o.Signatures, o.CaseFile = "", time.Time{}, nil, nil, false
	for _, set := range a.engine.Set().Past() {
		r, e, err := Evaluated(a.engine.Ctx(nil).Context(), set, o)
		if err != nil {
			return err
		}
		a.past, a.report.Messages = append(a.past, &analysis{engine: e, report: r}), append(a.report.Messages, r.Messages...)
	}
	return nil
}

// openFaults are the failures in older bundles of which the later ones say nothing. Their evidence is out of date,
// so they explain no other finding and get no plan.
func (a *analysis) openFaults() (out []report.Finding) {
	all := append(slices.Clip(a.past), a)
	for i, then := range a.past {
		for _, f := range then.report.Findings {
			failing := f.Kind != report.Risk && f.EndedAt == nil && f.Severity.AtLeast(report.High) && len(f.ExplainedBy) == 0
			if !failing || slices.ContainsFunc(all[i+1:], func(later *analysis) bool { return later.settles(f, then) }) {
				continue
			}
			seen := bundle.FormatTime(*cmp.Or(then.report.StateTime(), &time.Time{}))
			f.Message = a.engine.Render(msg.Sprintf("No later bundle shows that this has ended since %s: %s", seen, f.Message))
			f.Severity, f.Confidence, f.Component, f.Reason = report.High, report.Possible, component.Evidence, reason.EvidenceIncomplete
			if root := then.report.HeadlineFinding(); root != nil && root.ID == f.ID && then.report.Verdict.Claim == report.ClaimRootCause { // only its end is in doubt
				f.Confidence = report.Probable
			}
			f.Args, f.Explains, f.Fix, f.Defect = report.Args{}, []string{}, nil, defect.NotSeenToEnd{}
			out = append(out, f)
		}
	}
	return out
}

// settles reports whether an analysis has a fault of an earlier one too, or shows what has become of the part that it broke.
func (a *analysis) settles(f report.Finding, then *analysis) bool {
	if a.report.Find(f.ID) != nil {
		return true
	}
	if a.report.EndsCutOff(f.Node) { // the fault may be in the part that is lost
		return false
	}
	checked := slices.ContainsFunc(a.report.Results, func(x report.Result) bool {
		return x.Rule == f.Rule && (x.Subject == f.Node || x.Subject == report.SubjectAll) && x.Outcome != report.Errored && !lacksEvidence(x)
	})
	leftOut := slices.ContainsFunc(f.Evidence, func(e report.Evidence) bool {
		return e.Role == report.RoleSubject && e.Node != "" && a.engine.Set().Node(e.Node) == nil
	})
	now := a.stateOf(f)
	recovered := then.stateOf(f) == report.Dead || then.controlPlane() == report.Dead && a.controlPlane() == report.Alive
	return now != report.NotKnown && checked && !leftOut || now == report.Alive && recovered
}

// lacksEvidence reports a check that a fuller bundle would let run.
func lacksEvidence(x report.Result) bool {
	return x.Outcome == report.Unknown && (x.Flawed() || slices.ContainsFunc(x.Gaps, func(g report.Gap) bool { return g.Reason == string(bundle.NotCollected) }))
}

// stateOf is the state of the program that a finding is about, or else of the control plane, as in a row of the matrix.
func (a *analysis) stateOf(f report.Finding) string {
	n := a.engine.Set().Node(f.Node)
	if n == nil && f.Node != "" {
		return a.stateFromOutside(f)
	}
	if n != nil {
		h, _ := health.OnNode.Get(a.engine.Ctx(n)) // always there
		switch s := h.Of(f.Component); {
		case s == nil:
		case s.Broken():
			return report.Dead
		case s.Now().State == health.Up:
			return report.Alive
		case s.Expected || !h.Serving:
			return report.NotKnown
		}
	}
	return a.controlPlane()
}

func (a *analysis) controlPlane() string {
	functions, _ := function.OfCluster.Get(a.engine.Ctx(nil)) // always there
	switch state, _ := functions.ControlPlane(); state {
	case report.Alive:
		return report.Alive
	case report.Dead, report.PlaneDegraded:
		return report.Dead
	}
	return report.NotKnown
}

// stateFromOutside is stateOf for a node that was not collected. The other members tell whether its etcd works.
func (a *analysis) stateFromOutside(f report.Finding) string {
	matrix, _ := report.Fact[report.Matrix](a.report, report.FactMatrix)
	if f.Component == component.Etcd && slices.ContainsFunc(matrix.Rows, func(row report.MatrixRow) bool {
		return row.Subject == f.Node && row.Name == "etcd member" && row.State == report.Alive
	}) {
		return report.Alive
	}
	return report.NotKnown
}

// addHistory adds the incidents and the events that only older bundles have. It follows the verdict, which they must not change.
func (a *analysis) addHistory() {
	if a.past == nil {
		return
	}
	type key struct {
		time         int64
		node, source string
	}
	r := a.report
	var earlier []*report.Report
	for _, then := range a.past {
		earlier = append(earlier, then.report)
	}
	stories.Prepend(a.engine, r, earlier)
	for _, then := range slices.Backward(a.past) {
		known := map[key]bool{}
		for _, e := range r.Timeline {
			known[key{e.Time.UnixNano(), e.Node, e.Source}] = true
		}
		for _, e := range then.report.Timeline {
			if e.Finding = ""; e.Kind != report.EventOnset && !known[key{e.Time.UnixNano(), e.Node, e.Source}] {
				r.Timeline = append(r.Timeline, e)
			}
		}
	}
	verdict.Date(r)
	slices.SortStableFunc(r.Timeline, func(x, y report.Event) int { return x.Time.Compare(y.Time) })
}
