package plan

import (
	"regexp"
	"slices"
	"testing"

	"coldplane/analyze"
	"coldplane/analyze/releases"
	"coldplane/bundle"
	"coldplane/internal/model/reason"
	"coldplane/report"
	"coldplane/rules/upg"
)

func TestState(t *testing.T) {
	type change func(*planner)
	finding := func(rule string, sev report.Severity) change {
		return func(p *planner) {
			p.r.Findings = append(p.r.Findings, report.Finding{ID: rule, Rule: rule, Severity: sev, Message: "It is broken. Really."})
		}
	}
	result := func(o report.Outcome, gaps ...report.Gap) change {
		return func(p *planner) { p.r.Results[0].Outcome, p.r.Results[0].Gaps = o, gaps }
	}
	var (
		warning  = finding("PKI103", report.High)
		skipped  = result(report.Unknown)
		leftOut  = func(p *planner) { p.r.Results = p.r.Results[2:] }
		future   = func(p *planner) { p.target.Minor = 99 }
		incident = func(p *planner) { p.r.Verdict.Control = report.PlaneDown }
		refused  = func(p *planner) { p.r.Findings[0].Reason = reason.KubeadmRefused }
		webhook  = func(p *planner) { p.r.Verdict.Control, p.r.Findings[0].Args.Resource = report.PlaneDegraded, "policy" }
		waive    = func(p *planner) { p.r.Findings, p.r.Suppressed = nil, p.r.Findings }
	)
	const (
		blocked    = `The upgrade to T is blocked\. It is broken\.`
		incomplete = `The upgrade to T could not be fully checked\. `
		warned     = `The cluster can be upgraded to T, with warnings\.`
		oneSkipped = `1 upgrade check was skipped: \w+\.`
	)
	type testCase struct {
		name           string
		changes        []change
		state, summary string
	}
	cases := []testCase{
		{"clean", nil, report.PlanReady, `The cluster can be upgraded to T\.`},
		{"warning", []change{warning}, report.PlanWarnings, warned},
		{"neither audit log nor metrics", []change{func(p *planner) {
			i := slices.IndexFunc(p.r.Results, func(r report.Result) bool { return r.Rule == "UPG206" })
			p.r.Results[i].Outcome = report.Unknown
		}}, report.PlanReady, `The cluster can be upgraded to T\.`},
		{"retired API in use", []change{finding("UPG202", report.High)}, report.PlanWarnings, warned},
		{"unknown field", []change{finding("UPG302", report.Medium)}, report.PlanWarnings, warned},
		{"waived", []change{warning, waive}, report.PlanReady, `The cluster .* 1 waived finding is not counted\.`},
		{"skipped", []change{skipped}, report.PlanUnknown, incomplete + oneSkipped},
		{"check crashed", []change{result(report.Errored)}, report.PlanUnknown, incomplete + oneSkipped},
		{"partly checked", []change{result(report.Fail, report.Gap{Reason: string(bundle.Undecided)})}, report.PlanUnknown, incomplete + oneSkipped},
		{"optional input missing", []change{result(report.Fail, report.Gap{Reason: string(bundle.NotCollected)}), warning}, report.PlanWarnings, warned},
		{"not selected", []change{leftOut}, report.PlanUnknown, incomplete + `2 upgrade checks were skipped: UPG\d+ and UPG\d+\.`},
		{"skipped and warning", []change{skipped, warning}, report.PlanUnknown, incomplete + oneSkipped},
		{"nodes not collected", []change{func(p *planner) { p.plan.Uncollected = []string{"cp2", "cp3"} }}, report.PlanUnknown, incomplete + `2 control plane nodes were not collected: cp2 and cp3\.`},
		{"missing input", []change{finding("BUN101", report.Medium)}, report.PlanUnknown, incomplete + `Some input is missing or unreadable\.`},
		{"unknown target", []change{future}, report.PlanUnknown, incomplete + `.* no release data for Kubernetes 1\.99 .*`},
		{"unknown target and warning", []change{future, warning}, report.PlanUnknown, incomplete + `.*1\.99 .*`},
		{"critical", []change{finding("CAP101", report.Critical), warning}, report.PlanBlocked, blocked},
		{"critical and skipped", []change{finding("UPG201", report.Critical), skipped}, report.PlanBlocked, blocked + " " + oneSkipped},
		{"the blocker is partly checked", []change{skipped, func(p *planner) { finding(p.r.Results[0].Rule, report.Critical)(p) }}, report.PlanBlocked, blocked},
		{"old kubelet on a cordoned node", []change{finding("UPG103", report.Low)}, report.PlanBlocked, blocked},
		{"kubeadm refused", []change{finding("UPG101", report.High), refused}, report.PlanBlocked, blocked},
		{"unready workloads", []change{func(p *planner) { p.r.Verdict.UserPlane = report.PlaneDown }}, report.PlanWarnings, `The cluster can be upgraded to T\. Some workloads are not ready.*`},
		{"another check crashed", []change{func(p *planner) {
			p.r.Results = append(p.r.Results, report.Result{Rule: "STA206", Outcome: report.Errored})
		}}, report.PlanUnknown, incomplete + oneSkipped},
		{"a webhook that is not in the way", []change{finding("ADM101", report.High), webhook}, report.PlanWarnings, warned},
		{"a webhook in the way", []change{finding("ADM101", report.Critical), webhook}, report.PlanBlocked, `Do not upgrade .*`},
		{"incident", []change{incident}, report.PlanBlocked, `Do not upgrade to T during an incident\. The control plane is down\.`},
	}
	for _, id := range []string{"UPG102", "UPG103", "UPG301", "UPG302", "UPG402", "UPG403", "UPG404", "UPG501", "UPG502", "UPG504", "DIR102"} {
		cases = append(cases, testCase{"high " + id, []change{finding(id, report.High)}, report.PlanBlocked, blocked})
	}
	outcomes := map[string]string{report.PlanReady: "ready", report.PlanWarnings: "ready", report.PlanBlocked: "blocked", report.PlanUnknown: "incomplete"}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			p := &planner{e: analyze.New(t.Context(), &bundle.Set{}, analyze.Options{}), r: &report.Report{}, plan: &report.Plan{Target: "T"}, from: releases.Version{Major: 1, Minor: 36}, target: releases.Version{Major: 1, Minor: 37}}
			for _, r := range upg.Rules.List() {
				p.r.Results = append(p.r.Results, report.Result{Rule: r.ID, Outcome: report.Pass})
			}
			for _, change := range c.changes {
				change(p)
			}
			p.judge()
			if pl := p.plan; pl.State != c.state || pl.Outcome() != outcomes[c.state] || !regexp.MustCompile("^"+c.summary+"$").MatchString(pl.Summary) {
				t.Errorf("got %s (%s) %q, want %s %q", pl.State, pl.Outcome(), pl.Summary, c.state, c.summary)
			}
		})
	}
}
