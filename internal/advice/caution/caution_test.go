package caution

import (
	"strings"
	"testing"

	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

func TestFor(t *testing.T) {
	etcdDown := []*report.Finding{{Component: component.Etcd}}
	for name, c := range map[string]struct {
		root      report.Finding
		explained []*report.Finding
		want      string
	}{
		"a full disk under etcd": {report.Finding{Reason: reason.DiskFull, Severity: report.Critical}, etcdDown, "under member/"},
		"another full disk":      {report.Finding{Reason: reason.DiskFull, Severity: report.Critical}, nil, ""},
		"a stale member":         {report.Finding{Reason: reason.StaleMember, Severity: report.High}, nil, "Do not add a member"},
		"a minor finding":        {report.Finding{Reason: reason.StaleMember, Severity: report.Medium}, nil, ""},
	} {
		if got := For(&c.root, c.explained).String(); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestSettle(t *testing.T) {
	finding := func(rule string, why report.Reason, of report.ComponentName, severity report.Severity) report.Finding {
		return report.Finding{ID: rule, Rule: rule, Reason: why, Component: of, Severity: severity, Kind: report.Fault, Fix: []report.Step{{Text: "own"}}}
	}
	var (
		corrupt   = finding("corrupt", reason.DataCorrupt, component.Etcd, report.Critical)
		down      = finding("down", reason.MembersDown, component.EtcdCluster, report.High)
		outdated  = finding("outdated", reason.OutdatedVersion, component.Etcd, report.Low)
		unmounted = finding("unmounted", reason.DataOutsideHostPath, component.Etcd, report.Critical)
		typo      = finding("typo", reason.UnknownFlag, component.Scheduler, report.High)
	)
	for name, c := range map[string]struct {
		findings []report.Finding // the root cause first
		keep     string
	}{
		"the root cause leads":       {[]report.Finding{corrupt, down, outdated, typo}, "corrupt typo"},
		"a root cause outside etcd":  {[]report.Finding{typo, outdated, down}, "typo down"},
		"etcd works":                 {[]report.Finding{typo, outdated}, "typo outdated"},
		"data in a container warns":  {[]report.Finding{corrupt, unmounted}, "corrupt unmounted"},
		"the same fault, other node": {[]report.Finding{corrupt, corrupt}, "corrupt corrupt"},
	} {
		r := &report.Report{Findings: c.findings, Verdict: report.Verdict{Headline: &c.findings[0].ID}}
		Settle(r)
		var kept []string
		for _, f := range r.Findings {
			if f.Fix[0].Text == "own" {
				kept = append(kept, f.ID)
			}
		}
		if got := strings.Join(kept, " "); got != c.keep {
			t.Errorf("%s: %q keep their steps, want %q", name, got, c.keep)
		}
	}
}
