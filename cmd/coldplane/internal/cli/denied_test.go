package cli

import (
	"bytes"
	"strings"
	"testing"

	"coldplane/report"
)

// TestDenied: several rules miss one file; it is told once, and how to get at it.
func TestDenied(t *testing.T) {
	gap := report.Gap{Evidence: "manifests", Node: "cp1", Reason: "unreadable", Detail: "/etc/kubernetes/manifests: permission denied"}
	looped := report.Gap{Evidence: "files", Node: "cp1", Reason: "unreadable", Detail: "/etc/x: too many levels of symbolic links"}
	for _, c := range []struct {
		results []report.Result
		quiet   bool
		want    string
	}{
		{[]report.Result{{Gaps: []report.Gap{gap, looped}}, {Gaps: []report.Gap{gap}}}, false, "permission denied for 1 path, "},
		{[]report.Result{{Gaps: []report.Gap{gap}}}, true, ""},
		{[]report.Result{{Gaps: []report.Gap{looped}}}, false, ""},
	} {
		var errs bytes.Buffer
		(&env{err: &errs}).denied(&globals{quiet: c.quiet}, &report.Report{Results: c.results})
		if got := errs.String(); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
}
