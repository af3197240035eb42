package campaign

import (
	"embed"
	"strings"
)

// documents has a valid file for flags that take one, named after the flag. A first line
// "# needs:" lists flags without which the program does not read it; "!" removes one.
//
//go:embed documents
var documents embed.FS

// document returns a valid file for a flag, or nil, and the flags that it needs.
func document(flag string) (content []byte, needs []string) {
	content, _ = documents.ReadFile("documents/" + flag + ".yaml")
	if rest, ok := strings.CutPrefix(string(content), "# needs:"); ok {
		line, body, _ := strings.Cut(rest, "\n")
		return []byte(body), strings.Fields(line)
	}
	return content, nil
}
