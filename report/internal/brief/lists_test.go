package brief

import (
	"testing"

	"coldplane/report"
	"coldplane/report/words"
)

func TestAStaleKubeconfigIsListedUnlessTheControlPlaneFails(t *testing.T) {
	for control, want := range map[string]bool{report.PlaneUp: true, report.PlaneDown: false} {
		l := &lister{say: words.For("en"), listed: map[string]bool{}, r: &report.Report{Verdict: report.Verdict{Control: control},
			Findings: []report.Finding{{ID: "copy", Severity: report.Low, Reason: "StaleKubeconfig"}, {ID: "other", Severity: report.Low}}}}
		if l.rest(true, false); l.listed["copy"] != want || l.listed["other"] {
			t.Errorf("%s: listed %v", control, l.listed)
		}
	}
}
