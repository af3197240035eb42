package correlate

import (
	"testing"

	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

func TestAWrongProbeExplainsNoFatalError(t *testing.T) {
	probe := &report.Finding{Kind: report.Fault, Severity: report.High, Component: component.Etcd, Reason: reason.ProbeMisconfigured}
	for exit, want := range map[report.Reason]bool{reason.Killed: true, reason.FatalError: false} {
		effect := &report.Finding{Kind: report.Symptom, Severity: report.Critical, Component: component.Etcd, Reason: exit}
		if got := Explains(probe, effect, nil); got != want {
			t.Errorf("%s: %t, want %t", exit, got, want)
		}
	}
}
