package remedy

import (
	"strings"
	"testing"

	"coldplane/report"
)

func TestDeletable(t *testing.T) {
	for typ, want := range map[string]string{
		"jobs": "jobs -n ci", "services/specs": "services -n ci", "example.com/reports": "reports.example.com -n ci",
		"secrets": "", "persistentvolumeclaims": "", "persistentvolumes": "", "resourceclaims": "", "namespaces": "", "minions": "",
		"apiextensions.k8s.io/customresourcedefinitions": "", "longhorn.io/volumes": "", "(foreign)": "", "masterleases": "", "a.b/$(id)": "",
	} {
		if got := Deletable(&report.Filler{Type: typ, Namespace: "ci", Live: 1, Percent: 90}); got != want {
			t.Errorf("%s: %q, want %q", typ, got, want)
		}
	}
}

func TestNoComponentIsStopped(t *testing.T) {
	for _, component := range []bool{false, true} {
		text := StopWriter(&report.Filler{Type: "events", Writer: "w", ControlPlane: component, Percent: 90}).String()
		if strings.Contains(text, "Stop") == component {
			t.Errorf("component %v: %s", component, text)
		}
	}
}
