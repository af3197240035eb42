package recovery_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/bundle"
	"coldplane/internal/tools/testenv"
	"coldplane/report"
	"coldplane/rules"
)

const testdata = "../../../testdata/"

// analyzed returns the report on some inputs. A zero time is the input's own.
func analyzed(t *testing.T, asOf time.Time, inputs ...string) *report.Report {
	t.Helper()
	set, err := bundle.Open(t.Context(), inputs, bundle.Options{SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer set.Close()
	var o rules.Options
	o.AsOf = asOf
	r, err := rules.Evaluate(t.Context(), set, o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func glob(t *testing.T, pattern string) []string {
	t.Helper()
	paths, err := filepath.Glob(pattern)
	if err != nil || len(paths) == 0 {
		t.Fatalf("%s matches no file (%v)", pattern, err)
	}
	return paths
}

// checkAdvice tests what must hold of every report.
func checkAdvice(t *testing.T, name string, asOf time.Time, inputs ...string) {
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		r := analyzed(t, asOf, inputs...)
		for _, fault := range slices.Concat(impossibleSteps(r), contradictions(r), faultsOfForms(r), outsideTheFrame(r), checksThatPassAlone(t, r)) {
			t.Error(fault)
		}
		for _, option := range r.Alternatives() {
			r.Recovery = &option
			for _, fault := range slices.Concat(outsideTheFrame(r), checksThatPassAlone(t, r)) {
				t.Errorf("%s: %s", option.Title, fault)
			}
		}
	})
}

// A cluster of several nodes is also analyzed without each of them, and as each alone.
func TestSlowAdviceOnTestdata(t *testing.T) {
	for _, dir := range append(glob(t, testdata+"corpus/*"), testdata+"demo", testdata+"incident/nodes") {
		if filepath.Ext(dir) != "" {
			continue
		}
		name, nodes := strings.TrimPrefix(dir, testdata), glob(t, dir+"/*cp[0-9]*")
		checkAdvice(t, name, time.Time{}, nodes...)
		if len(nodes) == 1 || strings.Contains(name, "harmless") {
			continue
		}
		for i, n := range nodes {
			checkAdvice(t, name+" only "+filepath.Base(n), time.Time{}, n)
			checkAdvice(t, name+" without "+filepath.Base(n), time.Time{}, slices.Delete(slices.Clone(nodes), i, i+1)...)
		}
	}
}

func TestSlowAdviceOnSharedCases(t *testing.T) {
	for _, dir := range []string{"advice", "cases", "faults", "faults4", "field", "lab", "real", "threads"} {
		for _, input := range glob(t, testenv.Shared(t, dir)+"/*") {
			stem, archive := strings.CutSuffix(input, ".tar.zst")
			file := stem + ".expected.json"
			if !archive {
				file = input + "/expected.json"
			}
			expected := struct{ Now time.Time }{time.Date(2026, 12, 26, 0, 0, 0, 0, time.UTC)}
			if b, err := os.ReadFile(file); err == nil {
				if err := json.Unmarshal(b, &expected); err != nil {
					t.Fatal(file, err)
				}
			} else if !archive {
				continue
			}
			checkAdvice(t, dir+"/"+filepath.Base(stem), expected.Now, input)
		}
	}
}

func TestSlowAdviceOnRancher(t *testing.T) {
	for _, bundle := range glob(t, testdata+"rancher/*.tar.zst") {
		checkAdvice(t, filepath.Base(bundle), time.Time{}, bundle)
	}
	for _, archive := range glob(t, testdata+"rancher/roots/*.tar.zst") {
		checkAdvice(t, filepath.Base(archive), time.Date(2026, 12, 26, 9, 35, 0, 0, time.UTC), glob(t, unpacked(t, archive)+"/*")...)
	}
}
