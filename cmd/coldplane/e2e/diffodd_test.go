package e2e

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/report"
)

// diffed runs diff -o json.
func diffed(t *testing.T, a, b string, more ...string) (code int, d report.Diff, errs string) {
	t.Helper()
	code, out, errs := command(t, append([]string{"diff", a, b, "-o", "json", "--fail-on", "none"}, more...)...)
	if code == exitOK {
		if err := json.Unmarshal([]byte(out), &d); err != nil {
			t.Fatalf("%v: %.200s", err, out)
		}
	}
	return code, d, errs
}

// TestDiffOddInputs: one input twice, another cluster, a saved report on one
// side or both, a side that is not there or is nothing.
func TestDiffOddInputs(t *testing.T) {
	dir := t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	store := func(name, uid string) string {
		if err := storetest.Write(at(name), "object\napiVersion: v1\nkind: Namespace\nmetadata: {name: kube-system, uid: "+uid+"}\nend\n"); err != nil {
			t.Fatal(err)
		}
		return at(name)
	}
	a, b := store("a.db", "u-1"), store("b.db", "u-2")
	unchanged(t, dir)

	_, d, _ := diffed(t, a, a)
	if !d.Empty() || len(d.Notes) != 1 || d.Notes[0] != "A and B are the same input" || d.Objects == nil {
		t.Errorf("one input twice: %+v", d)
	}
	_, d, _ = diffed(t, a, b)
	if len(d.Notes) != 1 || !strings.Contains(d.Notes[0], "different clusters: the namespace kube-system has the UIDs u-1 and u-2") || d.Objects == nil {
		t.Errorf("two clusters: %+v", d)
	}
	_, d, _ = diffed(t, incident, incident)
	if !d.Empty() || len(d.Notes) != 1 {
		t.Errorf("the sample differs from itself: %d new, %d changed, facts %v", len(d.New), len(d.Changed), d.Facts)
	}

	saved := filepath.Join(t.TempDir(), "report.json")
	if code, _, errs := command(t, "analyze", incident, "--as-of", "2026-05-12T09:30:00Z", "--fail-on", "none", "-o", "json", "--out", saved); code != exitOK {
		t.Fatalf("exit %d: %s", code, errs)
	}
	_, d, _ = diffed(t, saved, incident, "--as-of", "2026-05-12T09:30:00Z")
	if !d.Empty() || d.Objects != nil || !strings.Contains(d.NoObjects, "is a report") || len(d.Notes) != 0 {
		t.Errorf("a report and what it was made from: %d new, %d gone, %d changed, %d unanswered, facts %v, notes %v, %s", len(d.New), len(d.Gone), len(d.Changed), len(d.Unanswered), d.Facts, d.Notes, d.NoObjects)
	}
	if _, d, _ = diffed(t, saved, saved); !d.Empty() || len(d.Notes) != 1 {
		t.Errorf("a report twice: %+v", d)
	}
	if _, d, _ = diffed(t, saved, a); d.Empty() || len(d.Unanswered) == 0 {
		t.Errorf("a report and a database alone: %d unanswered, %d gone", len(d.Unanswered), len(d.Gone))
	}

	notes := at("notes.json")
	if err := os.WriteFile(notes, []byte(`{"apiVersion":"v1","kind":"Pod"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.Remove(notes) })
	for _, c := range [][3]string{
		{a, at("none.db"), "none.db: no such file"}, {at("none.tar.zst"), a, "none.tar.zst: no such file"}, {a, at("none.json"), "does not exist"},
		{a, notes, "is not a coldplane report"}, {a, t.TempDir(), ""}, {a, "", ""},
	} {
		if code, _, errs := diffed(t, c[0], c[1]); code != exitUsage || !strings.Contains(errs, c[2]) || strings.Count(errs, "\n") > 2 {
			t.Errorf("%q and %q: exit %d: %s", c[0], c[1], code, errs)
		}
	}
	if code, _, errs := command(t, "diff", a, b, "-o", "html", "--out", b); code != exitUsage || !strings.Contains(errs, "would be overwritten") {
		t.Errorf("an input as output: exit %d: %s", code, errs)
	}
	if code, _, errs := command(t, "diff", a, b, "-o", "sarif"); code != exitUsage || !strings.Contains(errs, "html, json, markdown, text, wide, yaml") {
		t.Errorf("an unknown format: exit %d: %s", code, errs)
	}
}

// TestDiffFlags: a changed command line is told by node, component and flag, and
// the page is written to a file.
func TestDiffFlags(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(incident)); err != nil {
		t.Fatal(err)
	}
	p := filepath.Join(dir, "nodes", "cp2", "etc/kubernetes/manifests/etcd.yaml")
	text, err := os.ReadFile(p)
	if err != nil {
		t.Fatal(err)
	}
	edited := bytes.Replace(text, []byte("    - --snapshot-count="), []byte("    - --quota-backend-bytes=8589934592\n    - --snapshot-count="), 1)
	if bytes.Equal(edited, text) {
		t.Fatal("nothing was edited")
	}
	if err := os.WriteFile(p, edited, 0o600); err != nil {
		t.Fatal(err)
	}
	_, d, _ := diffed(t, incident, dir, "--as-of", "2026-05-12T09:30:00Z")
	found := false
	for _, f := range d.Facts {
		found = found || f.Path == "flags/cp2/etcd/--quota-backend-bytes" && f.A == "" && f.B == "8589934592"
	}
	if !found {
		t.Errorf("facts %v", d.Facts)
	}
	page := filepath.Join(t.TempDir(), "changes.html")
	if code, out, errs := command(t, "diff", incident, dir, "--as-of", "2026-05-12T09:30:00Z", "-o", "html", "--out", page, "--fail-on", "none"); code != exitOK || out != "" {
		t.Fatalf("exit %d: %s %s", code, out, errs)
	}
	b, err := os.ReadFile(page)
	if err != nil || !bytes.Contains(b, []byte("cp2: flag added: etcd --quota-backend-bytes=8589934592")) {
		t.Errorf("%v: %d bytes", err, len(b))
	}
}
