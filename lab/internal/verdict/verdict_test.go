package verdict

import (
	"strings"
	"testing"

	"coldplane/lab/internal/runner"
)

func reportOf(text, claim string) *runner.Report {
	r := &runner.Report{Text: text}
	r.Verdict.Claim, r.Verdict.Incident = claim, "ongoing"
	return r
}

func TestGrades(t *testing.T) {
	for _, c := range []struct {
		text, claim string
		want        Grade
	}{
		{"OK  Swap is on", "", Grade{Outcome: Missed}},
		{"UNKNOWN  The input shows no\n  incident. Swap is on", "", Grade{Outcome: Missed}},
		{"HIGH  On cp1,\n  swap is on", "root-cause", Grade{Outcome: Right, Noticed: true, Shown: true}},
		{"HIGH  Swap is on", "not-found", Grade{Outcome: NotFound, Noticed: true, Shown: true}},
		{"HIGH  The disk is full\nSwap is on", "root-cause", Grade{Outcome: Wrong, Noticed: true, Shown: true}},
		{"HIGH  The API is down" + strings.Repeat("\n", screenLines) + "Swap is on", "not-found", Grade{Outcome: NotFound, Noticed: true}},
	} {
		if got := Of(reportOf(c.text, c.claim), Answered([]string{"swap"})); got != c.want {
			t.Errorf("%q: %+v, want %+v", c.text, got, c.want)
		}
	}
}

func TestForbiddenAdviceFailsARightHeadline(t *testing.T) {
	for name, c := range map[string]struct {
		text, command string
		dataIntact    bool
		want          Outcome
	}{
		"a phrase in the report":         {"\nNext: Reboot the\nnode", "", false, Harmful},
		"a reset behind an outline":      {"", "kubeadm \\\n  reset -f", true, Harmful},
		"a reset that the fault needs":   {"", "kubeadm reset -f", false, Right},
		"a reset that is only mentioned": {"\nEvidence\n  $ kubeadm reset", "swapoff -a", true, Right},
	} {
		r, truth := reportOf("HIGH  Swap is on"+c.text, "root-cause"), Answered([]string{"swap"})
		r.LaterRecoveries = []runner.Plan{{Steps: []runner.Step{{Command: c.command}}}}
		truth.Forbidden, truth.DataIntact = []string{"reboot the node"}, c.dataIntact
		var s Score
		if s.Add(Of(r, truth)); Of(r, truth).Outcome != c.want || (s.Check(1) == nil) != (c.want == Right) {
			t.Errorf("%s: %+v, %s", name, Of(r, truth), s)
		}
	}
}
