package report

import "testing"

func TestDamageFixesNothing(t *testing.T) {
	old := &Report{Findings: []Finding{{ID: "a", Rule: "ADM101"}}}
	for reason, fixed := range map[string]int{"damaged": 0, "not-collected": 1} {
		now := &Report{Results: []Result{{Rule: "ADM101", Subject: "cluster", Outcome: Fail, Gaps: []Gap{{Reason: reason}}}}}
		if b := now.Against(old); len(b.Fixed) != fixed || len(b.Unanswered) != 1-fixed {
			t.Errorf("%s: %d fixed, %d unanswered", reason, len(b.Fixed), len(b.Unanswered))
		}
	}
}
