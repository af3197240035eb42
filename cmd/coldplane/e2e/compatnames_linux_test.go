package e2e

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"coldplane/cmd/coldplane/internal/clitest"
)

// fieldPaths returns the path of each field in a JSON text. The items of a list share theirs.
func fieldPaths(t *testing.T, text []byte) []string {
	t.Helper()
	var top any
	if err := json.Unmarshal(text, &top); err != nil {
		t.Fatalf("%v: %.200s", err, text)
	}
	paths := map[string]bool{}
	var walk func(at string, value any)
	walk = func(at string, value any) {
		switch v := value.(type) {
		case map[string]any:
			for name, field := range v {
				paths[at+"."+name] = true
				walk(at+"."+name, field)
			}
		case []any:
			for _, item := range v {
				walk(at+"[]", item)
			}
		}
	}
	walk("", top)
	return slices.Sorted(maps.Keys(paths))
}

// On the bundle of a release, a command still prints the fields that the release printed.
func TestCompatPrintedFields(t *testing.T) {
	for _, c := range []struct{ release, command, file, below string }{
		{"3384b566", "timeline --summary", "summary.json", ".incidents[]."},
		{"181e68c0", "analyze", "report.json", ".recovery."},
		{"771d67e8", "analyze", "report.json", ".choices[]."},
	} {
		dir := storedDir + "/" + c.release + "/"
		_, out, _ := command(t, append(strings.Fields(c.command), "-o", "json", dir+"bundle.tar.zst")...)
		then := slices.DeleteFunc(fieldPaths(t, readFile(t, dir+c.file)), func(path string) bool { return !strings.HasPrefix(path, c.below) })
		if len(then) == 0 {
			t.Errorf("%s has no field below %s", dir+c.file, c.below)
		}
		now := fieldPaths(t, []byte(out))
		for _, path := range then {
			if !slices.Contains(now, path) {
				t.Errorf("%s no longer prints %s", c.command, path)
			}
		}
	}
}

func TestCompatMetrics(t *testing.T) {
	const dir = storedDir + "/3384b566/"
	_, out, errs := command(t, "analyze", dir+"bundle.tar.zst", "-o", "prometheus")
	for line := range strings.Lines(string(readFile(t, dir+"metrics.txt"))) {
		if !strings.Contains(out, line) {
			t.Errorf("the metrics lack %q: %s", line, errs)
		}
	}
}

func TestCompatScriptOptions(t *testing.T) {
	const dir = storedDir + "/771d67e8/"
	_, script, errs := command(t, "analyze", dir+"bundle.tar.zst", "-o", "script")
	for option := range strings.FieldsSeq(string(readFile(t, dir+"script-options.txt"))) {
		if !regexp.MustCompile(`(?m)^\s*(\S+ \| )*` + option + `( \| \S+)*\)`).MatchString(script) {
			t.Errorf("the script does not take %s: %s", option, errs)
		}
	}
}

func TestCompatTimerFolder(t *testing.T) {
	_, out, errs := command(t, "timeline", "--summary", "-o", "json", storedDir+"/771d67e8/timer")
	var summary struct{ Incidents []json.RawMessage }
	if err := json.Unmarshal([]byte(out), &summary); err != nil || len(summary.Incidents) != 3 {
		t.Errorf("%d incidents, want 3: %v %s", len(summary.Incidents), err, errs)
	}
}

func TestCompatMCPTools(t *testing.T) {
	const dir = storedDir + "/771d67e8/" // it has those of the releases before it
	arguments := map[string][]string{}
	for tool, err := range clitest.StartMCP(t, dir+"bundle.tar.zst").Tools(t.Context(), nil) {
		if err != nil {
			t.Fatal(err)
		}
		schema, err := json.Marshal(tool.InputSchema)
		if err != nil {
			t.Fatal(err)
		}
		arguments[tool.Name] = fieldPaths(t, schema)
	}
	for line := range strings.Lines(string(readFile(t, dir+"mcp-tools.txt"))) {
		tool, names, _ := strings.Cut(line, ":")
		for name := range strings.FieldsSeq(names) {
			if !slices.Contains(arguments[tool], ".properties."+name) {
				t.Errorf("no tool %s takes %s", tool, name)
			}
		}
	}
}
