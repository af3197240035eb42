// Package pasted explains why a YAML file that was copied from a chat or a web page does not load.
package pasted

import (
	"os"
	"strings"
	"unicode/utf8"

	"coldplane/bundle/decode/yamldoc"
	"coldplane/internal/text/lazyregexp"
)

// An Artifact is what copying has left in a file, and is hard to see there.
type Artifact struct {
	Line       int
	What, Hint string
}

// syntax matches a line up to where its key or its value begins. Any character may be within a text.
const syntax = `^[ -]*(?:[\w.-]+:? *\[?)?`

var artifacts = []struct {
	pattern    *lazyregexp.Regexp
	what, hint string
}{
	{lazyregexp.New("^(?:```|~~~)"), "a Markdown code fence", "remove the fence lines around the YAML"},
	{lazyregexp.New(syntax + `[\x{A0}\x{2007}\x{202F}]`), "a no-break space, which YAML does not take for a space", "replace the no-break spaces (U+00A0) with ordinary ones"},
	{lazyregexp.New(syntax + `[\x{2000}-\x{200A}\x{3000}]`), "a typographic space, which YAML does not take for a space", "replace these spaces with ordinary ones"},
	{lazyregexp.New(`^(?:\[?[\w.-]+@[\w.-]+[: ][^#$]*[#$]|\$) +\w`), "a shell's prompt", "remove the lines of the terminal around the YAML"},
	{lazyregexp.New(syntax + `[\x{200B}\x{2060}\x{FEFF}]`), "an invisible character of zero width", "type the line again"},
	{lazyregexp.New(`^ *(?:- +|[\w.-]+: +\[?)[“”‘’„]`), "a typographic quotation mark", `replace it with " or '`},
}

// Find returns the first artifact in a file that has failed to load.
func Find(path string) (Artifact, bool) {
	if fi, err := os.Stat(path); err != nil || !fi.Mode().IsRegular() || fi.Size() > 1<<20 {
		return Artifact{}, false
	}
	b, _ := os.ReadFile(path) // the failure to load says why
	for i, line := range strings.Split(strings.TrimPrefix(string(yamldoc.FromUTF16(b)), "\ufeff"), "\n") {
		if !utf8.ValidString(line) {
			return Artifact{i + 1, "invalid UTF-8", "save the file as UTF-8"}, true
		}
		for _, a := range artifacts {
			if a.pattern.MatchString(line) {
				return Artifact{i + 1, a.what, a.hint}, true
			}
		}
	}
	return Artifact{}, false
}
