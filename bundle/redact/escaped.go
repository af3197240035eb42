package redact

import (
	"bytes"
	"slices"
	"strconv"
	"unicode"
	"unicode/utf8"
)

// escapeSigns begin a character that is written as its number.
var escapeSigns = [][]byte{[]byte(`\u`), []byte("%"), []byte("&")}

// maxEscapes bounds escapes inside escapes: each level can triple the work.
const maxEscapes = 3

// escaped looks once more at lines in which a program wrote characters as their
// numbers, as they read without: "p\u0061ssword", %3Ftoken%3D, &quot;token&quot;.
// depth is how often b was unescaped already.
func escaped(b []byte, depth int, yield func(start, end int, name string)) {
	if depth == maxEscapes {
		return
	}
	for _, sign := range escapeSigns {
		for off := 0; off < len(b); {
			at := nextEscape(b, off, sign)
			if at == len(b) {
				break
			}
			from, to := lineAround(b, at)
			from = max(from, off)
			text, places := unescape(b[from:to])
			findInLines(text, false, depth+1, func(start, end int, name string) { yield(from+places[start], from+places[end], name) })
			off = to
		}
	}
}

// hasEscape reports whether a text hides the name of a secret in this way.
func hasEscape(b []byte) bool {
	return slices.ContainsFunc(escapeSigns, func(sign []byte) bool { return nextEscape(b, 0, sign) < len(b) })
}

// nextEscape is where the next character with such a sign stands that hides the
// name of a secret or sets it apart from its value; the length of b when there is
// none.
func nextEscape(b []byte, from int, sign []byte) int {
	for i := from; i < len(b); i++ {
		next := bytes.Index(b[i:], sign)
		if next < 0 {
			break
		}
		i += next
		switch n, r := escape(b[i:]); {
		case n == 0:
		case unicode.IsLetter(r), r == '@':
			return i
		case r == '=' || r == ':' || r == '"' || r == '>' || r == '&' && (hasLower(b[i+n:], "quot;") || hasLower(b[i+n:], "gt;")):
			if secretName(b[:i]) {
				return i
			}
		}
	}
	return len(b)
}

// secretName reports whether a text ends with the name of a secret.
func secretName(b []byte) bool {
	b = bytes.TrimRight(b, `\`)
	start, _ := wordAround(b, len(b))
	return classOf(b, start, len(b)) > maybe
}

// unescape returns a text as it reads, and where each of its bytes came from.
func unescape(b []byte) (text []byte, places []int) {
	text, places = make([]byte, 0, len(b)), make([]int, 0, len(b)+1)
	for i := 0; i < len(b); {
		n, r := escape(b[i:])
		switch {
		case n == 0:
			text, n = append(text, b[i]), 1
		case b[i] == '%':
			text = append(text, byte(r))
		default:
			text = utf8.AppendRune(text, r)
		}
		for len(places) < len(text) {
			places = append(places, i)
		}
		i += n
	}
	return text, append(places, len(b))
}

// entities are characters that HTML gives a name.
var entities = map[string]rune{"&quot;": '"', "&apos;": '\'', "&amp;": '&', "&lt;": '<', "&gt;": '>'}

// escape returns how long the escaped character is that b begins with, 0 when it
// begins with none, and which one it is.
func escape(b []byte) (n int, r rune) {
	hex := ""
	switch {
	case b[0] == '\\':
		for n < len(b) && b[n] == '\\' { // more of them in a text inside a text
			n++
		}
		if len(b) >= n+3 && b[n] == 'x' {
			n, hex = n+3, string(b[n+1:n+3])
			break
		}
		if len(b) < n+5 || b[n] != 'u' {
			return 0, 0
		}
		n, hex = n+5, string(b[n+1:n+5])
	case b[0] == '%' && len(b) >= 3:
		n, hex = 3, string(b[1:3])
	case b[0] == '&':
		n = bytes.IndexByte(b[:min(len(b), 8)], ';') + 1
		if r, ok := entities[string(b[:n])]; ok {
			return n, r
		}
		if n < 5 || b[1] != '#' {
			return 0, 0
		}
		if v, err := strconv.ParseUint(string(b[2:n-1]), 10, 7); err == nil {
			return n, rune(v)
		}
		hex = string(bytes.TrimLeft(b[2:n-1], "xX"))
	default:
		return 0, 0
	}
	v, err := strconv.ParseUint(hex, 16, 16)
	if err != nil || v < ' ' {
		return 0, 0
	}
	return n, rune(v)
}
