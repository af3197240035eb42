package fleet

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"coldplane/report"
	"coldplane/report/jsonfmt"
)

// reportOf is a report whose summary is the given text.
func reportOf(summary string) []byte {
	var b bytes.Buffer
	_ = jsonfmt.JSON(&b, &report.Report{APIVersion: report.APIVersion, Kind: report.Kind, Verdict: report.Verdict{Summary: summary}}) // into memory
	return b.Bytes()
}

// writeFiles writes files by their slash-separated paths.
func writeFiles(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		p := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(p), 0o700), os.WriteFile(p, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
}

// summaries maps each cluster in dest to its report's summary, or to "error".
func summaries(t *testing.T, dest Store) map[string]string {
	t.Helper()
	got := map[string]string{}
	for r, err := range Records(t.Context(), dest) {
		if err != nil || (r.Report == nil) != (r.Error != "") {
			t.Fatalf("record %+v, error %v", r, err)
		}
		got[r.Cluster] = "error"
		if r.Report != nil {
			got[r.Cluster] = r.Report.Verdict.Summary
		}
	}
	return got
}

func TestRecords(t *testing.T) {
	dest := dirStore(t.TempDir())
	for _, s := range []Status{{Cluster: "a"}, {Cluster: "b"}, {Cluster: "b", Error: "cut"}, {Cluster: "c", Error: "cut"}, {Cluster: "c"}} {
		if err := Write(t.Context(), dest, s, reportOf("of "+s.Cluster)); err != nil {
			t.Fatal(err)
		}
	}
	writeFiles(t, string(dest), map[string]string{
		"plain.json": string(reportOf("plain")), "other.json": "{}", "cut.json": "{", ".hidden.json": "{}", "index.html": "", "dir.json/x": "",
	})
	want := map[string]string{"a": "of a", "b": "error", "c": "of c", "plain": "plain", "other": "error", "cut": "error"}
	if d := cmp.Diff(want, summaries(t, dest)); d != "" {
		t.Error(d)
	}
	for name, isReport := range map[string]bool{"a": true, "b": false} {
		b, _ := readRecord(t.Context(), dest, name)
		if _, err := jsonfmt.Read(bytes.NewReader(b)); (err == nil) != isReport {
			t.Errorf("reading %s as a report: %v", name, err)
		}
	}
}
