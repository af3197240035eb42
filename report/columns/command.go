package columns

import (
	"fmt"
	"io"
	"strings"
)

// Command writes a line of a shell command. A Writer folds it, so that it can still be pasted.
func Command(w io.Writer, indent, line string) {
	width := 0
	if c, ok := w.(*Writer); ok {
		c.layOut()
		w, width = &c.ready, c.width-Width(indent)
	}
	fmt.Fprintln(w, indent+strings.Join(Fold(line, width), "\n  "+indent))
}

// Fold breaks a shell command between its words where it is wider than width.
// Width 0 breaks nothing. Quoted text is never broken, and a line that the shell would read otherwise
// when broken stays whole.
func Fold(line string, width int) []string {
	words := shellWords(line)
	if width <= 0 || Width(line) <= width || len(words) < 2 {
		return []string{line}
	}
	if n := len(words); n > 2 && words[n-1] == "&&" { // not on a line of its own
		words = append(words[:n-2], words[n-2]+" &&")
	}
	out := words[:1:1]
	for _, w := range words[1:] {
		last := &out[len(out)-1]
		if Width(*last)+1+Width(w)+2 <= width {
			*last += " " + w
			continue
		}
		*last += ` \`
		if len(out) == 1 { // what follows is indented more
			width -= 2
		}
		out = append(out, w)
	}
	return out
}

// shellWords splits a command at the single blanks outside of quotes; nil when it
// holds a comment, a here-document or quotes that do not end.
func shellWords(line string) []string {
	var out []string
	quote, depth, from := byte(0), 0, 0
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case quote == '\'':
			if c == '\'' {
				quote = 0
			}
		case c == '\\':
			i++
		case quote == '"' && strings.HasPrefix(line[i:], "$("):
			depth++ // quotes in here are its own
		case quote == '"' && depth > 0:
			if c == ')' {
				depth--
			}
		case quote == '"':
			if c == '"' {
				quote = 0
			}
		case c == '\'', c == '"':
			quote = c
		case strings.HasPrefix(line[i:], "<<"), strings.HasPrefix(line[i:], " #"):
			return nil
		case c == ' ':
			out, from = append(out, line[from:i]), i+1
		}
	}
	if quote != 0 {
		return nil
	}
	return append(out, line[from:])
}
