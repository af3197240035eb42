package e2e

import (
	"encoding/json"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"coldplane/internal/tools/testenv"
)

// maxHealthy is the most lines that the default text on a healthy cluster may have.
const maxHealthy = 20

func TestSlowHealthyCorpusFitsTheScreen(t *testing.T) {
	files, _ := filepath.Glob(filepath.Join(corpusDir, "*.txt"))
	checked := 0
	for _, file := range files {
		head, _, healthy := strings.Cut(string(readFile(t, file)), "\n----\nOK  No ongoing incident")
		if !healthy {
			continue
		}
		checked++
		if _, out, _ := command(t, corpusArgs(t, head[strings.LastIndex(head, "\n")+1:])...); strings.Count(out, "\n") > maxHealthy {
			t.Errorf("%s: more than %d lines:\n%s", file, maxHealthy, out)
		}
	}
	if checked == 0 {
		t.Error("the corpus has no healthy cluster")
	}
}

// TestSlowDefaultReportFitsTheScreen limits the length of the default text over the
// recorded clusters, healthy and broken.
func TestSlowDefaultReportFitsTheScreen(t *testing.T) {
	const (
		maxBroken       = 115
		maxBrokenMedian = 45
	)
	var files []string
	for _, dir := range []string{"real", "lab"} {
		found, err := filepath.Glob(filepath.Join(testenv.Shared(t, dir), "*.expected.json"))
		if err != nil || len(found) == 0 {
			t.Fatalf("no cases in ../shared/%s: %v", dir, err)
		}
		files = append(files, found...)
	}
	var healthy, broken []int
	for _, file := range files {
		var expected struct {
			Now    string   `json:"now"`
			Target string   `json:"target"`
			Rules  []string `json:"headline_rules"`
			Tokens []any    `json:"headline_tokens"`
		}
		if err := json.Unmarshal(readFile(t, file), &expected); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		input := strings.TrimSuffix(file, ".expected.json") + ".tar.zst"
		args := []string{"analyze", input, "--as-of", expected.Now, "--fail-on", "none"}
		if expected.Target != "" {
			args = append(args, "--target", expected.Target)
		}
		code, out, errs := command(t, args...)
		if code != exitOK || out == "" {
			t.Errorf("%s: exit %d: %s", input, code, errs)
			continue
		}
		checkWholeLines(t, input, out)
		lines, limit := strings.Count(out, "\n"), maxBroken
		if len(expected.Rules)+len(expected.Tokens) == 0 {
			healthy, limit = append(healthy, lines), maxHealthy
		} else {
			broken = append(broken, lines)
		}
		if lines > limit {
			t.Errorf("%s: %d lines, want at most %d:\n%s", input, lines, limit, out)
		}
	}
	if len(healthy) == 0 || len(broken) == 0 {
		t.Fatalf("%d healthy and %d broken cases, want some of each", len(healthy), len(broken))
	}
	slices.Sort(broken)
	median := float64(broken[(len(broken)-1)/2]+broken[len(broken)/2]) / 2
	if median > maxBrokenMedian {
		t.Errorf("broken clusters: the median is %g lines, want at most %d: %v", median, maxBrokenMedian, broken)
	}
	t.Logf("%d healthy: at most %d lines; %d broken: median %g, at most %d", len(healthy), slices.Max(healthy), len(broken), median, slices.Max(broken))
}

// The logs of these cases have the longest errors and the most wrappers.
func TestSlowDefaultReportCutsNoLine(t *testing.T) {
	for dir, pattern := range map[string]string{"faults": "*.tar.zst", "threads": "*.tar.zst", "field": "*-*"} {
		inputs, err := filepath.Glob(filepath.Join(testenv.Shared(t, dir), pattern))
		if err != nil || len(inputs) == 0 {
			t.Fatalf("no cases in ../shared/%s: %v", dir, err)
		}
		for _, input := range inputs {
			code, out, errs := command(t, "analyze", input, "--fail-on", "none")
			if code != exitOK {
				t.Errorf("%s: exit %d: %s", input, code, errs)
			}
			checkWholeLines(t, input, out)
		}
	}
}

var cutOrWrapper = regexp.MustCompile(`.*(?:…|SubChannel #|Unhandled ?Error|rpc error: code|"level\\?":).*`)

// checkWholeLines fails if a default report cuts a line, or shows the wrapper of one.
func checkWholeLines(t *testing.T, name, report string) {
	t.Helper()
	for _, line := range cutOrWrapper.FindAllString(strings.ReplaceAll(report, "… and", "and"), -1) {
		t.Errorf("%s: a line is cut or has a wrapper: %s", name, line)
	}
}
