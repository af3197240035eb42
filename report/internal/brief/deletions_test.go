package brief

import (
	"testing"
	"time"

	"coldplane/report"
	"coldplane/report/words"
)

func TestRecentDeletion(t *testing.T) {
	const deleted = "Namespace shop was deleted."
	const recent = "Recently deleted: " + deleted + " If that was a mistake, copy "
	const undelete = recent + "etcd's data directory now, and run coldplane undelete on the copy (steps: -o wide)."
	now := time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		at                   *time.Time
		actor, command, want string
	}{
		"undated":         {nil, "", "coldplane undelete", undelete},
		"audited":         {new(now.Add(-time.Hour)), "alice", "coldplane undelete", undelete},
		"kine":            {nil, "", "", recent + "the data directory now."},
		"old":             {new(now.Add(-25 * time.Hour)), "", "coldplane undelete", ""},
		"old and audited": {new(now.Add(-25 * time.Hour)), "alice", "coldplane undelete", "From the audit log: " + deleted},
	} {
		b := Of(&report.Report{AsOf: &now, Verdict: report.Verdict{Control: report.PlaneUp, Incident: report.IncidentNone}, Results: []report.Result{{Outcome: report.Pass}},
			Findings: []report.Finding{{ID: "f", Severity: report.Info, Reason: "NamespaceDeleted", Message: deleted, ObservedAt: c.at,
				Args: report.Args{Actor: c.actor, About: report.ObjectRef{Name: "shop"}}, Fix: []report.Step{{Command: c.command}}}}}, words.For("en"))
		got := ""
		for _, s := range b.Sections {
			got += s.Heading + ": " + s.Lines[0].Text
		}
		if got != c.want || b.Label != "OK" {
			t.Errorf("%s: got %s and %q, want OK and %q", name, b.Label, got, c.want)
		}
	}
}
