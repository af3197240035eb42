package e2e

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"coldplane/report"
)

// A publicCase is the comment of an archive in testdata/public.
type publicCase struct {
	Source, Now, Cause string
	Headline           [][]string // the headline has one word of each list
	Missed             bool       // coldplane does not name the cause
}

// names reports whether a finding has the case's words where a reader takes them in.
func (c publicCase) names(f *report.Finding) bool {
	const read = 500
	if f == nil {
		return false
	}
	text := strings.ToLower(f.Subject + " " + f.Message)
	text = text[:min(len(text), read)]
	return !slices.ContainsFunc(c.Headline, func(words []string) bool {
		return !slices.ContainsFunc(words, func(w string) bool { return strings.Contains(text, strings.ToLower(w)) })
	})
}

func TestSlowPublicIncidents(t *testing.T) {
	files, err := filepath.Glob("../../../testdata/public/*.txtar")
	if err != nil || len(files) == 0 {
		t.Fatal("no incidents", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txtar"), func(t *testing.T) {
			t.Parallel()
			archive := txtar.Parse(readFile(t, file))
			var c publicCase
			if err := json.Unmarshal(archive.Comment, &c); err != nil || c.Source == "" || len(c.Headline) == 0 {
				t.Fatal("the comment needs a source and the headline's words", err)
			}
			dir := filepath.Join(t.TempDir(), "case")
			evidence, err := txtar.FS(archive)
			if err == nil {
				err = os.CopyFS(dir, evidence)
			}
			if err != nil {
				t.Fatal(err)
			}
			_, out, errs := command(t, "analyze", dir, "--as-of", c.Now, "-o", "json")
			var r report.Report
			if err := json.Unmarshal([]byte(out), &r); err != nil {
				t.Fatal(err, errs)
			}
			switch named := c.names(r.HeadlineFinding()); {
			case named && c.Missed:
				t.Error(`the headline names the cause: remove "missed"`)
			case !named && !c.Missed:
				t.Errorf("the headline is %q\nthe cause is: %s", r.Verdict.Summary, c.Cause)
			}
			if _, text, _ := command(t, "analyze", dir, "--as-of", c.Now); strings.HasPrefix(text, "OK") {
				t.Errorf("the report begins with OK\nthe cause is: %s", c.Cause)
			}
		})
	}
}
