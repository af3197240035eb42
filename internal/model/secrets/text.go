package secrets

import (
	"iter"
	"slices"
	"strings"

	"coldplane/internal/evidence/masked"
)

// A scope is the names of the settings that a part of a result is about.
type scope []string

// widen returns a scope with the settings that a text names.
func (s *Set) widen(in scope, text string) scope {
	if len(s.byName) == 0 {
		return in
	}
	for _, name := range names(text) {
		if s.byName[name] != nil && !slices.Contains(in, name) {
			in = append(slices.Clip(in), name)
		}
	}
	return in
}

// mask returns a text without the values of the set.
func (s *Set) mask(text string, in scope) string {
	for _, name := range s.widen(in, text) {
		for _, value := range s.byName[name] {
			text = maskShortened(maskWord(text, value), value)
		}
	}
	b := []byte(text)
	if s.everywhere.Conceal(b) == 0 {
		return text
	}
	for from, to := range overwritten(text, string(b)) {
		if indexWord(s.public, text[from:to]) >= 0 { // a password may contain the name of a node
			copy(b[from:], text[from:to])
		}
	}
	return string(b)
}

func maskWord(text, word string) string {
	var done strings.Builder
	for i := indexWord(text, word); i >= 0; i = indexWord(text, word) {
		done.WriteString(text[:i] + masked.Unknown)
		text = text[i+len(word):]
	}
	return done.String() + text
}

// indexWord finds a word where it is no part of a longer word, name or path.
func indexWord(text, word string) int {
	inWord := func(i int) bool { return i >= 0 && i < len(text) && text[i] < 0x80 && alphanumeric(rune(text[i])) }
	goesOn := func(i, step int) bool {
		return inWord(i) || inWord(i+step) && strings.IndexByte("-_./", text[i]) >= 0
	}
	for at := 0; ; at++ {
		i := strings.Index(text[at:], word)
		if i < 0 {
			return -1
		}
		if at += i; !goesOn(at-1, -1) && !goesOn(at+len(word), 1) {
			return at
		}
	}
}

// maskShortened masks what is left of a value on either side of an ellipsis.
func maskShortened(text, value string) string {
	const ellipsis, shortest = "…", 3
	if !strings.Contains(text, ellipsis) {
		return text
	}
	pieces := strings.Split(text, ellipsis)
	for i, piece := range pieces {
		cutBefore, cutAfter := i > 0, i < len(pieces)-1
		if cutBefore && cutAfter && len(piece) >= shortest && strings.Contains(value, piece) {
			pieces[i] = masked.Unknown
			continue
		}
		for n := min(len(piece), len(value)); n >= shortest; n-- {
			if rest, ok := strings.CutSuffix(pieces[i], value[:n]); ok && cutAfter {
				pieces[i], cutAfter = rest+masked.Unknown, false
			}
			if rest, ok := strings.CutPrefix(pieces[i], value[len(value)-n:]); ok && cutBefore {
				pieces[i], cutBefore = masked.Unknown+rest, false
			}
		}
	}
	return strings.Join(pieces, ellipsis)
}

// overwritten yields the runs of words in which a text differs from its redacted copy of the same length.
func overwritten(text, redacted string) iter.Seq2[int, int] {
	return func(yield func(from, to int) bool) {
		from, to := -1, 0
		for start, end := 0, 0; start < len(text); start = end + 1 {
			for end = start; end < len(text) && (text[end] >= 0x80 || alphanumeric(rune(text[end]))); end++ {
			}
			if text[start:end] != redacted[start:end] {
				if to = end; from < 0 {
					from = start
				}
			} else if from >= 0 && strings.Trim(text[start:end], "x1") != "" {
				if !yield(from, to) {
					return
				}
				from = -1
			}
		}
		if from >= 0 {
			yield(from, to)
		}
	}
}
