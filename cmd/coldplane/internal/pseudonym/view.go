package pseudonym

import (
	"slices"
	"sort"
	"strconv"
	"strings"
)

// A view is a text in lower case and with its escapes decoded, so that a name has one spelling.
type view struct {
	raw, text string
	shifts    []shift
}

// A shift says that from an index of the text on, the raw text is longer by some bytes.
type shift struct{ from, by int }

func newView(raw string) *view {
	v := &view{raw: raw}
	text := make([]byte, 0, len(raw))
	for i := 0; i < len(raw); {
		if c := raw[i]; c == '\\' || c == '%' || c == '#' || c == 0x1b {
			if decoded, n := unescape(raw[i:]); n > 0 {
				text, i = append(text, lower(decoded)...), i+n
				v.shifts = append(v.shifts, shift{len(text), i - len(text)})
				continue
			}
		}
		text, i = append(text, lowerByte(raw[i])), i+1
	}
	v.text = string(text)
	return v
}

// offset turns an index of the text into one of the raw text.
func (v *view) offset(i int) int {
	if k := sort.Search(len(v.shifts), func(k int) bool { return v.shifts[k].from > i }); k > 0 {
		return i + v.shifts[k-1].by
	}
	return i
}

func (v *view) rawOf(from, to int) string { return v.raw[v.offset(from):v.offset(to)] }

// unescape decodes the escape with which s begins: of a URL, Go, JSON, systemd, rsyslog, a
// regular expression or a terminal's color. n is 0 if there is none.
func unescape(s string) (decoded string, n int) {
	number := func(from, digits, base int) (string, int) {
		if from+digits > len(s) || span(s[from:from+digits], isHex) < digits {
			return "", 0
		}
		x, err := strconv.ParseUint(s[from:from+digits], base, 16)
		switch {
		case err != nil:
			return "", 0
		case digits == 4:
			return string(rune(x)), from + digits
		}
		return string([]byte{byte(x)}), from + digits
	}
	const deepest = 16 // backslashes of a text that was quoted four times
	k := span(s[:min(len(s), deepest)], func(c byte) bool { return c == '\\' })
	switch c := at(s, k); {
	case s[0] == 0x1b:
		decoded, n = s[:1], 1
	case strings.HasPrefix(s, "%252"), strings.HasPrefix(s, "%253"), strings.HasPrefix(s, "%2540"):
		return number(3, 2, 16)
	case s[0] == '%':
		return number(1, 2, 16)
	case strings.HasPrefix(s, "#0"):
		decoded, n = number(1, 3, 8)
	case k == 0:
	case c == 'x':
		decoded, n = number(k+1, 2, 16)
	case c == 'u':
		decoded, n = number(k+1, 4, 16)
	case isDigit(c):
		decoded, n = number(k, 3, 8)
	case strings.IndexByte("abfnrtv", c) >= 0:
		return "\n", k + 1
	case strings.IndexByte(`"'./-:[]`, c) >= 0:
		return s[k : k+1], k + 1
	}
	if decoded == "\x1b" && at(s, n) == '[' {
		if end := n + 1 + span(s[n+1:], func(c byte) bool { return isDigit(c) || c == ';' }); at(s, end) == 'm' {
			n = end + 1
		}
	}
	return decoded, n
}

// lower changes only ASCII, so that indexes stay.
func lower(s string) string {
	b := []byte(s)
	for i, c := range b {
		b[i] = lowerByte(c)
	}
	return string(b)
}

func lowerByte(c byte) byte {
	if isUpper(c) {
		return c + 'a' - 'A'
	}
	return c
}

// Classes of bytes. Every byte of every log is looked up several times.
const (
	digit = 1 << iota
	letter
	hexLetter
	joiner
)

var classes = func() (c [256]uint8) {
	for b := '0'; b <= '9'; b++ {
		c[b] = digit
	}
	for b := 'a'; b <= 'z'; b++ {
		if c[b] = letter; b <= 'f' {
			c[b] |= hexLetter
		}
		c[b-'a'+'A'] = c[b]
	}
	c['-'], c['.'] = joiner, joiner
	return c
}()

func isUpper(c byte) bool    { return 'A' <= c && c <= 'Z' }
func isDigit(c byte) bool    { return classes[c]&digit != 0 }
func isLetter(c byte) bool   { return classes[c]&letter != 0 }
func isAlnum(c byte) bool    { return classes[c]&(digit|letter) != 0 }
func isHex(c byte) bool      { return classes[c]&(digit|hexLetter) != 0 }
func isHostByte(c byte) bool { return classes[c] != 0 }
func hasDigit(s string) bool { return strings.ContainsAny(s, "0123456789") }

// at is s[i], or 0 outside s.
func at(s string, i int) byte {
	if i < 0 || i >= len(s) {
		return 0
	}
	return s[i]
}

// span counts the bytes of a class with which s begins.
func span(s string, class func(byte) bool) (n int) {
	for n < len(s) && class(s[n]) {
		n++
	}
	return n
}

func all(s string, class func(byte) bool) bool { return span(s, class) == len(s) }

// head and tail bound what a pattern reads, so that the time stays linear in a long line.
func head(s string, n int) string { return s[:min(len(s), n)] }
func tail(s string, n int) string { return s[max(0, len(s)-n):] }

// keyBefore returns the end of a text without what stands between a key and its value.
func keyBefore(s string) string { return strings.TrimRight(tail(s, 32), ` ":='`) }

func hasSuffix(s string, suffixes ...string) bool {
	return slices.ContainsFunc(suffixes, func(x string) bool { return strings.HasSuffix(s, x) })
}
