package cli

import (
	"bytes"
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"
	"github.com/spf13/pflag"

	"coldplane/rules"
)

// TestDocs makes the generated pages: docs/cli and docs/rules. With
// COLDPLANE_DOCS=write (make docs) the pages go into the tree, otherwise into
// a temporary directory, which proves that they can be made.
func TestDocs(t *testing.T) {
	docs := t.TempDir()
	if os.Getenv("COLDPLANE_DOCS") == "write" {
		docs = "../../../../docs"
	}
	writeCLI(t, filepath.Join(docs, "cli"))
	writeRules(t, filepath.Join(docs, "rules"))
	for _, f := range []string{"cli/coldplane_analyze.md", "cli/coldplane_render.md", "rules/README.md", "rules/DIR.md"} {
		if fi, err := os.Stat(filepath.Join(docs, f)); err != nil || fi.Size() < 300 {
			t.Errorf("%s was not made: %v", f, err)
		}
	}
}

// TestManPages writes the man pages into COLDPLANE_MAN (make man) or a temporary
// directory. Cobra takes their date from SOURCE_DATE_EPOCH.
func TestManPages(t *testing.T) {
	dir := cmp.Or(os.Getenv("COLDPLANE_MAN"), t.TempDir())
	root := newRoot(&env{out: new(bytes.Buffer), err: new(bytes.Buffer)})
	root.DisableAutoGenTag = true
	helpAsMarkdown(root)
	if err := doc.GenManTree(root, &doc.GenManHeader{Source: "coldplane", Manual: "coldplane manual"}, dir); err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile(filepath.Join(dir, "coldplane.1"))
	if err != nil || !bytes.Contains(page, []byte("\n  130  interrupted\n")) {
		t.Errorf("coldplane.1 lacks the table of exit codes: %v\n%s", err, page)
	}
}

// helpAsMarkdown escapes the help texts, which cobra reads as Markdown for man pages.
func helpAsMarkdown(c *cobra.Command) {
	escape := strings.NewReplacer("*", `\*`, "_", `\_`, "[", `\[`, "<", `\<`).Replace
	c.Long = regexp.MustCompile(`(?m)(^  .*\n?)+|^.+`).ReplaceAllStringFunc(c.Long, func(s string) string {
		if strings.HasPrefix(s, "  ") { // a table, whose lines must not be joined
			return "\n```\n" + s + "\n```\n"
		}
		return escape(s)
	})
	c.LocalFlags().VisitAll(func(f *pflag.Flag) { f.Usage = escape(f.Usage) })
	for _, s := range c.Commands() {
		helpAsMarkdown(s)
	}
}

// empty makes a directory of generated pages anew, so that a page whose
// subject is gone goes too.
func empty(t *testing.T, dir string) {
	t.Helper()
	old, err := filepath.Glob(filepath.Join(dir, "*.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range old {
		if err := os.Remove(f); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
}

func writeCLI(t *testing.T, dir string) {
	t.Helper()
	empty(t, dir)
	root := newRoot(&env{out: new(bytes.Buffer), err: new(bytes.Buffer)})
	root.DisableAutoGenTag = true
	root.InitDefaultHelpCmd()
	var page func(c *cobra.Command)
	page = func(c *cobra.Command) {
		if c.Hidden || c.Name() == "help" || c.Name() == "completion" && c != root {
			return
		}
		var b bytes.Buffer
		if err := doc.GenMarkdown(c, &b); err != nil {
			t.Fatal(err)
		}
		name := strings.ReplaceAll(c.CommandPath(), " ", "_") + ".md"
		if err := os.WriteFile(filepath.Join(dir, name), b.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
		for _, s := range c.Commands() {
			page(s)
		}
	}
	page(root)
}

func writeRules(t *testing.T, dir string) {
	t.Helper()
	empty(t, dir)
	for name, text := range rules.Pages(rules.All()) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}
