package redact

import (
	"bytes"
	"slices"
	"unicode"

	"coldplane/internal/text/lazyregexp"
)

// A grade is how much a value looks like a secret. The weaker the context, the higher the grade that it needs.
type grade int

const (
	blank   grade = iota // a switch, a path, a placeholder
	word                 // it may be the rest of a sentence
	named                // it may be the name of something: db-creds-2, NotFound
	unusual              // it is neither
	never                // no value has this grade
)

// plain matches what follows the word password in messages without being one:
// words, small numbers, times, addresses, paths, versions, names of algorithms.
var plain = lazyregexp.New(`^(?:[\pL\pM_*/.:'’-]*` +
	`|[0-9]{1,3}|[0-9.]+(?:ns|µs|ms|s|m|h|%|[kKMGT]i?B?)|[0-9]{4}-[0-9]{2}-[0-9]{2}.*|[0-9]{2}:[0-9]{2}.*` +
	`|[0-9]+(?:\.[0-9]+){2,}(?:[:/][0-9]+)?|\[?[0-9a-f]*:[0-9a-f:]*:[0-9a-f:]*\]?(?::[0-9]+)?` +
	`|[a-z][a-z0-9+.-]*://.*|/.*|--[a-z].*|%.{1,4}|[a-z0-9.-]+\.[a-z]{2,}(?::[0-9]+)?|[a-z][a-z0-9-]*/[a-z][a-z0-9.-]*` +
	`|\*?v[0-9]{1,3}(?:(?:alpha|beta|rc)[0-9]{0,2})?(?:\.\w+)*|(?i:x509|sha-?[0-9]+|md5|base64|bcrypt|pbkdf2|pkcs#?[0-9]+|oauth2?|http2|ssh2|k8s|utf-?8|aes-?[0-9]*))$`)

// secretLike reports whether the value at a place of a line is no word, nor
// anything else that belongs into a sentence.
func secretLike(line []byte, at int) bool {
	v := bytes.Trim(line[at:valueEnd(line, at)], "\\\"'`()[]{}<>,;.:!? \t\r")
	return len(v) >= 4 && !plain.Match(v) && bytes.IndexFunc(v, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }) >= 0
}

var (
	placeholder = lazyregexp.New(`^(?i:true|false|true\|false|null|nil|none|yes|no|redacted|removed|masked|hidden|invalid|required)$`)
	// objectName has several parts, of which a generated one has ten characters at most.
	objectName = lazyregexp.New(`^[a-z0-9]+(?:[-._/:@]+[a-z0-9]+)+$`)
	// identifier is from a program's source: v1.Secret, TokenRequest, TLS_AES_128, file.go:12.
	identifier  = lazyregexp.New(`^(?:[*&]?[\w/.-]+\.(?:[A-Z][A-Za-z]+|go:\d+|\(.*)|[A-Z][A-Z0-9]*(?:_[A-Z0-9]+)+|(?i:ed25519|secp\d+[rk]1|(?:rsa|ecdsa|[rehp]s)-?\d+)|0x[0-9a-f]{1,12}|(?:[\d.]+[dhms]){2,})$`)
	joinedWords = lazyregexp.New(`^\pL+(?:(?:[-_.]\pL+)+|\p{Ll}\p{Lu}\pL+)$`)
)

func gradeOf(text []byte) grade {
	v := bytes.Trim(text, "\\\"'`()[]{}<>,;.:!? \t\r\n")
	switch {
	case !bytes.ContainsFunc(v, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }), placeholder.Match(v):
		return blank
	case v[0] == '/' && !looksRandom(v) && !bytes.ContainsAny(v, "!#&+^"):
		return blank
	case len(v) >= 10 && joinedWords.Match(v):
		if !wordy(v) || passphrase(v) {
			return unusual
		}
		return named
	case len(v) < 4, plain.Match(v):
		return word
	case bytes.ContainsAny(v, whiteSpace):
		return max(named, gradeOf(v[:bytes.IndexAny(v, whiteSpace)]))
	case len(v) < 6, identifier.Match(v), digits(v) == len(v):
		return named
	case objectName.Match(v) && !uuid(v) && !passphrase(v) && (bytes.ContainsAny(v, "/:") || !slices.ContainsFunc(bytes.FieldsFunc(v, notAlnum), generated)):
		return named
	}
	return unusual
}

// generated reports a word that is too long for the suffix of a name, or a word with a year after it.
func generated(w []byte) bool {
	return len(w) > 10 && turns(w) > 1 || turns(w) == 1 && digits(w) >= 4 && len(w) >= digits(w)+4 && !isHex(w)
}

var (
	threeWords = lazyregexp.New(`^\pL{3,}\d{0,2}[-_]\pL{3,}\d{0,2}(?:[-_](?:\pL{3,}\d{0,2}|\d{2,4}))+$`)
	// infrastructure has parts of what people call their nodes and objects.
	infrastructure = lazyregexp.New(`(?i)kube|etcd|node|master|worker|control|server|host|agent|cluster|system|default|token|secret|cred|cert|tls|key|auth|api|app|web|proxy|` +
		`operator|manager|service|config|registry|client|admin|user|prod|test|stag|local|open|cattle|rancher|ingress|volume|pod|dns|not|error|fail|read|time|request|resource`)
)

// passphrase reports words with hyphens between them that are no name.
func passphrase(v []byte) bool { return threeWords.Match(v) && !infrastructure.Match(v) }
