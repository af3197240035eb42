package rules

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"coldplane/analyze/logs/signature"
	"coldplane/internal/model/reason"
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
		for _, r := range s.Reports {
			for _, name := range slices.Concat([]string{s.Name}, r.Also, r.Until, r.Why) {
				read[name] = true
			}
		}
	}
	for _, s := range signature.Table() {
		if len(s.Rules) > 0 && !read[s.Name] && s.Reason == "" && s.Effect == "" && s.Timeline == "" {
			t.Errorf("%s (%s) names %v, and nothing reads it: wire it, or take the rules out", s.Name, s.Texts[0], s.Rules)
		}
	}
}

// A report that names a signature or a rule which does not exist would never be made.
func TestReportsOfSignaturesAreWhole(t *testing.T) {
	known, found := map[string]bool{}, 0
	for _, s := range signature.Table() {
		known[s.Name] = true
	}
	for _, s := range signature.Table() {
		for _, r := range s.Reports {
			found++
			for _, name := range slices.Concat(r.Also, r.Until, r.Why) {
				if !known[name] {
					t.Errorf("%s names the signature %q, which does not exist", s.Name, name)
				}
			}
			if r.Set == "exit" && r.Says != "" && s.Reason != "" { // only the words for a run that ends with it
				continue
			}
			if rule := Find(r.Rule); rule == nil || rule.Fallback == nil && r.Set == "" || !slices.Contains(rule.Severities, r.Severity) {
				t.Errorf("%s: no rule %s has a Fallback and the severity %q", s.Name, r.Rule, r.Severity)
			}
			if r.Says == "" || r.Subject == "" && !r.Named || r.Reason != "" && !reason.Known(r.Reason) {
				t.Errorf("%s: its report for %s lacks words, a subject or a known reason", s.Name, r.Rule)
			}
			if slices.ContainsFunc(r.By, func(program string) bool { return signature.Named(program) == 0 }) {
				t.Errorf("%s: %v has a program that does not exist", s.Name, r.By)
			}
		}
	}
	if found == 0 {
		t.Error("no signature has a report")
	}
}
