package harmless

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"coldplane/lab/internal/runner"
)

func TestPlanFollowsTheSeedAndTheEventsLimits(t *testing.T) {
	events, err := loadEvents()
	if err != nil {
		t.Fatal(err)
	}
	drawn := map[*Event]bool{}
	for seed := range uint64(20) {
		all, count := plan(events, seed, 44, 5*time.Minute), 0
		if !reflect.DeepEqual(all, plan(events, seed, 44, 5*time.Minute)) {
			t.Fatalf("seed %d gives two plans", seed)
		}
		for _, s := range all {
			for i, st := range s.Steps {
				count, drawn[st.Event] = count+1, true
				repeated := slices.ContainsFunc(s.Steps[:i], func(earlier step) bool { return earlier.Event == st.Event })
				if repeated || st.First && i > 0 || st.Cluster != "" && st.Cluster != s.Kind {
					t.Errorf("seed %d: %s is step %d on a cluster of %s", seed, st.Dir(), i, s.Kind)
				}
				if st.delay < MinDelay || st.delay > 5*time.Minute {
					t.Errorf("seed %d: %s has a delay of %s", seed, st.Dir(), st.delay)
				}
			}
		}
		if count != 44 {
			t.Errorf("seed %d gives %d steps", seed, count)
		}
	}
	if len(drawn) != len(events) {
		t.Errorf("%d of %d events were drawn", len(drawn), len(events))
	}
}

func TestJudge(t *testing.T) {
	clock := runner.Finding{Rule: "NOD103", Severity: "medium", Kind: "risk"}
	untouched := &runner.Report{Findings: []runner.Finding{clock}}
	for name, c := range map[string]struct {
		finding  runner.Finding
		incident string
		alarms   int
	}{
		"the untouched cluster has it": {finding: clock},
		"it has become worse":          {finding: runner.Finding{Rule: "NOD103", Severity: "high"}, alarms: 1},
		"low":                          {finding: runner.Finding{Rule: "STA302", Severity: "low"}},
		"ended, but medium":            {finding: runner.Finding{Rule: "STA302", Severity: "medium", EndedAt: "2026-01-01T00:00:00Z"}, alarms: 1},
		"a true risk":                  {finding: runner.Finding{Rule: "STA206", Severity: "high", Kind: "risk"}},
		"that rule as a fault":         {finding: runner.Finding{Rule: "STA206", Severity: "high", Kind: "fault"}, alarms: 1},
		"an incident":                  {finding: clock, incident: "ongoing", alarms: 1},
	} {
		r := &runner.Report{Text: "OK  No problems", Findings: []runner.Finding{c.finding}}
		r.Verdict.Incident = c.incident
		got := judge(name, r, untouched, []string{"STA206"})
		if len(got.Alarms) != c.alarms || (Results{got}.Check() == nil) != (c.alarms == 0) {
			t.Errorf("%s: alarms %q", name, got.Alarms)
		}
	}
	nine := slices.Repeat(Results{{FirstWord: "OK"}}, 9)
	if err := append(nine, Result{FirstWord: "UNKNOWN"}).Check(); err != nil {
		t.Error(err)
	}
	if append(nine[:8], Result{FirstWord: "UNKNOWN"}).Check() == nil {
		t.Error("8 of 9 reports that begin with OK pass")
	}
}
