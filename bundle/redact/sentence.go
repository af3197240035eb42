package redact

import (
	"bytes"
	"slices"
	"strings"

	"coldplane/internal/text/lazyregexp"
)

// People tell each other passwords in sentences. There even a plain word is the password, unless
// it is one with which messages describe a password.

var (
	// copula leads from the name to the word: " is ", " for root was ", " has been reset to ".
	copula = lazyregexp.New(`^(?: (?:for|of|on|to|at)(?: [^\s,;:]+){1,4}?)?(?:(?: (?:is|was|will be|should be|has been)|'s):?(?: (?:now|still|just))?(?: (?:set|reset|changed) to)?| (?:set|reset|changed) to)\s+`)
	// changed ends where the name begins in "I set the root password to".
	changed = lazyregexp.New(`(?i)\b(?:set|reset|changed?)(?: \S+){0,3} $`)
	toValue = lazyregexp.New(`^ to `)
	blanks  = lazyregexp.New(`^[ \t]*`)
	// koreanCopula follows the word in a sentence whose subject is the name.
	koreanCopula = lazyregexp.New(`^[ \t]*\S+? ?(?:입니다|이에요|예요|이다|임)`)
	plainText    = lazyregexp.New("^[\"'`*]{0,2}([A-Za-z][^\\s\"'`*,;\\x{80}-\\x{10ffff}]*[A-Za-z0-9])")
	// participle is followed by the rest of its sentence: "stored in", "being used".
	participle = lazyregexp.New(`^[a-z]+(?:ed|ing|ly|ble) \w`)

	predicates = strings.Fields(`about absent accepted also already always ambiguous available based being blank both cached changed configured correct corrupt corrupted
		default defined denied deprecated different disabled either empty enabled encrypted entered exactly expired expiring fine found from given going good hashed here
		identical ignored inactive incorrect insecure invalid just known less locked long longer lost malformed mandatory missing more necessary needed neither never
		okay only optional over present provided read refused rejected required reset revoked right rotated same saved sent short shorter shown similar specified
		stale still stored supplied supported that their there this unavailable unchanged undefined under unknown unset unsupported updated used valid very weak what
		where with wrong your`)
)

// findTold yields the word that a sentence gives as a password.
func (l *label) findTold() {
	at := l.follow(copula, l.end)
	switch {
	case at >= 0:
	case changed.Match(l.text[max(0, l.at-60):l.at]):
		at = l.follow(toValue, l.end)
	case bytes.HasSuffix(l.name, []byte("는")), bytes.HasSuffix(l.name, []byte("은")), bytes.EqualFold(l.name, []byte("pw")),
		l.name[0] >= 0x80 && (slices.Contains(foreignWords, string(l.name)) || l.follow(koreanCopula, l.end) >= 0):
		at = l.follow(blanks, l.end)
	}
	if at < 0 {
		return
	}
	m := plainText.FindSubmatchIndex(l.text[at:])
	if m == nil {
		return
	}
	start, end := at+m[2], at+m[3]
	w := l.text[start:end]
	if len(w) >= 4 && gradeOf(w) != blank && !slices.Contains(predicates, strings.ToLower(string(w))) && !participle.Match(l.text[start:]) && !l.explains(w, start) {
		l.yield(int(l.places[start]), int(l.places[end]), "labelled")
	}
}
