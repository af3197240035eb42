// Package userinfo decides which part of a URL is its credentials: everything between :// and
// the last @. That holds also where a parser would end the host earlier, because people put
// passwords with / ? # @ and commas into URLs without escaping them.
package userinfo

import (
	"bytes"
	"iter"

	"coldplane/internal/text/lazyregexp"
)

const (
	longest  = 4 << 10 // bytes of credentials
	mostGaps = 6       // blanks and quotes in a password
)

var separator = []byte("://")

// withoutUser matches what no user name begins like, so that a later @ is in the path: the path
// of a socket or a file, an IP address, and a request to Kubernetes' API.
var withoutUser = lazyregexp.New(`^(?:/|(?:\d{1,3}(?:\.\d{1,3}){3}|\[[\da-fA-F:.]+\])(?::\d+)?[/?#,;]|[\w.-]+(?::\d+)?/apis?/)`)

// host matches a word that begins with a host, or with how a database driver writes one.
var host = lazyregexp.New(`^(?:[\w.,:-]*|\[[\da-fA-F:.]+\](?::\d+)?)(?:[/?#(]|\W*$)`)

// Len returns the length of the credentials that a text begins with, without their @. The text
// starts after a URL's ://, and may go on after the URL.
//
// A URL ends at white space, a quote, an angle bracket or the next URL. It goes on there if it
// would end in the middle of a password. The @ of an image's digest ends no credentials.
func Len(text []byte) int {
	text = text[:min(len(text), longest)]
	n, inPassword := 0, PasswordAt(text) >= 0
	for from, gaps := 0, 0; gaps <= mostGaps; gaps++ {
		end := wordEnd(text, from)
		if at := lastAt(text, from, end); at >= 0 {
			n, inPassword = at, PasswordAt(text[at+1:]) >= 0 || inPassword && !host.Match(text[at+1:end])
		}
		if !inPassword || endsText(text, end) {
			break
		}
		from = end + 1
	}
	if n > 0 && withoutUser.Match(text) {
		return 0
	}
	return n
}

// All yields the start and the end of the credentials of each URL in a text.
func All(text []byte) iter.Seq2[int, int] {
	return func(yield func(start, end int) bool) {
		for from := 0; ; {
			i := bytes.Index(text[from:], separator)
			if i < 0 {
				return
			}
			start := from + i + len(separator)
			if from = start + Len(text[start:]); from > start && !yield(start, from) {
				return
			}
		}
	}
}

// PasswordAt returns where the password begins in a text that starts like USER:PASSWORD, and -1
// if it starts like HOST or HOST:PORT.
func PasswordAt(text []byte) int {
	colon := bytes.IndexAny(text, ":/?#[( \t\r\n\"'<>")
	if colon < 0 || text[colon] != ':' || isPort(text[colon+1:]) {
		return -1
	}
	return colon + 1
}

// isPort reports whether a text begins with a port, which may be empty or have a stray letter.
func isPort(text []byte) bool {
	n := 0
	for n < len(text) && isDigit(text[n]) {
		n++
	}
	if n >= 2 && n < len(text) && isLetter(text[n]) {
		n++
	}
	return n == len(text) || text[n] <= ' ' || bytes.IndexByte([]byte(`/?#,;:.)]}>"'\`), text[n]) >= 0
}

// wordEnd returns the next place at which a URL may end.
func wordEnd(text []byte, from int) int {
	for i := from; i < len(text); i++ {
		switch c, rest := text[i], text[i+1:]; {
		case c <= ' ', c == '"', c == '`', c == '<', c == '>',
			c == '\'' && (len(rest) == 0 || !isLetter(rest[0])), // as in O'Brien
			c == '\\' && len(rest) > 0 && (rest[0] == 'n' || rest[0] == 'r' || rest[0] == 't'),
			c == ':' && bytes.HasPrefix(text[i:], separator):
			return i
		}
	}
	return len(text)
}

// endsText reports that not even a password goes on at the end of a word: the line or a
// quotation ends there, or the next URL of a list or a sentence has begun.
func endsText(text []byte, at int) bool {
	if at+1 >= len(text) {
		return true
	}
	switch c := text[at]; c {
	case '"':
		return text[at+1] <= ' ' || bytes.IndexByte([]byte(",:]}"), text[at+1]) >= 0
	case ':':
		before := bytes.TrimRight(text[:at], "abcdefghijklmnopqrstuvwxyz")
		return len(before) > 0 && len(before) < at && bytes.IndexByte([]byte(`,;= "'`), before[len(before)-1]) >= 0
	default:
		return c < ' '
	}
}

// lastAt returns the last @ in a word of a text that can end credentials, or -1.
func lastAt(text []byte, from, to int) int {
	last := -1
	for {
		i := bytes.IndexByte(text[from:to], '@')
		if i < 0 {
			return last
		}
		at := from + i
		from = at + 1
		switch rest := text[from:]; {
		case isDigest(rest) && (len(rest) >= len("sha256:") || bytes.ContainsAny(text[:at], "/")):
			return last
		case beginsHost(rest), !bytes.ContainsAny(text[:at], `/ "`): // a line may be cut after the @
			last = at
		}
	}
}

// isDigest reports the beginning of an image's digest, also where the text is cut inside it.
func isDigest(text []byte) bool {
	head := text[:min(len(text), len("sha256:"))]
	for _, prefix := range []string{"sha256:", "sha384:", "sha512:", "sha256%"} {
		if bytes.HasPrefix([]byte(prefix), head) {
			return true
		}
	}
	return false
}

// beginsHost reports the first character of a host, of a variable or a placeholder for one, or of a driver's address.
func beginsHost(text []byte) bool {
	return len(text) > 0 && (isLetter(text[0]) || isDigit(text[0]) || bytes.IndexByte([]byte("[(/${<%"), text[0]) >= 0)
}

func isDigit(c byte) bool { return c >= '0' && c <= '9' }

func isLetter(c byte) bool { return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' }
