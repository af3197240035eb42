package e2e

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/cmd/coldplane/internal/cli"
	"coldplane/report"
	"coldplane/report/formats"
)

// releasedDir has a directory for each of the releases, written by scripts/record-release.
const releasedDir = "../../../testdata/released"

var releases = []string{"000f777", "c12b6eab", "682703d5"}

// storedDir has what each release wrote about a cluster that ran.
const storedDir = "../../../testdata/stored"

// forStored runs a test on each directory of files that a release wrote. file returns the path
// of a name in it, or "" if that release has none.
func forStored(t *testing.T, test func(t *testing.T, file func(name string) string)) {
	dirs, err := filepath.Glob(filepath.Join(storedDir, "*", "flags.txt"))
	if err != nil || len(dirs) < 5 {
		t.Fatalf("the stored releases are %q (%v)", dirs, err)
	}
	for i := range dirs {
		dirs[i] = filepath.Dir(dirs[i])
	}
	for _, release := range releases {
		dirs = append(dirs, filepath.Join(releasedDir, release))
	}
	for _, dir := range dirs {
		t.Run(filepath.Base(filepath.Dir(dir))+"/"+filepath.Base(dir), func(t *testing.T) {
			t.Parallel()
			test(t, func(name string) string {
				path := filepath.Join(dir, name)
				// That release's report is about the first release's bundle. TestCompatLiveBundle reads its own.
				if path == filepath.Join(storedDir, "682703d5", "bundle.tar.zst") {
					return filepath.Join(storedDir, "000f777", name)
				}
				if _, err := os.Stat(path); err != nil {
					return ""
				}
				return path
			})
		})
	}
}

// A live collection of a healthy node is read whole.
func TestCompatLiveBundle(t *testing.T) {
	dir := filepath.Join(storedDir, "682703d5")
	stored := filepath.Join(dir, "bundle.tar.zst")
	code, out, errs := command(t, "analyze", stored, "-o", "json")
	r := parseReport(t, []byte(out))
	if in := r.Inputs[0]; code != exitOK || in.State != "intact" || len(in.Refused)+len(in.NotRead) > 0 || !r.SeenWorking() {
		t.Errorf("exit %d, %s, read as %+v: %s", code, r.Verdict.Summary, in, errs)
	}
	if _, got, errs := command(t, "get", "pods", "-A", "-o", "name", stored); got != string(readFile(t, filepath.Join(dir, "get-pods-name.txt"))) {
		t.Errorf("get pods prints %q: %s", got, errs)
	}
}

// Every command and flag of a release is still accepted, if only as an alias or hidden.
func TestCompatFlags(t *testing.T) { forStored(t, compatFlags) }

func compatFlags(t *testing.T, file func(string) string) {
	list := strings.TrimSpace(string(readFile(t, file("flags.txt"))))
	for _, line := range strings.Split(list, "\n") {
		name, flags, ok := strings.Cut(line, ":")
		if !ok {
			t.Fatalf("flags.txt: %q is not COMMAND: FLAGS", line)
		}
		root := cli.Commands()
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

// CSV columns are only appended, and names are printed as they were.
func TestCompatScriptOutput(t *testing.T) {
	for _, release := range releases {
		dir := filepath.Join(releasedDir, release)
		for line := range strings.Lines(string(readFile(t, filepath.Join(dir, "script-output.txt")))) {
			words, want, _ := strings.Cut(strings.TrimSpace(line), " => ")
			args := strings.Fields(words)
			for i, arg := range args {
				if i > 0 && slices.Contains([]string{"report.json", "bundle.tar.zst", "fleet"}, arg) {
					args[i] = filepath.Join(dir, arg)
				}
			}
			_, out, errs := command(t, args...)
			got, _, _ := strings.Cut(strings.ReplaceAll(out, "\r", ""), "\n")
			if got != want && !strings.HasPrefix(got, want+",") {
				t.Errorf("%s: %s begins with %q, and began with %q: %s", release, words, got, want, errs)
			}
		}
	}
}

// What users stored with a release opens whole.
func TestCompatStored(t *testing.T) { forStored(t, compatStored) }

func compatStored(t *testing.T, file func(string) string) {
	saved, full := file("report.json"), file("bundle.tar.zst")
	then := parseReport(t, readFile(t, saved))
	// stored runs a subtest on a file, if this release has it.
	stored := func(name string, test func(t *testing.T, path string)) {
		if path := file(name); path != "" {
			t.Run(name, func(t *testing.T) { test(t, path) })
		}
	}
	var asThen []string
	if dir := file("rules"); dir != "" {
		asThen = []string{"--rules-dir", dir}
	}
	if then.AsOfSource == "given" {
		asThen = append(asThen, "--as-of", then.AsOf.Format(time.RFC3339))
	}
	analyzed := func(t *testing.T, args ...string) *report.Report {
		t.Helper()
		code, out, errs := command(t, slices.Concat([]string{"analyze", "--fail-on", "none", "-o", "json"}, asThen, args)...)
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
		stored(name, func(t *testing.T, p string) {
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

	stored("scrubbed.db.zst", func(t *testing.T, p string) {
		// It is the first database of the bundle, with the same keys and revisions.
		want, _ := report.Fact[[]report.Store](then, report.FactStore)
		got, _ := report.Fact[[]report.Store](analyzed(t, p), report.FactStore)
		if len(got) != 1 || len(want) == 0 {
			t.Fatalf("%d stores, the stored report has %d", len(got), len(want))
		}
		if g, w := got[0], want[0]; g.Damage != "" || g.Keys != w.Keys || g.Revisions != w.Revisions || g.Revision != w.Revision {
			t.Errorf("%d keys and %d records up to revision %d, damage %q; want %d, %d, %d and none",
				g.Keys, g.Revisions, g.Revision, g.Damage, w.Keys, w.Revisions, w.Revision)
		}
	})

	stored("coldplane.yaml", func(t *testing.T, p string) {
		asked := func(x report.Result) bool { return x.Rule == "PKI207" }
		r := analyzed(t, full, "--config", p)
		if !slices.ContainsFunc(then.Results, asked) || slices.ContainsFunc(r.Results, asked) {
			t.Error("the file no longer leaves out PKI207")
		}
	})

	stored("rules", func(t *testing.T, p string) {
		if code, out, errs := command(t, "rules", "test", p); code != exitOK {
			t.Errorf("rules test: exit %d: %s%s", code, out, errs)
		}
	})

	stored("fleet", func(t *testing.T, p string) {
		results, _ := filepath.Glob(filepath.Join(p, "*.json"))
		code, out, errs := command(t, "fleet", "report", p, "--exit-zero", "-o", "csv")
		if code != exitOK || strings.Count(out, "\n") != 1+len(results) || !strings.Contains(out, "nothing recognized") {
			t.Errorf("fleet report of %d results: exit %d: %s%s", len(results), code, out, errs)
		}
		// A release that has fleets also collects audit logs.
		if code, out, errs := command(t, "audit", full, "-o", "csv"); code != exitOK || strings.Count(out, "\n") < 2 {
			t.Errorf("audit: exit %d: %s%s", code, out, errs)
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
