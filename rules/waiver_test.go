package rules

import (
	"strings"
	"testing"
	"time"

	"coldplane/internal/text/msg"
	"coldplane/report"
)

// TestExpiredWaiver: a waiver counts up to its day; from then on the finding is
// open again and says why it was not seen before.
func TestExpiredWaiver(t *testing.T) {
	day := time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)
	ws := []Waiver{{Rule: "HAV101", Reason: "one node on purpose", Expires: day}}
	fs := []report.Finding{{Rule: "HAV101", Message: "no endpoint"}, {Rule: "CAP102", Message: "nearly full"}}
	for _, c := range []struct {
		at   time.Time
		open int
	}{{day.Add(-time.Hour), 1}, {day, 2}, {day.Add(240 * time.Hour), 2}} {
		open, waived, _ := waive(new(msg.Table), fs, nil, ws, c.at)
		if len(open) != c.open || len(open)+len(waived) != 2 {
			t.Fatalf("at %s: %d open, %d waived", c.at, len(open), len(waived))
		}
		for _, f := range open {
			says := strings.HasSuffix(f.Message, " Its waiver expired on 2026-06-01 (one node on purpose).")
			if says != (f.Rule == "HAV101") {
				t.Errorf("at %s: %s says %q", c.at, f.Rule, f.Message)
			}
		}
	}
}

// TestWaivedOutcome: a question is suppressed when everything it found is waived,
// also where a question about the cluster found something on a node.
func TestWaivedOutcome(t *testing.T) {
	rs := []report.Result{{Rule: "CAP101", Subject: "cluster", Outcome: report.Fail}, {Rule: "HAV101", Subject: "cp1", Outcome: report.Fail}, {Rule: "HAV101", Subject: "cp2", Outcome: report.Fail}}
	fs := []report.Finding{{Rule: "CAP101", Node: "cp1"}, {Rule: "HAV101", Node: "cp1"}, {Rule: "HAV101", Node: "cp2"}}
	_, _, got := waive(new(msg.Table), fs, rs, []Waiver{{Rule: "CAP101", Reason: "r"}, {Rule: "HAV101", Node: "cp1", Reason: "r"}}, time.Time{})
	if got[0].Outcome != report.Suppressed || got[1].Outcome != report.Suppressed || got[2].Outcome != report.Fail {
		t.Errorf("%v", got)
	}
	fs = append(fs, report.Finding{Rule: "CAP101", Node: "cp2"})
	if _, _, got = waive(new(msg.Table), fs, rs, []Waiver{{Rule: "CAP101", Node: "cp1", Reason: "r"}}, time.Time{}); got[0].Outcome != report.Fail {
		t.Errorf("one of two is waived: %v", got[0])
	}
}
