// Untranslated prints the messages, labels and rule texts that have no Korean, as lines for
// the files of report/words/ko. Run it in the root of the repository.
package main

import (
	"fmt"
	"log"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"sigs.k8s.io/yaml"

	"coldplane/report/words"
	"coldplane/rules"
)

// product is the directories whose texts can stand in a report, or in the translated output of another command.
var product = []string{"analyze", "bundle", "internal", "report", "rules",
	"cmd/coldplane/internal/cli", "cmd/coldplane/internal/fleet/fleetreport", "cmd/coldplane/internal/logs", "cmd/coldplane/internal/rescue", "cmd/coldplane/internal/timeline"}

func main() {
	log.SetFlags(0)
	s, err := parse(".", product...)
	if err != nil {
		log.Fatal(err)
	}
	messages, err := catalogue(".", "*.yaml")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Print(missing(s, messages))
}

// missing returns the lines to fill in, below the names of their files.
func missing(s source, messages map[string]string) string {
	ko := words.For("ko")
	return section("messages/", lines(append(s.messageIDs(), signatureMessages()...), func(id string) bool { return messages[id] != "" })) +
		section("report*.yaml", lines(s.labels(), func(label string) bool { return ko.Has(label) && ko.T(label) != "" })) +
		section("rules/", ruleLines(ko))
}

func section(file, lines string) string {
	if lines == "" {
		return ""
	}
	return "# report/words/ko/" + file + "\n" + lines
}

func lines(texts []string, translated func(string) bool) string {
	var b strings.Builder
	seen := map[string]bool{}
	for _, text := range texts {
		if !seen[text] && !translated(text) {
			fmt.Fprintf(&b, "%q: \"\"\n", text)
		}
		seen[text] = true
	}
	return b.String()
}

// ruleLines lists the texts of rules whose Korean is missing, or was made from an older English text.
func ruleLines(ko *words.Words) string {
	var b strings.Builder
	for _, r := range rules.All() {
		said, _ := ko.Rule(r.ID, r.Doc.Title, r.Doc.Why, r.Doc.Fix)
		head := r.ID + ":\n"
		for _, t := range []struct{ key, english, korean string }{{"title", r.Doc.Title, said.Title}, {"why", r.Doc.Why, said.Why}, {"fix", r.Doc.Fix, said.Fix}} {
			if t.english != "" && t.korean == t.english {
				fmt.Fprintf(&b, "%s  %s: {of: %q, text: \"\"} # %q\n", head, t.key, words.Sum(t.english), t.english)
				head = ""
			}
		}
	}
	return b.String()
}

// catalogue reads the Korean messages in the files of a pattern, from the repository at root.
func catalogue(root, pattern string) (map[string]string, error) {
	files, err := filepath.Glob(filepath.Join(root, "report/words/ko/messages", pattern))
	all := map[string]string{}
	for _, name := range files {
		data, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		var part map[string]string
		if err := yaml.UnmarshalStrict(data, &part); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		maps.Copy(all, part)
	}
	return all, err
}
