package formats_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"coldplane/report"
	"coldplane/report/formats"
	"coldplane/report/jsonfmt"
	"coldplane/report/reporttest"
)

func reports() map[string]*report.Report {
	return map[string]*report.Report{
		"empty": reporttest.Empty(), "outcomes": reporttest.Outcomes(), "hostile": reporttest.Hostile(), "sample": reporttest.Sample(), "audit": reporttest.Audit(), "zero": {},
	}
}

func options() []report.Options {
	docs := []report.RuleDoc{{ID: "DIR102", Name: "etcd-data-dir", Title: "What rule DIR102 is about", Why: "Because.", Fix: "Do it.", Severities: []report.Severity{report.Critical}}}
	return []report.Options{{}, {Width: 80}, {Wide: true, Width: 200, Rules: docs}, {Lang: "ko", Rules: docs}}
}

// TestSlowEveryFormat renders every report in every format and language. Whatever
// the evidence holds, nothing comes out that acts on a terminal or that a CI
// system takes for a command, the same report gives the same bytes, and the
// machine forms can be read back.
func TestSlowEveryFormat(t *testing.T) {
	for name, render := range formats.All() {
		for rname, r := range reports() {
			for _, o := range options() {
				var b bytes.Buffer
				if err := render(&b, r, o); err != nil {
					t.Errorf("%s of %s: %v", name, rname, err)
					continue
				}
				if b.Len() == 0 && !strings.HasPrefix(name, "csv") {
					t.Errorf("%s of %s: nothing written", name, rname)
				}
				check(t, name+" of "+rname, name, b.String())
				var again bytes.Buffer
				if err := render(&again, r, o); err != nil || !bytes.Equal(b.Bytes(), again.Bytes()) {
					t.Errorf("%s of %s: a second run differs (%v)", name, rname, err)
				}
			}
		}
	}
}

// TestEveryDiffFormat holds the same of comparisons.
func TestEveryDiffFormat(t *testing.T) {
	for name, render := range formats.Diffs() {
		for dname, d := range map[string]*report.Diff{"sample": reporttest.Diff(), "hostile": reporttest.HostileDiff(), "empty": reporttest.EmptyDiff(), "zero": {}} {
			for _, o := range []report.Options{{}, {Wide: true, Width: 200, Lang: "ko"}} {
				var b, again bytes.Buffer
				if err := errors.Join(render(&b, d, o), render(&again, d, o)); err != nil {
					t.Errorf("%s of %s: %v", name, dname, err)
					continue
				}
				if b.Len() == 0 || !bytes.Equal(b.Bytes(), again.Bytes()) {
					t.Errorf("%s of %s: %d bytes, and a second run differs: %v", name, dname, b.Len(), !bytes.Equal(b.Bytes(), again.Bytes()))
				}
				check(t, name+" of the diff "+dname, name, b.String())
			}
		}
		if err := render(&broken{100}, reporttest.Diff(), report.Options{}); !errors.Is(err, errBroken) {
			t.Errorf("%s: a write error gave %v", name, err)
		}
	}
}

// TestDiffSays holds what each format for people shows of a comparison.
func TestDiffSays(t *testing.T) {
	for _, name := range []string{"text", "markdown", "html"} {
		var b bytes.Buffer
		if err := formats.Diffs()[name](&b, reporttest.Diff(), report.Options{Width: 400}); err != nil {
			t.Fatal(err)
		}
		out := b.String()
		for _, want := range []string{"before.tar.zst", "after.tar.zst", "Control plane: up → down. Findings: 3 new, 1 fixed, 1 improved. Objects: 2 deleted.", "cp1 runs cluster 7a1f0c5d2e9b4c11", "the NOSPACE alarm is set",
			"was high", "kubernetesVersion in kubeadm-config: v1.36.3 → v1.34.2", "pods: 2 deleted (shop/a, shop/b), 1 recreated, 1 added, 1 changed"} {
			if !strings.Contains(out, want) {
				t.Errorf("%s lacks %q:\n%.3000s", name, want, out)
			}
		}
		b.Reset()
		if err := formats.Diffs()[name](&b, reporttest.EmptyDiff(), report.Options{}); err != nil || !strings.Contains(b.String(), "Nothing differs.") {
			t.Errorf("%s of nothing: %v %s", name, err, b.String())
		}
	}
}

func check(t *testing.T, what, format, out string) {
	t.Helper()
	if err := reporttest.Harm(format, out); err != nil {
		t.Errorf("%s: %v", what, err)
	}
}

// TestReadBack holds that JSON and YAML lose nothing.
func TestReadBack(t *testing.T) {
	for name, r := range reports() {
		if name == "zero" {
			continue
		}
		var j, y bytes.Buffer
		if err := jsonfmt.JSON(&j, r); err != nil {
			t.Fatal(err)
		}
		if err := jsonfmt.YAML(&y, r); err != nil {
			t.Fatal(err)
		}
		back, err := jsonfmt.Read(bytes.NewReader(j.Bytes()))
		if err != nil {
			t.Fatal(err)
		}
		var again bytes.Buffer
		if err := jsonfmt.JSON(&again, back); err != nil {
			t.Fatal(err)
		}
		var a, b, c any
		for doc, v := range map[*bytes.Buffer]*any{&j: &a, &again: &b} {
			if err := json.Unmarshal(doc.Bytes(), v); err != nil {
				t.Fatal(err)
			}
		}
		if d := cmp.Diff(a, b); d != "" {
			t.Errorf("%s: JSON read back differs:\n%.2000s", name, d)
		}
		yj, err := yaml.YAMLToJSON(y.Bytes())
		if err != nil {
			t.Fatalf("%s: %v\n", name, err)
		}
		if err := json.Unmarshal(yj, &c); err != nil {
			t.Fatal(err)
		}
		if !reflect.DeepEqual(a, c) {
			t.Errorf("%s: YAML read back differs:\n%.2000s", name, cmp.Diff(a, c))
		}
	}
}

// TestRenderedElsewhere holds that a report read from JSON renders to the same
// bytes as the report itself.
func TestRenderedElsewhere(t *testing.T) {
	r := reporttest.Sample()
	var j bytes.Buffer
	if err := jsonfmt.JSON(&j, r); err != nil {
		t.Fatal(err)
	}
	back, err := jsonfmt.Read(&j)
	if err != nil {
		t.Fatal(err)
	}
	for name, render := range formats.All() {
		var a, b bytes.Buffer
		if err := errors.Join(render(&a, r, report.Options{}), render(&b, back, report.Options{})); err != nil {
			t.Fatal(err)
		}
		if name == "json" || name == "yaml" { // facts' fields are sorted when read back
			continue
		}
		if d := cmp.Diff(a.String(), b.String()); d != "" {
			t.Errorf("%s differs:\n%.1000s", name, d)
		}
	}
}

// broken fails after n bytes.
type broken struct{ n int }

var errBroken = errors.New("disk full")

func (b *broken) Write(p []byte) (int, error) {
	if b.n -= len(p); b.n < 0 {
		return 0, errBroken
	}
	return len(p), nil
}

// TestWriteErrors holds that no format swallows a write error.
func TestWriteErrors(t *testing.T) {
	r := reporttest.Sample()
	for name, render := range formats.All() {
		for _, n := range []int{0, 100} {
			if err := render(&broken{n}, r, report.Options{}); !errors.Is(err, errBroken) {
				t.Errorf("%s: write error after %d bytes gave %v", name, n, err)
			}
		}
	}
}

// FuzzRender: whatever a saved report holds, reading it ends in an error, or every
// format can be made of it and acts on nobody.
func FuzzRender(f *testing.F) {
	for _, r := range []*report.Report{reporttest.Empty(), reporttest.Outcomes(), reporttest.Audit()} {
		var b bytes.Buffer
		if err := jsonfmt.JSON(&b, r); err != nil {
			f.Fatal(err)
		}
		f.Add(b.Bytes())
	}
	f.Add([]byte(`{"apiVersion":"coldplane/v1","kind":"Report","verdict":{"headline":"x"},"findings":[{}],"results":[{"gaps":null}],"facts":{"matrix":7}}`))
	f.Add([]byte(`{"apiVersion":"coldplane/v1","kind":"Report","findings":[{"rule":"DI\ufffdR102"}],"results":[{"rule":"DI\ufffdR102","outcome":"fail"}]}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		r, err := jsonfmt.Read(bytes.NewReader(b))
		if err != nil {
			return
		}
		for name, render := range formats.All() {
			var out bytes.Buffer
			if err := render(&out, r, report.Options{}); err == nil {
				check(t, name, name, out.String())
			}
		}
	})
}
