package text_test

import (
	"regexp"
	"strings"
	"testing"

	"coldplane/report"
	"coldplane/report/text"
)

func TestChecklistHasThePlanAlone(t *testing.T) {
	steps := []report.Step{{Text: "Stop.", Command: strings.Repeat("true &&\n", 500) + "halt"}, {Text: "Look.", Check: "ask", Expect: "ok", WaitSeconds: 300, CheckWaits: true}}
	planned := &report.Report{Verdict: report.Verdict{Do: steps}, Recovery: &report.Recovery{Loses: "Writes are lost.", Steps: steps}}
	for r, want := range map[*report.Report]string{
		planned: `(?s)\n  Warning: Writes are lost\.\n.*halt\n.*It waits up to 5 minutes:\n +ask\n\nIf a step fails`,
		{}:      `^There is no recovery plan`,
	} {
		var out strings.Builder
		if err := text.Checklist(&out, r, report.Options{Width: 100}); err != nil || !regexp.MustCompile(want).MatchString(out.String()) {
			t.Errorf("want %s, got %v:\n%s", want, err, out.String())
		}
	}
}
