package text

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"coldplane/report"
	"coldplane/report/reporttest"
)

// Thirty nodes with one fault do not bury the fault of the one beside them, and
// none of them is left unsaid.
func TestRepeatsAreFolded(t *testing.T) {
	r := reporttest.Empty()
	var chain []report.ChainLink
	for i := range 30 {
		f := report.Finding{ID: fmt.Sprint("a", i), Rule: "NOD103", Severity: report.Medium, Node: fmt.Sprintf("node%02d", i), Message: fmt.Sprintf("the clock of node%02d is off", i)}
		r.Findings = append(r.Findings, f)
		chain = append(chain, report.ChainLink{Finding: f.ID, Because: f.Message})
	}
	r.Findings = append(r.Findings, report.Finding{ID: "b", Rule: "PKI101", Severity: report.High, Node: "node31", Message: "the other fault"})
	r.Verdict.Chain = chain

	short, wide := write(t, r, false), write(t, r, true)
	for _, want := range []string{"the other fault", "NOD103 (medium): … and 24 more (-o wide): node06, node07"} {
		if !strings.Contains(short, want) {
			t.Errorf("the short text has no %q:\n%s", want, short)
		}
	}
	if n := strings.Count(short, "is off"); n != 2*maxSame {
		t.Errorf("%d of one fault in the short text, want %d in the chain and as many findings", n, maxSame)
	}
	if n := strings.Count(wide, "is off"); n != 60 {
		t.Errorf("%d of one fault in the wide text, want all 60", n)
	}
}

func write(t *testing.T, r *report.Report, wide bool) string {
	t.Helper()
	var b bytes.Buffer
	if err := Write(&b, r, report.Options{Wide: wide, Width: 100}); err != nil {
		t.Fatal(err)
	}
	return b.String()
}
