package e2e

import (
	"bytes"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"coldplane/report"
	"coldplane/report/formats"
	"coldplane/report/jsonfmt"
)

const goldenDir = "../../../testdata/golden"

// Bundles of every format version stay readable, and what was found in them is
// found again, under the same ids.
func TestGoldenBundles(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(goldenDir, "bundle-*"))
	if err != nil || len(files) == 0 {
		t.Fatal("no bundles", err)
	}
	for _, p := range files {
		name := strings.TrimSuffix(filepath.Base(p), ".tar.zst")
		t.Run(name, func(t *testing.T) {
			if code, out, errs := command(t, "verify", p); code != exitOK || !strings.Contains(out, "intact") {
				t.Errorf("verify: exit %d: %s%s", code, out, errs)
			}
			code, out, errs := command(t, "analyze", p, "--as-of", "2026-05-12T09:30:00Z", "--fail-on", "none", "-o", "json")
			if code != exitOK {
				t.Fatalf("analyze: exit %d: %s", code, errs)
			}
			now := parseReport(t, []byte(out))
			then := goldenReport(t, "report-v"+strings.TrimPrefix(name, "bundle-")+".json")
			for _, f := range then.Findings {
				if f.Severity.Rank() >= report.Medium.Rank() && now.Find(f.ID) == nil {
					t.Errorf("%s %s %s, finding %s, is not found any more", f.Rule, f.Node, f.Subject, f.ID)
				}
			}
			if got := now.HeadlineFinding(); got == nil || got.ID != *then.Verdict.Headline {
				t.Errorf("the headline is %v, was %s", got, then.HeadlineFinding().Rule)
			}
		})
	}
}

// Reports of every API version stay readable: no field of theirs is lost, and
// every format can be made of them.
func TestGoldenReports(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(goldenDir, "report-v*.json"))
	if err != nil || len(files) == 0 {
		t.Fatal("no reports", err)
	}
	for _, p := range files {
		r := goldenReport(t, filepath.Base(p))
		var again bytes.Buffer
		if err := jsonfmt.JSON(&again, r); err != nil {
			t.Fatal(err)
		}
		var want, got any
		for to, from := range map[*any][]byte{&want: readFile(t, p), &got: again.Bytes()} {
			if err := json.Unmarshal(from, to); err != nil {
				t.Fatal(err)
			}
		}
		for _, l := range lostIn("report", want, got) {
			t.Errorf("%s: %s is lost in reading", p, l)
		}
		for _, f := range formats.Names() {
			code, out, errs := command(t, "render", p, "-o", f)
			if code != exitOK || !strings.Contains(out, r.HeadlineFinding().Rule) && !strings.HasPrefix(f, "csv") {
				t.Errorf("%s as %s: exit %d: %s", p, f, code, errs)
			}
		}
	}
}

// lostIn lists the places of want that got has not, or otherwise.
func lostIn(at string, want, got any) (lost []string) {
	switch w := want.(type) {
	case map[string]any:
		g, ok := got.(map[string]any)
		if !ok {
			return []string{at}
		}
		for k, v := range w {
			lost = append(lost, lostIn(at+"."+k, v, g[k])...)
		}
	case []any:
		g, ok := got.([]any)
		if !ok || len(g) != len(w) {
			return []string{at}
		}
		for i, v := range w {
			lost = append(lost, lostIn(fmt.Sprintf("%s[%d]", at, i), v, g[i])...)
		}
	default:
		if want != got {
			return []string{at}
		}
	}
	slices.Sort(lost)
	return lost
}

func goldenReport(t *testing.T, name string) *report.Report {
	t.Helper()
	return parseReport(t, readFile(t, filepath.Join(goldenDir, name)))
}

func parseReport(t *testing.T, b []byte) *report.Report {
	t.Helper()
	r, err := jsonfmt.Read(bytes.NewReader(b))
	if err != nil {
		t.Fatal(err)
	}
	return r
}
