package rules_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/analyzetest"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/analyze/pki/pkitest"
	"coldplane/bundle"
	"coldplane/report"
	"coldplane/rules"
)

// TestSlowWithoutOneFile: whatever is missing from a node, no rule breaks on it.
func TestSlowWithoutOneFile(t *testing.T) {
	whole := func() map[string][]byte {
		files, err := analyzetest.Base("single")
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range []func(map[string][]byte) error{pkitest.Make, storetest.Make} {
			if err := f(files); err != nil {
				t.Fatal(err)
			}
		}
		return files
	}
	all := whole()
	for _, name := range append(slices.Sorted(maps.Keys(all)), "") {
		files := maps.Clone(all)
		delete(files, name)
		set, err := bundle.Open(t.Context(), []string{analyzetest.Write(t, files)}, bundle.Options{SpoolDir: t.TempDir()})
		if err != nil {
			t.Fatal(err)
		}
		r, err := rules.Evaluate(t.Context(), set, rules.Options{Options: analyze.Options{Target: "v1.38.0", AsOf: time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)}})
		set.Close()
		if err != nil {
			t.Fatal(err)
		}
		for _, x := range r.Results {
			if x.Outcome == report.Errored {
				t.Errorf("without %q: %s on %s: %s", name, x.Rule, x.Subject, x.Detail)
			}
		}
	}
}
