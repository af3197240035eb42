package runner

import (
	"encoding/json"
	"testing"

	"coldplane/lab/internal/scenario"
)

func TestReportChecks(t *testing.T) {
	r := &Report{Text: "  $ mv a b\n    ls b\n  check: test -e b\n"}
	err := json.Unmarshal([]byte(`{
		"verdict": {"incident": "ended", "headline": "2"},
		"findings": [
			{"id": "1", "severity": "low", "reason": "NoRecentBackup"},
			{"id": "2", "severity": "critical", "reason": "UnknownFlag", "args": {"flag": "--typo"}}],
		"recovery": {"plan": "fix-flag", "steps": [{"command": "mv a b\nls b", "check": "test -e b"}]}}`), r)
	if err != nil {
		t.Fatal(err)
	}
	check := func(name string, err error, pass bool) {
		t.Helper()
		if (err == nil) != pass {
			t.Errorf("%s: got %v", name, err)
		}
	}
	check("the cause", r.checkCause(scenario.Expect{Reason: "Panic|UnknownFlag", Mentions: []string{"--typo"}}), true)
	check("a lesser finding", r.checkCause(scenario.Expect{Reason: "NoRecentBackup"}), false)
	check("another flag", r.checkCause(scenario.Expect{Reason: "UnknownFlag", Mentions: []string{"--other"}}), false)
	check("the plan", r.checkPlan("fix-flag"), true)
	check("another plan", r.checkPlan("restart"), false)
	check("a critical finding", r.checkQuiet(), false)

	r.Findings[1].EndedAt = "2026-01-01T00:00:00Z"
	check("a finding that has ended", r.checkQuiet(), true)
	check("untouched", r.checkUntouched(), false)

	r.Text = "  $ mv a \\\n b\n    ls b\n  check: test -e b\n"
	check("a wrapped command", r.checkPlan("fix-flag"), false)
}
