package fleetreport

import (
	"testing"

	"coldplane/report"
)

func TestBlockedByWorkloadsIsNoIncident(t *testing.T) {
	r := &report.Report{
		Verdict: report.Verdict{Incident: report.IncidentNone, Control: report.PlaneUp, UserPlane: report.PlaneDegraded},
		Plan:    &report.Plan{State: report.PlanBlocked, Incident: "Workloads are degraded."},
	}
	if got := whyBlocked(r).String(); got != "Workloads are not ready." {
		t.Errorf("got %q", got)
	}
}
