// Package inputname names inputs in a report, and the nodes whose files do not tell a name.
package inputname

import (
	"path/filepath"
	"slices"
	"strings"
	"unicode"
)

// Unnamed is the name of such a node.
const Unnamed = "unnamed"

// InSentence quotes a file's name if it has a space.
func InSentence(name string) string {
	if strings.Contains(name, " ") {
		return `"` + name + `"`
	}
	return name
}

// MadeFrom reports whether a name consists of words of a file's name, or of its directory's, in their order.
// Releases up to v0.3 named nodes like this, and stored baselines and waivers have those names.
func MadeFrom(name, path string) bool {
	want := words(name)
	return len(want) > 0 && slices.ContainsFunc([]string{path, filepath.Dir(path)}, func(p string) bool {
		rest := want
		for _, w := range words(filepath.Base(p)) {
			if len(rest) > 0 && w == rest[0] {
				rest = rest[1:]
			}
		}
		return len(rest) == 0
	})
}

func words(s string) []string {
	return strings.FieldsFunc(s, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}
