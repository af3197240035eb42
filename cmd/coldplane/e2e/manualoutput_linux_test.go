package e2e

import (
	"encoding/csv"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"coldplane/cmd/coldplane/internal/clitest"
	"coldplane/rules"
)

var (
	// shownOutput is a block of commands, how many lines of the output are shown, and the block for them.
	shownOutput = regexp.MustCompile("```sh\n([^`]*)```\n\n<!-- output: (last )?(\\d+) lines? -->\n```\n((?s:.*?))```\n")
	ruleCount   = regexp.MustCompile(`<!-- rules -->\d+<!-- end -->`)
)

// TestDocsOutput is a part of make docs. It writes what the manual's commands print, and the number of rules.
func TestDocsOutput(t *testing.T) {
	if os.Getenv("COLDPLANE_DOCS") != "write" {
		t.Skip("make docs runs it")
	}
	all, testdata := pages(t, "README.md", "docs/guides/*.md", "docs/reference/*.md"), pages(t, "testdata")[0]
	clitest.Program(t) // it is built from this directory
	t.Chdir(t.TempDir())
	if err := os.Symlink(testdata, "testdata"); err != nil {
		t.Fatal(err)
	}
	for _, page := range all {
		text := shownOutput.ReplaceAllStringFunc(string(readFile(t, page)), func(block string) string {
			m := shownOutput.FindStringSubmatch(block)
			limit, _ := strconv.Atoi(m[3]) // the pattern has only digits there
			return strings.TrimSuffix(block, m[4]+"```\n") + shortened(lastOutput(t, m[1]), limit, m[2] != "") + "```\n"
		})
		text = ruleCount.ReplaceAllString(text, fmt.Sprintf("<!-- rules -->%d<!-- end -->", len(rules.All())))
		if err := os.WriteFile(page, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// lastOutput runs lines of coldplane commands, which may have globs and double quotes.
func lastOutput(t *testing.T, script string) (out string) {
	t.Helper()
	r := csv.NewReader(strings.NewReader(script))
	r.Comma, r.FieldsPerRecord = ' ', -1
	lines, err := r.ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, words := range lines {
		var args []string
		for _, word := range words[1:] {
			matches, _ := filepath.Glob(word) // a bad pattern is a plain word
			if matches == nil {
				matches = []string{word}
			}
			args = append(args, matches...)
		}
		code, printed, errs := runProgram(t, exec.Command(clitest.Program(t), args...))
		if out = printed; code == exitUsage || code > exitIncomplete {
			t.Fatalf("%s: exit %d: %s", words, code, errs)
		}
	}
	return out
}

// shortened keeps the first or the last lines of an output, and marks the cut.
func shortened(out string, limit int, last bool) string {
	lines := slices.Collect(strings.Lines(out))
	for i := range lines {
		lines[i] = strings.TrimRight(lines[i], " \n") + "\n"
	}
	switch {
	case len(lines) <= limit:
		return strings.Join(lines, "")
	case last:
		return "…\n" + strings.Join(lines[len(lines)-limit:], "")
	}
	return strings.TrimRight(strings.Join(lines[:limit], ""), "\n") + "\n…\n"
}
