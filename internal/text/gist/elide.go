package gist

import (
	"slices"
	"strings"
	"unicode/utf8"

	"coldplane/internal/text/lazyregexp"
)

const (
	gap       = " … "
	maxSearch = 16 << 10 // bytes in which Elide looks for essentials
)

// essentials match what Elide keeps of the middle of a text, the most important first: errors of
// the system, addresses, paths and NAMESPACE/NAME, and quoted names.
var essentials = []*lazyregexp.Regexp{
	lazyregexp.New(`connection (?:refused|reset by peer|timed out)|no (?:such (?:file or directory|host|device)|route to host|space left on device)|` +
		`permission denied|operation not permitted|read-only file system|input/output error|i/o timeout|too many open files|broken pipe|` +
		`network is unreachable|address already in use|cannot (?:assign requested address|allocate memory)|deadline exceeded|(?:x509|tls|etcdserver): [\w ]*\w`),
	lazyregexp.New(`\b\d+(?:\.\d+){3}(?::\d+)?|\[[\da-f:]+\]:\d+|\w+://[\w.:-]+`),
	lazyregexp.New(`[\w.-]*(?:/[\w.@-]+)+`),
	lazyregexp.New(`"[\w.:-]+"`),
}

// Elide shortens a text to at most limit bytes. It keeps the beginning, which says what was tried,
// the end, which holds the innermost error, and between them as many errors of the system,
// addresses, paths and object names as fit. A limit too small for that gives "".
func Elide(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	room := limit - len(gap)
	if room < 0 {
		return ""
	}
	from, to := wordBorder(text, room*2/5, -1), wordBorder(text, len(text)-room*2/5, 1)
	head, tail := strings.TrimRight(text[:from], " "), strings.TrimLeft(text[to:], " ")
	room -= len(head) + len(tail)
	shown := head + gap + tail
	var kept [][]int
	for i, pattern := range essentials {
		start, end := 0, len(text)
		if i > 0 { // these match no space, so the head and the tail have all that lies outside
			start, end = strings.LastIndexByte(text[:from], ' ')+1, to+strings.IndexByte(text[to:]+" ", ' ')
		}
		for _, m := range pattern.FindAllStringSubmatchIndex(text[start:min(end, start+maxSearch)], limit) {
			m[0], m[1] = m[0]+start, m[1]+start
			if word := text[m[0]:m[1]]; len(gap)+len(word) <= room && !strings.Contains(shown, word) {
				kept, shown, room = append(kept, m), shown+gap+word, room-len(gap)-len(word)
			}
		}
	}
	slices.SortFunc(kept, slices.Compare)
	parts := []string{head}
	for _, m := range kept {
		parts = append(parts, text[m[0]:m[1]])
	}
	return strings.Join(append(parts, tail), gap)
}

// wordBorder moves i in steps of 1 or -1 to a space nearby, or else to the start of a character.
func wordBorder(text string, i, step int) int {
	const nearby = 24
	for j := i; j > 0 && j < len(text) && j != i+nearby*step; j += step {
		if text[j] == ' ' {
			return j
		}
	}
	for i > 0 && i < len(text) && !utf8.RuneStart(text[i]) {
		i += step
	}
	return i
}
