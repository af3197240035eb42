package transcript

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"coldplane/internal/text/lazyregexp"
)

// rejoin puts together the lines that a terminal has broken at its right edge.
func rejoin(lines []sourceLine) (out []sourceLine, changed bool) {
	const narrowest, widest = 60, 320
	width := 0
	for _, l := range lines {
		if len(l.Text) <= width {
			continue
		}
		if n := utf8.RuneCountInString(l.Text); n > width && !isPrompt(l.Text) {
			if width = n; n > widest {
				return lines, false
			}
		}
	}
	full := func(i int) bool { return len(lines[i].Text) >= width && utf8.RuneCountInString(lines[i].Text) == width }
	broken := func(i int) bool {
		return i+1 < len(lines) && !Logged(lines[i+1].Text) && full(i) && goesOn(lines[i].Text, lines[i+1].Text)
	}
	seen, enough := map[string]bool{}, 3
	if slices.Contains([]int{80, 100, 120, 132}, width) {
		enough = 1
	}
	for i := 0; i < len(lines) && len(seen) < enough; i++ {
		if broken(i) && !full(i+1) && (Logged(lines[i].Text) || !sentenceEnd.MatchString(lines[i].Text)) {
			seen[lines[i].Text] = true
		}
	}
	if width < narrowest || len(seen) < enough {
		return lines, false
	}
	const longest = 100 // lines of one
	for i := 0; i < len(lines); i++ {
		l := lines[i]
		for ; broken(i) && l.joined < longest; i++ {
			l.Text, l.joined = l.Text+lines[i+1].Text, l.joined+1
		}
		out = append(out, l)
	}
	return out, true
}

var (
	sentenceEnd = lazyregexp.New(`[a-z][.?:]$`)
	columnGap   = lazyregexp.New(`\S  +\S`)
	// beginsLine matches YAML, a label, a fence or a phase of kubeadm.
	beginsLine = lazyregexp.New("^(?:\t| *- | {2,}[\"\\w][\\w \"./-]*:(?: |$)|[A-Z]\\w+: |```|\\[[a-z/-]+\\] )")
)

// goesOn reports that next does not look like a line of its own.
func goesOn(line, next string) bool {
	if strings.ContainsAny(line[:min(len(line), 1)], "+|") && !strings.ContainsAny(line[len(line)-1:], "+|") && strings.ContainsAny(next, "+|-") {
		return !strings.HasPrefix(next, "| ") && !strings.HasPrefix(next, "+-") || len(next) < len(line) // or both were cut
	}
	if next == "}" && strings.Count(line, "{") <= strings.Count(line, "}") && strings.IndexAny(line, " \t") == 0 { // the end of indented JSON
		return false
	}
	const alike = 8 // bytes at the start of two rows
	if len(next) > alike && strings.HasPrefix(line, next[:alike]) && strings.ContainsFunc(next[:alike], unicode.IsLetter) {
		return false
	}
	if next == "" || isPrompt(next) || toolOf(next) != "" || Client(next) != "" || beginsLine.MatchString(next) {
		return false
	}
	if strings.IndexAny(next, "|│├└") == 0 && utf8.RuneCountInString(next) == utf8.RuneCountInString(line) {
		return false
	}
	a, b := columnGap.FindStringIndex(line), columnGap.FindStringIndex(next)
	return a == nil || b == nil || a[1] != b[1] || next[0] == ' ' && line[0] != ' ' // else they are rows of one table
}
