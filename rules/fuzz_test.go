package rules_test

import (
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"coldplane/analyze/analyzetest"
	"coldplane/bundle"
	"coldplane/bundle/bundletest"
	"coldplane/rules"
)

// Contract: whatever one file of a node holds, every reader of it and every rule
// answers, and none by a panic.
func FuzzSlowNodeFile(f *testing.F) {
	node, err := analyzetest.Base("single")
	if err != nil {
		f.Fatal(err)
	}
	for _, s := range oneOfEach(f) {
		f.Add(s.Name, s.Data)
	}
	f.Fuzz(func(t *testing.T, name string, data []byte) {
		if !fs.ValidPath(name) || !filepath.IsLocal(name) {
			t.Skip()
		}
		dir := t.TempDir()
		files := maps.Clone(node)
		delete(files, name)
		bundletest.Write(t, dir, files)
		// A name that is a directory of the node, or lies below one of its files, is no file.
		if os.MkdirAll(filepath.Join(dir, path.Dir(name)), 0o755) != nil || os.WriteFile(filepath.Join(dir, name), data, 0o600) != nil {
			t.Skip()
		}
		set, err := bundle.Open(t.Context(), []string{dir}, bundle.Options{SpoolDir: dir})
		if err != nil {
			return
		}
		defer set.Close()
		var o rules.Options
		o.Defect = func(what string, stack []byte) { t.Errorf("%s\n%s", what, stack) }
		if _, err := rules.Evaluate(t.Context(), set, o); err != nil {
			t.Error(err)
		}
	})
}

// oneOfEach returns a file of every kind that the rules' examples hold.
func oneOfEach(f *testing.F) []txtar.File {
	examples, err := filepath.Glob("*/*.txtar")
	if err != nil || len(examples) == 0 {
		f.Fatalf("no examples: %v", err)
	}
	numbers := regexp.MustCompile(`[0-9a-f]*[0-9][0-9a-f]*`)
	kinds := map[string]txtar.File{}
	for _, e := range examples {
		a, err := txtar.ParseFile(e)
		if err != nil {
			f.Fatal(err)
		}
		for _, s := range a.Files {
			_, name, ok := strings.Cut(s.Name, "/") // the example's name comes first
			k := numbers.ReplaceAllString(path.Base(name), "0")
			if ok && len(s.Data) > 0 && !strings.Contains(name, "!") && kinds[k].Name == "" {
				kinds[k] = txtar.File{Name: name, Data: s.Data}
			}
		}
	}
	return slices.SortedFunc(maps.Values(kinds), func(a, b txtar.File) int { return len(a.Data) - len(b.Data) })
}
