package report

import "testing"

func TestLessEvidenceFixesNothing(t *testing.T) {
	with := func(g Gap) []Result {
		return []Result{{Rule: "ADM101", Subject: "cluster", Outcome: Fail, Gaps: []Gap{g}}}
	}
	always := Gap{Evidence: "cri", Reason: "not-collected"}
	old := &Report{Findings: []Finding{{ID: "a", Rule: "ADM101"}}, Results: with(always)}
	for gap, fixed := range map[Gap]int{always: 1, {Evidence: "cri", Reason: "damaged"}: 0, {Evidence: "logs", Reason: "not-collected"}: 0} {
		if b := (&Report{Results: with(gap)}).Against(old); len(b.Fixed) != fixed || len(b.Unanswered) != 1-fixed {
			t.Errorf("%v: %d fixed, %d unanswered", gap, len(b.Fixed), len(b.Unanswered))
		}
	}
}
