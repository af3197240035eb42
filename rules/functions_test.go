package rules

import (
	"slices"
	"testing"
	"time"

	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/tools/testenv"
	"coldplane/report"
)

func TestFailingFunctionStaysUnlessAccountedFor(t *testing.T) {
	failing := report.Finding{Rule: functionRule, Kind: report.Symptom, Severity: report.High, Component: component.Scheduler}
	other := func(c report.ComponentName, edit func(*report.Finding)) report.Finding {
		f := report.Finding{Rule: "STA302", Kind: report.Fault, Severity: report.High, Component: c}
		edit(&f)
		return f
	}
	same := func(*report.Finding) {}
	for name, c := range map[string]struct {
		other report.Finding
		stays bool
	}{
		"its own crash":       {other(component.Scheduler, same), false},
		"etcd is down":        {other(component.Etcd, same), false},
		"the other leader":    {other(component.ControllerManager, same), true},
		"a crash that ended":  {other(component.Scheduler, func(f *report.Finding) { f.EndedAt = new(time.Now()) }), true},
		"a risk":              {other(component.Etcd, func(f *report.Finding) { f.Kind = report.Risk }), true},
		"a minor fault of it": {other(component.Scheduler, func(f *report.Finding) { f.Severity = report.Medium }), true},
	} {
		left := withoutExplainedFunctions([]report.Finding{failing, c.other})
		if slices.ContainsFunc(left, func(f report.Finding) bool { return f.Rule == functionRule }) != c.stays {
			t.Errorf("%s: %+v", name, left)
		}
	}
}

// The functions that fail in these incidents are known without their causes.
func TestUnexplainedFailuresAreIncidents(t *testing.T) {
	for input, name := range map[string]string{
		"faults/endpoint-name-lost.tar.zst":            report.FunctionAPI,
		"faults/policy-blocks-leases.tar.zst":          report.FunctionScheduler,
		"threads/p27-load-balancer-no-hairpin.tar.zst": report.FunctionAPI,
	} {
		r := evaluateInput(t, testenv.Shared(t, input))
		functions, _ := report.Fact[[]report.Function](r, report.FactFunctions)
		fails := slices.ContainsFunc(functions, func(f report.Function) bool { return f.Name == name && f.State == report.FunctionFailing })
		if v := r.Verdict; !fails || v.Incident != report.IncidentOngoing || v.Control == report.PlaneUp || !r.Worst().AtLeast(report.High) {
			t.Errorf("%s: %s; functions %+v", input, v.Summary, functions)
		}
	}
}

func evaluateInput(t *testing.T, path string) *report.Report {
	t.Helper()
	set, err := bundle.Open(t.Context(), []string{path}, bundle.Options{SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer set.Close()
	r, err := Evaluate(t.Context(), set, Options{})
	if err != nil {
		t.Fatal(err)
	}
	return r
}
