package text

import (
	"strings"

	"github.com/mattn/go-runewidth"
)

// cells measures columns of a terminal the same way everywhere: the library's
// own default looks at the locale, and a report must not depend on it.
var cells = &runewidth.Condition{EastAsianWidth: false, StrictEmojiNeutral: true}

// wrap breaks a paragraph at spaces so that no line is wider than width
// columns; a longer word is left whole (paths and commands must be copyable). The
// first line begins after lead columns.
func wrap(s string, lead, width int) []string {
	var lines []string
	line, w := "", lead
	for words := strings.Fields(s); len(words) > 0; words = words[1:] {
		word := words[0]
		if word == "-o" && len(words) > 1 {
			word, words = word+" "+words[1], words[1:]
		}
		ww := cells.StringWidth(word)
		if line != "" && w+1+ww > width {
			lines = append(lines, line)
			line, w = "", 0
		}
		if line != "" {
			line += " "
			w++
		}
		line += word
		w += ww
	}
	if line != "" || len(lines) == 0 {
		lines = append(lines, line)
	}
	return lines
}

// pad fills up to a number of columns.
func pad(s string, width int) string { return cells.FillRight(s, width) }
