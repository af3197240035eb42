package rules

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"coldplane/analyze/logs/signature"
)

// TestSignaturesAreRead: a signature that names rules is read by some code, and
// one that names none is only counted. So nobody believes in a text that leads
// to nothing.
func TestSignaturesAreRead(t *testing.T) {
	id := regexp.MustCompile(`"([a-z0-9]+(?:-[a-z0-9]+)+)"`)
	read := map[string]bool{}
	for _, root := range []string{".", "../analyze"} {
		err := filepath.WalkDir(root, func(p string, d fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case d.IsDir() && d.Name() == "signature":
				return filepath.SkipDir
			case filepath.Ext(p) != ".go" || strings.HasSuffix(p, "_test.go"):
				return nil
			}
			b, err := os.ReadFile(p)
			for _, m := range id.FindAllSubmatch(b, -1) {
				read[string(m[1])] = true
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, s := range signature.Table() {
		if len(s.Rules) > 0 && !read[s.Name] && s.Reason == "" && s.Effect == "" && s.Timeline == "" {
			t.Errorf("%s (%s) names %v, and nothing reads it: wire it, or take the rules out", s.Name, s.Texts[0], s.Rules)
		}
	}
}

// A rule that names a signature which does not exist would never fire.
func TestNamedSignaturesExist(t *testing.T) {
	known := map[string]bool{}
	for _, s := range signature.Table() {
		known[s.Name] = true
	}
	list, name := regexp.MustCompile(`\b(?:IDs|Until|Why): +\[\]string\{[^}]*\}`), regexp.MustCompile(`"([^"]*)"`)
	files, _ := filepath.Glob("*/*.go")
	found := 0
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, literal := range list.FindAllString(string(source), -1) {
			for _, m := range name.FindAllStringSubmatch(literal, -1) {
				if found++; !known[m[1]] {
					t.Errorf("%s names the signature %q, which does not exist", file, m[1])
				}
			}
		}
	}
	if found == 0 {
		t.Error("no rule names a signature")
	}
}
