package diagnosis

import (
	"testing"

	"coldplane/analyze"
	"coldplane/report"
)

func TestGapStanding(t *testing.T) {
	critical := []report.Severity{report.Critical}
	d := Diagnosis{
		Rules: []*analyze.Rule{{ID: "QRM116", Severities: critical}, {ID: "CAP110", Severities: []report.Severity{report.Low}}, {ID: "BUN102", Severities: critical, Evidence: true}},
		Report: &report.Report{Results: []report.Result{{Rule: "QRM116", Subject: "cp1", Outcome: report.Unknown}, {Rule: "CAP110", Subject: "cp1", Outcome: report.Unknown},
			{Rule: "BUN102", Subject: "cp1", Outcome: report.Unknown}, {Rule: "QRM116", Subject: "cp2", Outcome: report.Pass}}},
	}
	for _, target := range []string{"", "v1.37.2"} {
		if s := d.gapStanding("cp1", target); s.blocksAudit != (target != "") || s.note.String() != "Skipped because of it: QRM116." {
			t.Errorf("target %q: %+v", target, s)
		}
		if s := d.gapStanding("cp2", target); s != (standing{}) {
			t.Errorf("target %q: nothing was skipped on cp2, but %+v", target, s)
		}
	}
}
