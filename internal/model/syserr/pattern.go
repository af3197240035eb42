package syserr

import (
	"regexp/syntax"
	"slices"
	"strings"
	"sync"

	"coldplane/internal/text/lazyregexp"
)

// A pattern is a regular expression that is only compiled and run for a text that has one of its
// literals. An error is tried against the whole table, and most rows fail that cheap test.
type pattern struct {
	*lazyregexp.Regexp
	literals func() []string
}

func newPattern(expr string) *pattern {
	return &pattern{lazyregexp.New(expr), sync.OnceValue(func() []string {
		re, err := syntax.Parse(expr, syntax.Perl)
		if err != nil {
			return anyText // compiling it reports the error
		}
		return literals(re)
	})}
}

func (p *pattern) in(text string) bool { return hasAny(text, p.literals()...) && p.MatchString(text) }

func (p *pattern) groups(text string) []string {
	if !hasAny(text, p.literals()...) {
		return nil
	}
	return p.FindStringSubmatch(text)
}

func hasAny(text string, words ...string) bool {
	return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(text, w) })
}

var anyText = []string{""}

// literals returns texts of which every match has at least one.
func literals(re *syntax.Regexp) (out []string) {
	switch re.Op {
	case syntax.OpLiteral:
		if re.Flags&syntax.FoldCase == 0 {
			return []string{string(re.Rune)}
		}
	case syntax.OpAlternate, syntax.OpCapture:
		for _, sub := range re.Sub {
			out = append(out, literals(sub)...)
		}
		return out
	case syntax.OpConcat:
		out = anyText
		for _, sub := range re.Sub {
			if next := literals(sub); shortest(next) > shortest(out) {
				out = next
			}
		}
		return out
	}
	return anyText
}

func shortest(words []string) int {
	return len(slices.MinFunc(words, func(a, b string) int { return len(a) - len(b) }))
}

// trigrams is a Bloom filter of the triples of bytes in a text. It spares the search for most literals of the table.
type trigrams [1 << 12]bool

func trigram(s string) uint32 {
	return (uint32(s[0])<<16 | uint32(s[1])<<8 | uint32(s[2])) * 0x9e3779b1 >> 20
}

func (t *trigrams) add(text string) {
	for ; len(text) >= 3; text = text[1:] {
		t[trigram(text)] = true
	}
}

func (t *trigrams) mayHave(word string) bool {
	return len(word) < 3 || t[trigram(word)] && t[trigram(word[len(word)-3:])]
}
