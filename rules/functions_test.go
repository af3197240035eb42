package rules

import (
	"slices"
	"testing"

	"coldplane/bundle"
	"coldplane/internal/tools/testenv"
	"coldplane/report"
)

func TestFailingFunctionsAreIncidents(t *testing.T) {
	expectFailing(t, "../testdata/corpus/lived-in-no-backend/w1.tar.zst", report.FunctionAPI) // it shows no cause
	expectFailing(t, "../testdata/corpus/lease-quota", report.FunctionScheduler)
}

func TestSlowFailingFunctionsAreIncidents(t *testing.T) {
	expectFailing(t, testenv.Shared(t, "faults/endpoint-name-lost.tar.zst"), report.FunctionAPI)
	expectFailing(t, testenv.Shared(t, "faults/policy-blocks-leases.tar.zst"), report.FunctionScheduler)
	expectFailing(t, testenv.Shared(t, "threads/p27-load-balancer-no-hairpin.tar.zst"), report.FunctionAPI)
}

// expectFailing checks that a function of the cluster fails in an input, and that this is an incident.
func expectFailing(t *testing.T, input, name string) {
	t.Helper()
	r := evaluateInput(t, input)
	functions, _ := report.Fact[[]report.Function](r, report.FactFunctions)
	fails := slices.ContainsFunc(functions, func(f report.Function) bool { return f.Name == name && f.State == report.FunctionFailing })
	if v := r.Verdict; !fails || v.Incident != report.IncidentOngoing || v.Control == report.PlaneUp || !r.Worst().AtLeast(report.High) {
		t.Errorf("%s: %s; functions %+v", input, v.Summary, functions)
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
