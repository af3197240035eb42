package correlate

import (
	"testing"

	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

func TestBottleneckExplainsWhatWaitsForIt(t *testing.T) {
	link := &report.Finding{ID: "link", Severity: report.High, Kind: report.Fault, Component: component.EtcdCluster, Reason: reason.SlowNetwork}
	m := model{walk: walk{{Component: link.Component, Kind: report.NeedSpeed, State: report.NeedUnmet, Cause: link.ID}}}
	for why, want := range map[report.Reason]fit{reason.RepeatedErrors: possible, reason.Panic: none, reason.ConnectionRefused: none} {
		failure := &report.Finding{ID: "api", Node: "cp1", Severity: report.Critical, Kind: report.Symptom, Component: component.APIServer, Reason: why}
		if got := m.explains(link, failure); got != want {
			t.Errorf("%s: the fit is %d, want %d", why, got, want)
		}
	}
}
