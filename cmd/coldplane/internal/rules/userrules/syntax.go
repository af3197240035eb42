package userrules

import (
	"errors"
	"fmt"
	"slices"
	"sort"
	"strings"

	"go.yaml.in/yaml/v3"

	"coldplane/bundle/decode/yamldoc"
	"coldplane/internal/text/lazyregexp"
)

var (
	lineBreak   = lazyregexp.New(`\r\n|[\n\r\x{85}\x{2028}\x{2029}]`) // as the YAML library counts lines
	taggedValue = lazyregexp.New(`^[ -]*(\w+): +!`)
	standardTag = lazyregexp.New(`^!!(str|binary|bool|int|float|null|timestamp)\b`)
)

// yamlLines splits a text into the lines and columns that the position of a node refers to.
func yamlLines(text string) (lines [][]rune) {
	for line := range strings.SplitSeq(lineBreak.ReplaceAllString(strings.TrimPrefix(text, "\ufeff"), "\n"), "\n") {
		lines = append(lines, []rune(line))
	}
	return lines
}

// losesBang reports whether YAML took the ! that begins a value, or an element of it, for a tag.
// The source is asked, because the tag "!" leaves no trace in the node.
func (f *file) losesBang(n *yaml.Node) bool {
	if n.Kind == yaml.SequenceNode {
		return slices.ContainsFunc(n.Content, f.losesBang)
	}
	if n.Kind != yaml.ScalarNode || n.Line > len(f.lines) || n.Column > len(f.lines[n.Line-1]) {
		return false
	}
	rest := f.lines[n.Line-1][n.Column-1:]
	return rest[0] == '!' && !standardTag.MatchString(string(rest[:min(len(rest), 16)]))
}

func tagError(path string, line int, key string) *Error {
	return &Error{path, line, key + ": YAML takes the leading ! for a tag", fmt.Sprintf(`write the value on the lines below "%s: |"`, key)}
}

// syntaxError places an error of the YAML library, and chooses its hint.
func syntaxError(path, text string, e *yamldoc.Error) *Error {
	out := &Error{path, e.Line, e.Msg, `check the indentation. Write an expression, or a text that contains ": " or begins with a quote, on the lines below "key: |"`}
	if e.Class != yamldoc.Syntax {
		out.Hint = `use plain YAML. Write a text that begins with & or * on the lines below "key: |"`
		return out
	}
	// The library names a line at or before the start of the enclosing block. The mistake is
	// in the first line up to which the text gives the same error.
	lines := strings.SplitAfter(text, "\n")
	from := min(max(e.Line, 1), len(lines))
	out.Line = from + sort.Search(len(lines)-from, func(i int) bool {
		_, err := yamldoc.Parse([]byte(strings.Join(lines[:from+i], "")))
		same, ok := errors.AsType[*yamldoc.Error](err)
		return ok && *same == *e
	})
	line := lines[out.Line-1]
	if m := taggedValue.FindStringSubmatch(line); m != nil {
		return tagError(path, out.Line, m[1])
	}
	if strings.HasPrefix(strings.TrimLeft(line, " "), "\t") {
		out.Hint = "indent with spaces"
	}
	return out
}
