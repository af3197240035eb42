package report

import (
	"testing"
	"time"
)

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

func TestOnlyALatestBundleThatIsCutOffRulesOutOK(t *testing.T) {
	for second, want := range map[int64]bool{100: true, 300: false} {
		r := &Report{Verdict: Verdict{Control: PlaneUp}, Inputs: []Input{
			{Node: "cp1", State: "intact", CollectedAt: new(time.Unix(200, 0))},
			{Node: "cp1", State: "incomplete", CollectedAt: new(time.Unix(second, 0))},
		}}
		if r.SeenWorking() != want || r.EndsCutOff("cp2") {
			t.Errorf("cut off at %d: seen working %t", second, r.SeenWorking())
		}
	}
}
