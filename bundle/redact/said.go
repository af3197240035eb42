package redact

import (
	"bytes"
	"slices"

	"coldplane/internal/text/lazyregexp"
)

// keyPhrases are keys that have a name of two words in sentences, and what a value
// is called behind the name of a secret: secret "db" value X.
var keyPhrases = []string{"value ", "api key", "access key", "secret key", "encryption key", "license key", "api token", "access token", "auth token", "client secret"}

// phrased finds the key that a sentence gives after its name. Names of objects and
// words stay: "the client secret db-creds-2 is missing".
func phrased(b []byte, at int, yield func(start, end int, name string)) {
	start := at
	at += bytes.IndexByte(b[at:], ' ')
	if !hasLower(b[start:], "value") {
		for at++; at < len(b) && wordByte(b[at]); at++ {
		}
	}
	if hasLower(b[start:], "value") && !slices.ContainsFunc(keyTriggers, func(t string) bool { return holdsLower(b[max(0, start-64):start], t) }) {
		return
	}
	line := b[:lineEnd(b, at)]
	m := said.FindIndex(line[at:])
	if m == nil {
		return
	}
	v := at + m[1]
	end := valueEnd(line, v)
	if secretLike(line, v) && slices.ContainsFunc(bytes.FieldsFunc(line[v:end], notAlnum), func(w []byte) bool { return len(w) >= 8 && turns(w) > 0 }) {
		yield(v, end, "phrase")
	}
}

// listed finds the texts of a list that a name says are secrets: "token":["X","Y"].
func listed(b []byte, at int, yield func(start, end int, name string)) {
	start, end := wordAround(b, at)
	line := b[:lineEnd(b, end)]
	open := listBegins.FindIndex(line[end:])
	if open == nil || harmlessKey.Match(line[start:end]) {
		return
	}
	names := bytes.HasSuffix(bytes.ToLower(line[start:end]), []byte("secrets")) // of objects
	for i := end + open[1]; i < len(line); {
		i += len(line[i:]) - len(bytes.TrimLeft(line[i:], " ,\\\"'"))
		e := valueEnd(line, i)
		if i == e || line[i] == ']' {
			return
		}
		if text := bytes.TrimRight(line[i:e], `\"'`); !names || looksRandom(text) {
			yield(i, i+len(text), "listed")
		}
		i = e
	}
}

var listBegins = lazyregexp.New(`^\\*["']?\s*[:=]\s*\[\s*\\*["']`)

// bytesOfText reports whether numbers without spaces between them, as in a list of
// JSON, are the characters of a text.
func bytesOfText(list []byte) bool {
	n := 0
	for _, c := range list[1:] {
		switch {
		case c >= '0' && c <= '9':
			n = n*10 + int(c-'0')
		case c == ',' || c == ']' || c == '}':
			if (n < ' ' || n > '~') && n != '\n' {
				return false
			}
			n = 0
		}
	}
	return true
}
