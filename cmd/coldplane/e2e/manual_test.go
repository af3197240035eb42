package e2e

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// pages returns the absolute paths of the pages that some patterns match, from the repository's root.
func pages(t *testing.T, patterns ...string) (all []string) {
	t.Helper()
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	for _, pattern := range patterns {
		found, err := filepath.Glob(filepath.Join(root, pattern))
		if err != nil || len(found) == 0 {
			t.Fatalf("%s matches nothing: %v", pattern, err)
		}
		all = append(all, found...)
	}
	return all
}

var (
	fenced   = regexp.MustCompile("(?s)```.*?```")
	pageLink = regexp.MustCompile(`\]\(([^)\s:#]*)(?:#([^)\s]+))?\)`)
	heading  = regexp.MustCompile(`(?m)^#+ (.*)$`)
	notSlug  = regexp.MustCompile(`[^\w -]`)
)

func TestLinksLeadSomewhere(t *testing.T) {
	prose := func(page string) string { return fenced.ReplaceAllString(string(readFile(t, page)), "") }
	for _, page := range pages(t, "*.md", "*/*.md", "docs/guides/*.md", "docs/reference/*.md", "testdata/*/README.md") {
		for _, m := range pageLink.FindAllStringSubmatch(prose(page), -1) {
			target := page
			if m[1] != "" {
				target = filepath.Join(filepath.Dir(page), m[1])
			}
			isAnchor := func(h []string) bool {
				return strings.ReplaceAll(notSlug.ReplaceAllString(strings.ToLower(h[1]), ""), " ", "-") == m[2]
			}
			if _, err := os.Stat(target); err != nil || m[2] != "" && !slices.ContainsFunc(heading.FindAllStringSubmatch(prose(target), -1), isAnchor) {
				t.Errorf("%s: %s leads nowhere", page, m[0][1:])
			}
		}
	}
}

func TestGuidesAreShortAndShowOutput(t *testing.T) {
	const halfAnHour = 30 * 200 // words
	words, readme := 0, string(readFile(t, "../../../README.md"))
	for _, page := range pages(t, "docs/guides/*.md") {
		text := string(readFile(t, page))
		words += len(strings.Fields(text))
		if !slices.ContainsFunc(fenced.FindAllString(text, -1), func(block string) bool { return strings.HasPrefix(block, "```\n") }) {
			t.Errorf("%s shows no output", page)
		}
		if !strings.Contains(readme, "docs/guides/"+filepath.Base(page)) {
			t.Errorf("the README does not lead to %s", page)
		}
	}
	if words > halfAnHour {
		t.Errorf("the guides have %d words. Move details to docs/reference until they have %d", words, halfAnHour)
	}
}
