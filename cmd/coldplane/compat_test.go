package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"coldplane/report"
	"coldplane/report/formats"
)

// compatFile is the path of something that users stored with commit 000f777.
func compatFile(t *testing.T, name string) string {
	t.Helper()
	const dir = "../../../shared/compat"
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		t.Skip("no stored files at ../shared/compat")
	}
	return filepath.Join(dir, name)
}

// Every command and flag of 000f777 is still accepted, if only as an alias or hidden.
func TestCompatFlags(t *testing.T) {
	list := strings.TrimSpace(string(readFile(t, compatFile(t, "flags.txt"))))
	for _, line := range strings.Split(list, "\n") {
		name, flags, ok := strings.Cut(line, ":")
		if !ok {
			t.Fatalf("flags.txt: %q is not COMMAND: FLAGS", line)
		}
		root := newRoot(&env{out: io.Discard, err: io.Discard, getenv: func(string) string { return "" }})
		c, rest, err := root.Find(strings.Fields(name))
		if err != nil || len(rest) > 0 {
			t.Errorf("coldplane %s is no longer a command", name)
			continue
		}
		c.InitDefaultHelpFlag()
		for _, flag := range strings.Fields(flags) {
			if c.Flag(strings.TrimPrefix(flag, "--")) == nil {
				t.Errorf("%s no longer accepts %s", c.CommandPath(), flag)
			}
		}
	}
}

// What users stored with 000f777 opens whole.
func TestCompatStored(t *testing.T) {
	saved, full := compatFile(t, "report.json"), compatFile(t, "bundle.tar.zst")
	then := parseReport(t, readFile(t, saved))
	analyzed := func(t *testing.T, args ...string) *report.Report {
		t.Helper()
		code, out, errs := command(t, append([]string{"analyze", "--fail-on", "none", "-o", "json"}, args...)...)
		if code != exitOK {
			t.Fatalf("analyze %q: exit %d: %s", args, code, errs)
		}
		r := parseReport(t, []byte(out))
		if len(r.Inputs) != 1 || len(r.Inputs[0].Refused) > 0 || len(r.Results) == 0 {
			t.Fatalf("analyze %q: %d results of the inputs %+v", args, len(r.Results), r.Inputs)
		}
		for _, x := range r.Results {
			if x.Outcome == report.Errored || x.Flawed() {
				t.Errorf("analyze %q: something could not be read: %+v", args, x)
			}
		}
		return r
	}

	for _, name := range []string{"bundle.tar.zst", "summary.tar.gz"} {
		t.Run(name, func(t *testing.T) {
			p := compatFile(t, name)
			if code, out, errs := command(t, "verify", p); code != exitOK || !strings.Contains(out, ": intact") {
				t.Errorf("verify: exit %d: %s%s", code, out, errs)
			}
			r := analyzed(t, p)
			if in := r.Inputs[0]; in.State != "intact" || in.Node != then.Inputs[0].Node {
				t.Errorf("read as %+v", in)
			}
			if r.Find(*then.Verdict.Headline) == nil {
				t.Errorf("%s is not found any more", then.HeadlineFinding().Rule)
			}
		})
	}

	t.Run("scrubbed.db.zst", func(t *testing.T) {
		// It is the database of the bundle, with the same keys and revisions.
		want, _ := report.Fact[[]report.Store](then, report.FactStore)
		got, _ := report.Fact[[]report.Store](analyzed(t, compatFile(t, "scrubbed.db.zst")), report.FactStore)
		if len(got) != 1 || len(want) != 1 {
			t.Fatalf("%d stores, the stored report has %d", len(got), len(want))
		}
		if g, w := got[0], want[0]; g.Damage != "" || g.Keys != w.Keys || g.Revisions != w.Revisions || g.Revision != w.Revision {
			t.Errorf("%d keys and %d records up to revision %d, damage %q; want %d, %d, %d and none",
				g.Keys, g.Revisions, g.Revision, g.Damage, w.Keys, w.Revisions, w.Revision)
		}
	})

	t.Run("coldplane.yaml", func(t *testing.T) {
		asked := func(x report.Result) bool { return x.Rule == "PKI207" }
		r := analyzed(t, full, "--config", compatFile(t, "coldplane.yaml"))
		if !slices.ContainsFunc(then.Results, asked) || slices.ContainsFunc(r.Results, asked) {
			t.Error("the file no longer leaves out PKI207")
		}
	})

	t.Run("report.json", func(t *testing.T) {
		for _, f := range formats.Names() {
			code, out, errs := command(t, "render", saved, "-o", f)
			if code != exitOK || !strings.Contains(out, then.HeadlineFinding().Rule) && !strings.HasPrefix(f, "csv") {
				t.Errorf("as %s: exit %d: %s", f, code, errs)
			}
			if f != "json" {
				continue
			}
			var want, got any
			if err := errors.Join(json.Unmarshal(readFile(t, saved), &want), json.Unmarshal([]byte(out), &got)); err != nil {
				t.Fatal(err)
			}
			for _, l := range lostIn("report", want, got) {
				t.Errorf("%s is lost in reading", l)
			}
		}
	})

	t.Run("baseline", func(t *testing.T) {
		r := analyzed(t, full, "--baseline", saved)
		b := r.Baseline
		if b == nil {
			t.Fatal("the report has no baseline")
		}
		for _, f := range then.Findings {
			if r.Find(f.ID) == nil || slices.Contains(b.New, f.ID) {
				t.Errorf("%s %s %s, finding %s, is not recognised", f.Rule, f.Node, f.Subject, f.ID)
			}
		}
		if b.Unchanged != len(then.Findings) || len(b.Fixed)+len(b.Unanswered) > 0 {
			t.Errorf("of %d findings, %d are unchanged, %d fixed and %d unanswered", len(then.Findings), b.Unchanged, len(b.Fixed), len(b.Unanswered))
		}
		// The facts are still written, as the types whose fields TestCompatJSONFields holds.
		for key := range then.Facts {
			raw, ok := report.Fact[json.RawMessage](r, key)
			if !ok || compatFacts[key] == nil {
				t.Errorf("facts.%s is not written any more", key)
				continue
			}
			dec := json.NewDecoder(bytes.NewReader(raw))
			dec.DisallowUnknownFields()
			if err := dec.Decode(reflect.New(compatFacts[key]).Interface()); err != nil {
				t.Errorf("facts.%s is no %s: %v", key, compatFacts[key], err)
			}
		}
	})
}
