package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/cmd/coldplane/internal/fleet"
	"coldplane/report/jsonfmt"
	"coldplane/report/reporttest"
)

func TestFleetLineNamesFlaws(t *testing.T) {
	for code, want := range map[int]string{exitOK: "a: analyzed; warning: why\n", exitFindings: "a: analyzed, with findings; warning: why\n", exitIncomplete: "a: error: why\n"} {
		var out bytes.Buffer
		e := &env{out: &out, err: &out, getenv: func(string) string { return "" }}
		tally := fleetTally{e: e, show: newProgress(e, &globals{quiet: true}), quiet: true}
		if tally.add(fleet.Result{Status: fleet.Status{Cluster: "a", ExitCode: code}, Flaws: "why"}, 1); out.String() != want {
			t.Errorf("got %q, want %q", out.String(), want)
		}
	}
}

func TestFleetReport(t *testing.T) {
	dest, damaged, out := t.TempDir(), t.TempDir(), t.TempDir()
	audit := reporttest.Audit()
	var saved bytes.Buffer
	if err := jsonfmt.JSON(&saved, audit); err != nil {
		t.Fatal(err)
	}
	for name, data := range map[string][]byte{dest + "/prod.json": saved.Bytes(), damaged + "/prod.json": saved.Bytes(), damaged + "/cut.json": saved.Bytes()[:100]} {
		if err := os.WriteFile(name, data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{dest, "--target", audit.Plan.Target}, exitFindings, "1 blocked"},
		{[]string{dest, "--fail-on", "none", "-o", "json"}, exitOK, `"kind": "FleetReport"`},
		{[]string{damaged, "--report", "html=" + filepath.Join(out, "fleet.html")}, exitIncomplete, "cut  not a coldplane report"},
		{[]string{damaged, "--exit-zero", "-o", "csv"}, exitOK, "\r\ncut,error,"},
		{[]string{dest, "-o", "html"}, exitFindings, "no links"},
		{[]string{dest, "--target", "1.99"}, exitUsage, "was analyzed with --target v1.99.0"},
		{[]string{dest, "-o", "json", "--out", filepath.Join(dest, "prod.json")}, exitUsage, "would be taken for a cluster's report"},
		{[]string{dest, "-o", "sarif"}, exitUsage, "valid formats: csv, html, json, prometheus, text"},
		{[]string{dest, "--top", "-1"}, exitUsage, "invalid --top"},
		{[]string{t.TempDir()}, exitUsage, "no reports found"},
	} {
		code, stdout, stderr := command(t, append([]string{"fleet", "report"}, c.args...)...)
		if code != c.code || !strings.Contains(stdout+stderr, c.want) {
			t.Errorf("%v: exit %d, want %d and %q in:\n%s%s", c.args, code, c.code, c.want, stdout, stderr)
		}
	}
	page, err := os.ReadFile(filepath.Join(out, "fleet.html"))
	if err != nil || !bytes.Contains(page, []byte(`href="./fleet-clusters/prod.html"`)) {
		t.Errorf("the page does not link the cluster: %v", err)
	}
	if _, err := os.Stat(filepath.Join(out, "fleet-clusters", "prod.html")); err != nil {
		t.Error(err)
	}
}
