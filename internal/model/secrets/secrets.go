// Package secrets keeps out of reports the values that the collector would have overwritten. Rules
// read raw evidence as it is, and the values are masked in the finished result.
package secrets

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"coldplane/bundle/redact"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/text/lazyregexp"
)

// A Set is the values that a report must not show. One that looks like a secret is masked
// everywhere. Any other may also be a word of a message, and is masked where its setting is named.
type Set struct {
	raw        bool // some input did not go through the collector
	everywhere redact.Redactor
	byName     map[string][]string // spellings of values, the longest first
	public     string              // what the collector keeps of the same files
}

// A setting is a value that the collector overwrites, and the name that it has, if any.
type setting struct{ name, value string }

// wiring matches quantities, durations, versions, paths and addresses.
var wiring = lazyregexp.New(`^(?:[-v]?[0-9.]{1,12}(?:[kKMGT]i?B?|%)?|(?:[0-9.]+(?:ms|s|m|h))+|(?:[a-z]+://)?(?:/[a-z0-9._-]*)+|(?:(?:[a-z]+://[a-z0-9.-]+|[0-9]+(?:\.[0-9]+){3})(?:[:/][0-9]+)?,?)+)$`)

// sensitive leaves out what the collector overwrites only because it does not know the name, as after a typing error.
func (s setting) sensitive() bool {
	if !strings.ContainsFunc(s.value, alphanumeric) || redact.Masked([]byte(s.value)) || strings.Contains(s.value, masked.Unknown) {
		return false
	}
	return !wiring.MatchString(s.value) || redact.SecretName(s.name) && strings.Count(s.value, "/") < 2 || slices.ContainsFunc(words(s.value), redact.Unusual)
}

// InFlag reports whether an argument --name=value has a value that reports mask.
func InFlag(arg string) bool {
	var l learner
	l.arguments([]string{arg})
	return slices.ContainsFunc(l.settings, setting.sensitive)
}

// maxSpellings bounds the work for each text that names a setting.
const maxSpellings = 1000

func (s *Set) add(x setting) {
	secret := redact.SecretName(x.name)
	if !x.sensitive() || !secret && indexWord(s.public, x.value) >= 0 {
		return
	}
	if secret && !strings.ContainsAny(x.value, " \n") || x.name == "" {
		s.everywhere.Learn([]byte(x.value))
	}
	for _, word := range words(x.value) {
		if redact.Unusual(word) {
			s.everywhere.Learn([]byte(word))
		}
	}
	parts := names(x.name)
	if len(parts) == 0 {
		return
	}
	name := parts[len(parts)-1]
	inJSON, _ := json.Marshal(x.value) // a string has no error
	for _, quoted := range []string{string(inJSON), strconv.Quote(x.value), `"` + x.value + `"`, `"` + strings.Join(strings.Fields(x.value), " ") + `"`} {
		all, spelling := s.byName[name], quoted[1:len(quoted)-1]
		if i, found := slices.BinarySearchFunc(all, spelling, longestFirst); !found && len(all) < maxSpellings {
			s.byName[name] = slices.Insert(all, i, spelling)
		}
	}
}

func longestFirst(a, b string) int { return cmp.Or(len(b)-len(a), cmp.Compare(a, b)) }

func alphanumeric(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

// words splits a value at the punctuation of lists, JSON and URLs.
func words(value string) []string {
	return strings.FieldsFunc(value, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`,;"'=(){}[]/:@?&`, r) })
}

// names returns the words of a text that can name a setting. A flag loses its dashes.
func names(text string) []string {
	all := strings.FieldsFunc(text, func(r rune) bool { return !alphanumeric(r) && r != '-' && r != '_' })
	for i := range all {
		all[i] = strings.TrimLeft(all[i], "-")
	}
	return all
}
