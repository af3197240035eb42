// Package diagnosis is the one path from what the rules have found to the verdict.
//
// What a rule reports is a draft. The adapter makes a hypothesis of it (adapter.go), package cause explains the
// hypotheses, and the findings are written from its result (findings.go).
package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/facts"
	"coldplane/internal/advice/shell"
	"coldplane/internal/diagnosis/cause"
	"coldplane/internal/diagnosis/observe"
	"coldplane/internal/diagnosis/propose"
	"coldplane/internal/diagnosis/state"
	"coldplane/internal/diagnosis/state/table"
	"coldplane/internal/diagnosis/story"
	"coldplane/internal/diagnosis/verdict"
	"coldplane/internal/model/disks"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A Diagnosis is made in two calls, WriteFindings and Decide.
type Diagnosis struct {
	Engine   *analyze.Engine // nil if there is only the report
	Report   *report.Report  // with the rules' findings and results, the inventory and the timeline
	Platform shell.Platform
	Rules    []*analyze.Rule
	AllRules []*analyze.Rule // the built-in ones. A plan is checked by them, whichever were selected.
	BuiltIn  func(rule string) bool
	Clusters map[string]string // by node; empty if there is one. Needs, functions and plans take one.
	Parts    []facts.Part      // those clusters
	Explain  cause.Explainer
	// Waiver returns the one that accepts a finding, or else a sentence about one that has expired.
	Waiver func(report.Finding) (*report.Waiver, msg.Text)

	now   *state.Present
	file  *propose.CaseFile
	found cause.Result

	faultBehindChange msg.Text // what is wrong, if the headline begins with the change that brought it about
}

func (d *Diagnosis) oneCluster() bool { return len(d.Clusters) == 0 }

// WriteFindings replaces the drafts in the report with the findings.
func (d *Diagnosis) WriteFindings() {
	e, r := d.Engine, d.Report
	if disks.Unreplayed(e.Set()) {
		doubtDamage(r)
	}
	failures, _ := observe.Failures.Get(e.Ctx(nil)) // always there
	d.now, d.file = d.measure(), &propose.CaseFile{Timeline: &state.Timeline{}, Engine: e, Failures: failures, Machine: facts.MachineEvents(e)}
	c, proposed := cause.Case{Failures: failures, Up: running(d.now), Started: d.started()}, d.hypotheses()
	if d.oneCluster() {
		c.Needs, c.Functions, c.Trace = d.needs(proposed), table.Functions(e, d.now), d.file.Trace
		d.file.Timeline = state.New(e, r, listed(c.Needs), d.now)
	}
	d.found = d.Explain(c, proposed, *cmp.Or(r.StateTime(), &time.Time{}))
	d.completeStates()
	d.write()
	d.writeNeeds()
	d.settleResults(proposed)
}

// Decide writes the verdict, the advice and the story.
func (d *Diagnosis) Decide() {
	r := d.Report
	verdict.Write(r, d.now, d.found, d.Rules, d.Platform)
	d.accountForFailures()
	d.advise()
	d.addStory()
	verdict.Date(r)
	r.Timeline = append(r.Timeline, d.file.Machine...)
	slices.SortStableFunc(r.Timeline, func(a, b report.Event) int { return a.Time.Compare(b.Time) })
	if d.oneCluster() {
		d.addLeads()
	}
	verdict.Summarize(r, d.found)
}

// addStory fails as a rule does, so that a defect in telling the past does not cost the verdict.
func (d *Diagnosis) addStory() {
	defer func() {
		if p := recover(); p != nil {
			d.Report.Results = append(d.Report.Results, report.Result{Rule: "story", Subject: report.SubjectAll, Outcome: report.Errored, Detail: fmt.Sprint("internal error: ", p)})
		}
	}()
	story.Add(d.Report, d.file, d.Explain, d.faultBehindChange)
}

// Judge writes the links and the verdict of a report whose evidence is not at hand. plan may set its Recovery.
func Judge(r *report.Report, now *state.Present, rules []*analyze.Rule, clusters map[string]string, plan func()) {
	d, c := &Diagnosis{Report: r, Rules: rules, Clusters: clusters, now: now}, cause.Case{Up: running(now)}
	c.Functions, _ = report.Fact[[]report.Function](r, report.FactFunctions)
	needs, _ := report.Fact[[]report.Need](r, report.FactNeeds)
	for _, n := range needs {
		c.Needs = append(c.Needs, cause.Need{Need: n})
	}
	d.found = cause.Explain(c, d.hypotheses(), time.Time{})
	d.write()
	verdict.Write(r, now, d.found, rules, shell.Kubeadm)
	verdict.Date(r)
	if headline := r.HeadlineFinding(); headline != nil {
		r.Verdict.Do = headline.Fix
		plan()
	}
	verdict.Summarize(r, d.found)
}
