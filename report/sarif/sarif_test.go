package sarif_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"net/url"
	"strings"
	"testing"

	gosarif "github.com/owenrumney/go-sarif/v3/pkg/report/v210/sarif"

	"coldplane/report"
	"coldplane/report/reporttest"
	"coldplane/report/sarif"
)

func write(t *testing.T, r *report.Report) []byte {
	t.Helper()
	var b bytes.Buffer
	docs := []report.RuleDoc{{ID: "DIR102", Name: "n", Title: "Title", Why: "Why.", Fix: "Fix.", Links: []string{"https://kubernetes.io/"}, Severities: []report.Severity{report.High}}}
	if err := sarif.Write(&b, r, report.Options{Rules: docs}); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// TestSchema validates what is written against the 2.1.0 schema that the
// library carries. Names it does not know are caught by the strict decoder.
func TestSchema(t *testing.T) {
	for name, r := range map[string]*report.Report{
		"empty": reporttest.Empty(), "zero": {}, "outcomes": reporttest.Outcomes(), "sample": reporttest.Sample(), "hostile": reporttest.Hostile(),
	} {
		out := write(t, r)
		dec := json.NewDecoder(bytes.NewReader(out))
		dec.DisallowUnknownFields()
		if err := dec.Decode(&gosarif.Report{}); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		doc, err := gosarif.FromBytes(out)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		// The library's own defaults for what we leave out do not pass.
		run := doc.Runs[0]
		run.Language, run.Tool.Driver.Language, run.NewlineSequences = "en-US", "en-US", []string{"\n"}
		if err := doc.Validate(); err != nil {
			t.Errorf("%s: %.2000s", name, err)
		}
	}
}

// TestStable holds what a code-scanning page needs to tell new from known, and
// that unanswered questions are notifications, never results.
func TestStable(t *testing.T) {
	r := reporttest.Outcomes()
	doc, err := gosarif.FromBytes(write(t, r))
	if err != nil {
		t.Fatal(err)
	}
	run := doc.Runs[0]
	if got, want := len(run.Results), len(r.Findings); got != want {
		t.Errorf("%d results, want %d", got, want)
	}
	for i, f := range r.Findings {
		x := run.Results[i]
		if *x.RuleID != f.Rule || x.PartialFingerprints["coldplane/v1"] != f.ID || *run.Tool.Driver.Rules[x.RuleIndex].ID != f.Rule {
			t.Errorf("result %d: %s %v, want %s %s", i, *x.RuleID, x.PartialFingerprints, f.Rule, f.ID)
		}
	}
	var notes []string
	for _, n := range run.Invocations[0].ToolExecutionNotifications {
		notes = append(notes, *n.Descriptor.ID+" "+*n.Message.Text)
	}
	all := strings.Join(notes, "\n")
	for _, want := range []string{"unanswered QRM112 was skipped for cp1 (etcd.wal: not collected", "defect CAP114"} {
		if !strings.Contains(all, want) {
			t.Errorf("no notification %q in:\n%s", want, all)
		}
	}
}

type properties struct {
	Score  string `json:"security-severity"`
	Waived []result
}

type result struct {
	RuleID, Level               string
	RuleIndex                   int
	PartialFingerprints         map[string]string
	Suppressions                []struct{ Justification string }
	Properties                  properties
	Locations, RelatedLocations []struct {
		PhysicalLocation struct{ Region struct{ StartLine int } }
	}
}

type run struct {
	Results    []result
	Properties properties
	Tool       struct {
		Driver struct {
			Rules []struct{ Properties properties }
		}
	}
}

func read(t *testing.T, r *report.Report) run {
	t.Helper()
	var log struct{ Runs []run }
	if err := json.Unmarshal(write(t, r), &log); err != nil {
		t.Fatal(err)
	}
	return log.Runs[0]
}

// GitHub shows the rule's security-severity if there is one, and else the result's level.
func TestSeverityOnGitHub(t *testing.T) {
	for want, severities := range map[string][]report.Severity{
		"3.0":           {report.Low}, // the rule is documented as high
		"9.5 9.5":       {report.Critical, report.Critical},
		"error warning": {report.Critical, report.Medium},
		"none":          {report.Info},
	} {
		r := reporttest.Empty()
		for _, s := range severities {
			r.Findings = append(r.Findings, report.Finding{Rule: "DIR102", Severity: s})
		}
		run := read(t, r)
		var shown []string
		for _, x := range run.Results {
			shown = append(shown, cmp.Or(run.Tool.Driver.Rules[x.RuleIndex].Properties.Score, x.Level))
			if x.RuleID != "DIR102" || x.Properties.Score == "" {
				t.Errorf("%v: %+v", severities, x)
			}
		}
		if got := strings.Join(shown, " "); got != want {
			t.Errorf("%v are shown as %q, want %q", severities, got, want)
		}
	}
}

func TestEveryResultHasALineAndAHash(t *testing.T) {
	r := reporttest.Sample()
	r.Findings[1].Evidence = nil
	for i, x := range read(t, r).Results {
		if got := x.PartialFingerprints["primaryLocationLineHash"]; got != r.Findings[i].ID+":1" || len(x.Locations) != 1 {
			t.Errorf("%s: hash %q, %d locations", x.RuleID, got, len(x.Locations))
		}
		for _, l := range append(x.Locations, x.RelatedLocations...) {
			if l.PhysicalLocation.Region.StartLine < 1 {
				t.Errorf("%s has a location without a line", x.RuleID)
			}
		}
	}
}

func TestWaivedIsNoResult(t *testing.T) {
	r := reporttest.Outcomes()
	run := read(t, r)
	for _, x := range run.Results {
		if x.PartialFingerprints["coldplane/v1"] == r.Suppressed[0].ID {
			t.Errorf("%s is waived and would be an open alert", x.RuleID)
		}
	}
	if w := run.Properties.Waived; len(w) != len(r.Suppressed) || w[0].RuleID != r.Suppressed[0].Rule || w[0].Suppressions[0].Justification == "" {
		t.Errorf("waived: %+v", w)
	}
}

// TestPlaces holds that a path cannot leave the base of the run and that an
// etcd key is a logical location.
func TestPlaces(t *testing.T) {
	doc, err := gosarif.FromBytes(write(t, reporttest.Hostile()))
	if err != nil {
		t.Fatal(err)
	}
	keys := 0
	for _, x := range doc.Runs[0].Results {
		for _, l := range append(x.Locations, x.RelatedLocations...) {
			raw := *l.PhysicalLocation.ArtifactLocation.URI
			u, err := url.Parse(raw)
			if err != nil || u.IsAbs() || u.Host != "" || strings.HasPrefix(raw, "/") || strings.Contains("/"+u.Path+"/", "/../") {
				t.Errorf("uri %q leaves the run's base (%v)", raw, err)
			}
			for _, ll := range l.LogicalLocations {
				if ll.Kind != nil && *ll.Kind == "object" {
					keys++
				}
			}
		}
	}
	if keys == 0 {
		t.Error("no etcd key became a logical location")
	}
}
