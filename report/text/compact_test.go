package text

import (
	"slices"
	"strings"
	"testing"

	"coldplane/report"
)

func TestJoined(t *testing.T) {
	for script, want := range map[string]string{
		"a &&\nb &&\nc":           "a && b && c",
		"a\nb":                    "a\nb",
		"a &&\n# why\nb":          "a &&\n# why\nb",
		"cat <<END\na &&\nb\nEND": "cat <<END\na &&\nb\nEND",
		"cp /one/file /two &&\nrm /one/other/file": "cp /one/file /two &&\nrm /one/other/file",
	} {
		if got := joined(script, 30); got != want {
			t.Errorf("%q: got %q, want %q", script, got, want)
		}
	}
}

func TestALongPlanIsWholeOrAnOutline(t *testing.T) {
	for count, commands := range map[int]int{maxPlanLines / 2: maxPlanLines / 2, maxPlanLines/2 + 1: 0} {
		steps := slices.Repeat([]report.Step{{Text: "Stop it.", Command: "halt"}}, count)
		f := report.Finding{ID: "f", Rule: "STA302", Severity: report.Critical, Message: "etcd exits.", Fix: steps}
		r := &report.Report{Findings: []report.Finding{f}, Recovery: &report.Recovery{Title: "Repair", Steps: steps},
			Verdict: report.Verdict{State: report.StateCause, Control: report.PlaneDown, Incident: report.IncidentOngoing, Headline: &f.ID, Do: steps}}
		short := write(t, r, false)
		if strings.Count(short, "Stop it.") != count || strings.Count(short, "halt") != commands || strings.Contains(short, "the outline") != (commands == 0) {
			t.Errorf("%d steps:\n%s", count, short)
		}
		if strings.Count(write(t, r, true), "halt") < count {
			t.Errorf("the wide report lacks commands of %d steps", count)
		}
	}
}
