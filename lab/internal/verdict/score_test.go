package verdict

import (
	"strings"
	"testing"

	"coldplane/lab/internal/runner"
)

func TestScoreOf(t *testing.T) {
	for _, c := range []struct {
		text, claim string
		want        Score
	}{
		{"OK  Swap is on", "", Score{}},
		{"HIGH  Swap is on", "root-cause", Score{Noticed: 1, Shown: 1, Named: 1}},
		{"HIGH  Swap is on", "not-found", Score{Noticed: 1, Shown: 1}},
		{"HIGH  The disk is full\nSwap is on", "root-cause", Score{Noticed: 1, Shown: 1, Wrong: 1}},
		{"HIGH  The API is down" + strings.Repeat("\n", screenLines) + "Swap is on", "not-found", Score{Noticed: 1}},
	} {
		r := &runner.Report{Text: c.text}
		r.Verdict.Claim, r.Verdict.Incident = c.claim, "ongoing"
		if got := ScoreOf(r, func(text string) bool { return Says(text, "swap") }); got != c.want {
			t.Errorf("%q: %s, want %s", c.text, got, c.want)
		}
	}
}
