package fleet

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/internal/tools/testenv"
	"coldplane/report"
)

func TestFlaws(t *testing.T) {
	good := report.Input{Path: "a/cp1.tar.zst", Format: "coldplane", State: "intact"}
	beside := func(name, reason string) report.Input {
		return report.Input{Path: "a", Format: "files", State: "read", NotRead: []report.NotRead{{Path: name, Reason: reason, Why: "why"}}}
	}
	gap := func(reason string) []report.Result {
		return []report.Result{{Outcome: report.Unknown, Gaps: []report.Gap{{Evidence: "etcd-db", Node: "n", Reason: reason, Detail: "why"}}}}
	}
	broken := report.Result{Rule: "BAD001", Outcome: report.Errored, Detail: "a.yaml:8: no such key"}
	for _, c := range []struct {
		in      report.Input
		results []report.Result
		want    string
	}{
		{good, gap("truncated"), ""},
		{beside("big.log", "too-large"), nil, ""},
		{beside("notes.txt", "unsupported"), nil, ""},
		{beside("cp2.tar.zst", "unsupported"), nil, "a/cp2.tar.zst is unusable: why"},
		{beside("cp2", "unreadable"), nil, "a/cp2 is unusable: why"},
		{report.Input{Path: "b", State: "damaged", Detail: "EOF"}, nil, "b is damaged: EOF"},
		{report.Input{Path: "b", State: "unusable"}, nil, "b is unusable"},
		{report.Input{Path: "b", Format: "snapshot", Node: "n", State: "read"}, gap("damaged"), "b is damaged: why"},
		{good, []report.Result{broken, broken, {Rule: "BAD002", Outcome: report.Errored}}, "rule BAD001 could not run: a.yaml:8: no such key (and 1 more)"},
		{report.Input{Path: "b", State: "incomplete"}, []report.Result{broken}, "b is incomplete; rule BAD001 could not run: a.yaml:8: no such key"},
	} {
		if got := Flaws(&report.Report{Inputs: []report.Input{good, c.in}, Results: c.results}); got != c.want {
			t.Errorf("%+v: got %q, want %q", c.in, got, c.want)
		}
	}
}

func TestRunTellsOfBadInputs(t *testing.T) {
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{"cut": "", "junk": "", "unchecked": ""})
	if err := os.Symlink("gone", filepath.Join(dir, "link")); err != nil {
		testenv.Missing(t, "this system cannot make symbolic links: %v", err)
	}
	r := Run{Source: dirStore(dir), Dest: dirStore(t.TempDir()), Jobs: 1, TempDir: t.TempDir()}
	r.Analyze = func(_ context.Context, _, input, _ string) (Analysis, error) {
		rep := report.Report{APIVersion: report.APIVersion, Kind: report.Kind,
			Inputs: []report.Input{{Path: input, State: "read"}}, Results: []report.Result{{Outcome: report.NotApplicable}}}
		switch input {
		case "cut":
			rep.Inputs[0].State, rep.Results[0].Outcome = "damaged", report.Pass
		case "unchecked":
			rep.Facts = map[string]any{report.FactStore: []report.Store{{}}}
		}
		b, err := json.Marshal(rep)
		return Analysis{Report: b}, err
	}
	for _, again := range []bool{false, true} {
		got := map[string]Result{}
		r.Done = func(res Result, _ int) { got[res.Cluster] = res }
		if err := r.Do(t.Context()); err != nil {
			t.Fatal(err)
		}
		if res := got["cut"]; res.Flaws != "cut is damaged" || res.Error != "" || res.Skipped != again {
			t.Errorf("%+v", res)
		}
		if res := got["junk"]; !strings.HasPrefix(res.Error, "nothing recognized") || res.Skipped != again {
			t.Errorf("%+v", res)
		}
		if res := got["link"]; !strings.Contains(res.Error, "symbolic link") || res.NotFetched || res.ExitCode != exitBadInput {
			t.Errorf("%+v", res)
		}
		wantRecords(t, r.Dest, map[string]string{"cut": "", "junk": "error", "link": "error", "unchecked": ""})
	}
}
