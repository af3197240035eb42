package e2e

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/cmd/coldplane/internal/cli"
	"coldplane/report"
)

// TestDiff compares two snapshots: objects lost and gained, and the exit code.
func TestDiff(t *testing.T) {
	dir := t.TempDir()
	write := func(name, spec string) string {
		p := filepath.Join(dir, name)
		if err := storetest.Write(p, spec); err != nil {
			t.Fatal(err)
		}
		return p
	}
	const ns = "object\napiVersion: v1\nkind: Namespace\nmetadata: {name: NAME, uid: u-NAME, creationTimestamp: \"2026-01-01T00:00:00Z\"}\nend\n"
	name := func(n string) string { return string(bytes.ReplaceAll([]byte(ns), []byte("NAME"), []byte(n))) }
	a := write("a.db", name("kube-system")+name("shop"))
	b := write("b.db", name("kube-system")+name("new")+"member 1 name=cp1 peer=https://10.0.0.1:2380 client=https://10.0.0.1:2379\nalarm NOSPACE 1\n")
	sum := func(p string) []byte { x, _ := os.ReadFile(p); return x }
	before := [][]byte{sum(a), sum(b)}
	run1 := func(args ...string) (int, string, string) {
		var out, errs bytes.Buffer
		e := cli.Console{In: bytes.NewReader(nil), Out: &out, Err: &errs, Now: time.Now, Getenv: func(string) string { return "" }, Width: 100}
		return cli.Run(t.Context(), e, args), out.String(), errs.String()
	}
	code, out, errs := run1("diff", a, b, "-o", "json", "--as-of", "2026-01-02")
	var d report.Diff
	if err := json.Unmarshal([]byte(out), &d); err != nil {
		t.Fatalf("%v: %s %s", err, out, errs)
	}
	if len(d.Objects) == 0 || d.Objects[0].OnlyA != 1 || d.Objects[0].OnlyB != 1 || d.Objects[0].Unchanged != 1 {
		t.Errorf("objects %+v", d.Objects)
	}
	found := false
	for _, f := range d.New {
		found = found || f.Rule == "CAP101"
	}
	if !found || code != 1 {
		t.Errorf("exit %d, new %+v", code, d.New)
	}
	if code, _, _ := run1("diff", a, a, "--as-of", "2026-01-02"); code != 0 {
		t.Errorf("the same file differs from itself: exit %d", code)
	}
	if code, _, _ := run1("diff", a); code != 2 {
		t.Errorf("one argument: exit %d", code)
	}
	if !bytes.Equal(before[0], sum(a)) || !bytes.Equal(before[1], sum(b)) {
		t.Error("an input was changed")
	}
}

// A finding that became more severe fails diff, as it fails analyze --baseline.
func TestDiffFailsOnRaisedSeverity(t *testing.T) {
	saved := func(s report.Severity) string {
		var r report.Report
		if err := json.Unmarshal(readFile(t, "../../../testdata/golden/report-v1.json"), &r); err != nil {
			t.Fatal(err)
		}
		r.Findings[0].Severity = s
		r.Findings[0].Message = "It is " + string(s) + "."
		b, err := json.Marshal(&r)
		file := filepath.Join(t.TempDir(), "report.json")
		if err != nil || os.WriteFile(file, b, 0o600) != nil {
			t.Fatal("cannot write the report: ", err)
		}
		return file
	}
	for _, c := range []struct {
		a, b   report.Severity
		failOn string
		code   int
	}{
		{report.Medium, report.High, "high", exitFindings},
		{report.High, report.Critical, "high", exitFindings},
		{report.Low, report.Medium, "high", exitOK},
		{report.Critical, report.High, "high", exitOK},
		{report.Medium, report.Critical, "none", exitOK},
	} {
		if code, _, errs := command(t, "diff", saved(c.a), saved(c.b), "--fail-on", c.failOn); code != c.code {
			t.Errorf("%s to %s, --fail-on %s: exit %d, want %d: %s", c.a, c.b, c.failOn, code, c.code, errs)
		}
	}
}

func TestDiffOfNodes(t *testing.T) {
	const corpus = "../../../testdata/corpus/"
	_, out, _ := command(t, "diff", corpus+"untouched-one", corpus+"apiserver-manifest-missing")
	if !strings.HasPrefix(out, "Control plane: up → down.") || strings.Contains(out, "Fixed") || !strings.Contains(out, "cp1: /etc/kubernetes/manifests/kube-apiserver.yaml removed") {
		t.Error(out)
	}
}
