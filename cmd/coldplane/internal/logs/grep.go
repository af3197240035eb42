package logs

import (
	"bytes"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"unicode"

	"coldplane/internal/text/lazyregexp"
)

// A pattern is the values of --grep. Each matches as plain text and as a regular expression,
// so that a piece of a report can be pasted as it is.
type pattern struct {
	re      *regexp.Regexp
	texts   [][]byte
	invalid error // why a value is no regular expression
	// A line can match only if it has all words of one of these lists; nil if any line can.
	required [][]word
}

// A word is ASCII text that no log format escapes or rearranges.
type word struct {
	text []byte
	fold bool // ignore case; text is in lower case
}

var escapes = lazyregexp.New(`\\.`)

func compile(values []string, ignoreCase bool) (*pattern, error) {
	p := &pattern{}
	var all []string
	anyLine := false
	for _, v := range values {
		flags := "(?m:"
		if ignoreCase || !strings.ContainsFunc(escapes.ReplaceAllString(v, ""), unicode.IsUpper) {
			flags = "(?mi:"
		}
		forms := []string{regexp.QuoteMeta(v)}
		if _, err := syntax.Parse(v, syntax.Perl); err != nil {
			p.invalid = err
		} else if v != forms[0] {
			forms = append(forms, v)
		}
		for _, form := range forms {
			all = append(all, flags+form+")")
			if tree, err := syntax.Parse(flags+form+")", syntax.Perl); err == nil { // else Compile fails below
				for _, words := range requiredWords(tree) {
					p.required, anyLine = append(p.required, words), anyLine || len(words) == 0
				}
			}
		}
		p.texts = append(p.texts, []byte(v))
	}
	var err error
	if p.re, err = regexp.Compile(strings.Join(all, "|")); err != nil {
		return nil, &QueryError{"invalid value for --grep: " + err.Error(), "use plain text or a regular expression in RE2 syntax"}
	}
	// The runtime may have split a long line in the middle of a word.
	if p.required = append(p.required, []word{{text: []byte(" P ")}}); anyLine {
		p.required = nil
	}
	return p, nil
}

// requiredWords returns lists of words such that each match has all words of one list.
func requiredWords(re *syntax.Regexp) (lists [][]word) {
	const most = 16
	switch re.Op {
	case syntax.OpLiteral:
		text, fold := string(re.Rune), re.Flags&syntax.FoldCase != 0
		if fold {
			text = strings.ToLower(text)
		}
		var words []word
		for w := range strings.FieldsFuncSeq(text, func(r rune) bool { return r <= ' ' || r > '~' || strings.ContainsRune(`"\<>&=:`, r) }) {
			words = append(words, word{[]byte(w), fold})
		}
		return [][]word{words}
	case syntax.OpCapture, syntax.OpPlus:
		return requiredWords(re.Sub[0])
	case syntax.OpAlternate:
		for _, sub := range re.Sub {
			lists = append(lists, requiredWords(sub)...)
		}
		return lists
	case syntax.OpConcat:
		lists = [][]word{nil}
		for _, sub := range re.Sub {
			var product [][]word
			for _, more := range requiredWords(sub) {
				for _, words := range lists {
					product = append(product, slices.Concat(words, more))
				}
			}
			if len(product) <= most {
				lists = product
			}
		}
		return lists
	}
	return [][]word{nil}
}

// matches reports whether the pattern is in a line of the entry, as it was written or as it is shown.
func (p *pattern) matches(e *entry) bool {
	if slices.ContainsFunc(p.texts, func(t []byte) bool { return bytes.Contains(e.body, t) }) {
		return true
	}
	if p.required != nil && !slices.ContainsFunc(p.required, func(words []word) bool { return hasAll(e.body, words) }) {
		return false
	}
	return p.re.Match(e.body) || p.re.MatchString(message(e.body)) || p.required != nil && e.level > levelInfo && p.re.MatchString(summary(e.body))
}

func hasAll(b []byte, words []word) bool {
	return !slices.ContainsFunc(words, func(w word) bool {
		c := w.text[0]
		return w.index(b, 0, c) < 0 && (w.other(c) == c || w.index(b, 0, w.other(c)) < 0)
	})
}

// other returns the other byte that may stand for c, or c.
func (w word) other(c byte) byte {
	if w.fold {
		return byte(unicode.ToUpper(rune(c)))
	}
	return c
}

// index finds the first occurrence of the word that has c at an offset. For a rare byte
// that is several times faster than bytes.Index.
func (w word) index(b []byte, offset int, c byte) int {
	n := len(w.text)
	for start := 0; start+n <= len(b); start++ {
		i := bytes.IndexByte(b[start+offset:], c)
		if start += i; i < 0 || start+n > len(b) {
			break
		}
		if s := b[start : start+n]; s[0]|0x20 == w.text[0]|0x20 && s[n-1]|0x20 == w.text[n-1]|0x20 && (bytes.Equal(s, w.text) || w.fold && bytes.EqualFold(s, w.text)) {
			return start
		}
	}
	return -1
}

// A probe finds the lines with all of some words, by one byte of one of them.
type probe struct {
	words  []word
	word   word
	offset int
	c      byte
}

// probes returns those that are fastest for text like the sample.
func probes(words []word, sample []byte) []probe {
	const lineCost = 20 // of looking at a line, in comparisons
	var best probe
	least := -1
	for _, w := range words {
		lines := bytes.Count(sample, w.text)
		for i, c := range w.text {
			cost := lineCost*lines + bytes.Count(sample, []byte{c})
			if w.other(c) != c {
				cost += bytes.Count(sample, []byte{w.other(c)})
			}
			if least < 0 || cost < least {
				best, least = probe{words, w, i, c}, cost
			}
		}
	}
	if upper := best.word.other(best.c); upper != best.c {
		return []probe{best, {words, best.word, best.offset, upper}}
	}
	return []probe{best}
}

func (p probe) seek(b []byte) int {
	for pos := 0; ; {
		i := p.word.index(b[pos:], p.offset, p.c)
		if i < 0 {
			return len(b)
		}
		start := lineStart(b, pos+i)
		var line []byte
		if line, pos = lineAt(b, start); hasAll(line, p.words) {
			return start
		}
	}
}

// seeker returns a seeker for one file.
func (p *pattern) seeker() seeker {
	// Searching in windows keeps a probe that finds nothing from reading the whole block for each match of another.
	const window = 16 << 10
	var all []probe
	return func(b []byte) int {
		if all == nil {
			for _, words := range p.required {
				all = append(all, probes(words, b[max(0, len(b)-window):])...)
			}
		}
		for pos := 0; pos < len(b); {
			_, end := lineAt(b, min(pos+window, len(b)))
			found := end
			for _, p := range all {
				found = pos + p.seek(b[pos:found])
			}
			if pos = end; found < end {
				return found
			}
		}
		return len(b)
	}
}
