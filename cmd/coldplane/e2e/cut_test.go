package e2e

import (
	"archive/tar"
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/report"
)

// An archive that was cut on its way says nothing against the node: wherever it
// ends, no question is answered worse than with the whole of it.
func TestCutArchiveAccusesNobody(t *testing.T) {
	var whole bytes.Buffer
	w := tar.NewWriter(&whole)
	if err := w.AddFS(os.DirFS(filepath.Join(sampleDir, "nodes/cp2"))); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	const cuts = 12
	var at []int
	for i := range cuts {
		at = append(at, whole.Len()*(2*i+1)/(2*cuts))
	}
	accusesNobody(t, whole.Bytes(), at, "cp2.tar is damaged or truncated")
}

// accusesNobody cuts an archive at several places and compares what is found.
func accusesNobody(t *testing.T, whole []byte, cuts []int, banner string) {
	t.Helper()
	p := filepath.Join(t.TempDir(), "cp2.tar")
	findings := func(b []byte) (map[string]report.Severity, *report.Report) {
		if err := os.WriteFile(p, b, 0o600); err != nil {
			t.Fatal(err)
		}
		code, out, errs := command(t, "analyze", p, "--as-of", "2026-05-12T09:30:00Z", "--fail-on", "none", "-o", "json")
		var r report.Report
		if err := json.Unmarshal([]byte(out), &r); code != exitOK || err != nil {
			t.Fatalf("exit %d: %v %s", code, err, errs)
		}
		m := map[string]report.Severity{}
		for _, f := range r.Findings {
			m[f.Rule+" "+f.Subject] = f.Severity
		}
		return m, &r
	}
	all, _ := findings(whole)
	for _, n := range cuts {
		got, r := findings(whole[:n])
		for f, sev := range got {
			if sev != report.Info && !all[f].AtLeast(sev) {
				t.Errorf("cut after %d of %d bytes: %s is %s, with the whole archive %q", n, len(whole), f, sev, all[f])
			}
		}
		if b, _ := report.Fact[report.Banner](r, report.FactBanner); !strings.Contains(b.Text, banner) {
			t.Errorf("cut after %d bytes: the first lines do not say so: %q", n, b.Text)
		}
	}
}
