package e2e

import (
	"bytes"
	"maps"
	"math/rand/v2"
	"reflect"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"testing"
	"unicode"

	"coldplane/bundle/bundletest"
	"coldplane/bundle/redact"
	"coldplane/internal/text/lazyregexp"
)

// TestPatternsAgreeWithRegexp runs every pattern of the program with its DFA, on which redaction depends, and with package regexp.
func TestPatternsAgreeWithRegexp(t *testing.T) {
	// The patterns for the messages of Events are made at the first message.
	redact.NewValues(redact.LevelValues, nil).Scrub([]byte("/registry/events/default/a"), []byte(`{"apiVersion":"v1","kind":"Event","message":"Pulling image"}`))
	patterns := lazyregexp.Patterns()
	for _, part := range []string{"^eyJ", `(?:[^|;\n]*?[ \t])??`, "^Pulling image"} { // a literal one and two kinds of computed ones
		if !slices.ContainsFunc(patterns, func(p string) bool { return strings.Contains(p, part) }) {
			t.Errorf("none of %d patterns has %q", len(patterns), part)
		}
	}
	var logs []byte
	files := bundletest.Members(t, "../../../testdata/demo/cp1.tar.zst", func(name string) bool { return strings.HasSuffix(name, ".log") })
	for _, name := range slices.Sorted(maps.Keys(files)) {
		logs = append(logs, files[name]...)
	}
	results := map[bool]int{}
	for _, pattern := range patterns {
		own, reference := lazyregexp.New(pattern), regexp.MustCompile(pattern)
		texts, matched := textsFor(t, pattern, logs), false
		for _, text := range texts {
			want := reference.FindSubmatchIndex(text)
			if got := own.FindSubmatchIndex(text); !reflect.DeepEqual(got, want) {
				t.Fatalf("%q finds %v, want %v, in %q", pattern, got, want, text)
			}
			if got := own.MatchString(string(text)); got != (want != nil) {
				t.Fatalf("%q: matched is %t in %q", pattern, got, text)
			}
			results[want != nil]++
			matched = matched || want != nil
		}
		if !matched {
			t.Logf("no text matches %q", pattern)
		}
	}
	t.Logf("%d patterns, %d texts with a match and %d without", len(patterns), results[true], results[false])
	if min(results[true], results[false]) < 20*len(patterns) {
		t.Error("too few texts of one kind")
	}
}

// strays are put into texts. The Kelvin sign and the long s match k and s if case is ignored.
var strays = []string{" ", "\n", "\r", "\x00", "\x7f", "\"", "\\", "=", "_", "a", "Z", "0", "é", "암", "\u212a", "\u017f", "\xff", "\xe2\x82", "\ufffd"}

// textsFor returns real lines, matches and near matches. The first text is long enough to start the DFA.
func textsFor(t *testing.T, pattern string, logs []byte) [][]byte {
	const long = 9 << 10
	tree, err := syntax.Parse(pattern, syntax.Perl)
	if err != nil {
		t.Fatal(err)
	}
	random := rand.New(rand.NewPCG(1, uint64(len(pattern))))
	log := logs[random.IntN(len(logs)-long):][:long]
	lines := slices.Collect(bytes.Lines(log))
	texts := [][]byte{slices.Concat(log, appendMatch(nil, tree, random))}
	for range 25 {
		match, stray := appendMatch(nil, tree, random), []byte(strays[random.IntN(len(strays))])
		at, line := random.IntN(len(match)+1), lines[random.IntN(len(lines))]
		line = line[:random.IntN(min(len(line), 200)+1)]
		texts = append(texts, match, match[:at], slices.Concat(match[:at], stray, match[at:]), slices.Concat(match[:at], stray, match[min(at+1, len(match)):]),
			slices.Concat(stray, match), slices.Concat(match, stray), slices.Concat(line, match, line))
	}
	return append(texts, lines[:min(len(lines), 8)]...)
}

// appendMatch appends a text that an expression matches, unless an assertion such as \b fails.
func appendMatch(b []byte, re *syntax.Regexp, random *rand.Rand) []byte {
	least, most := 1, 1
	switch re.Op {
	case syntax.OpLiteral:
		for _, r := range re.Rune {
			if re.Flags&syntax.FoldCase != 0 && random.IntN(4) > 0 {
				r = unicode.ToLower(r)
			}
			b = append(b, string(r)...)
		}
	case syntax.OpCharClass:
		for tries := 0; len(re.Rune) > 0; tries++ { // mostly ASCII, because the DFA decides nothing else
			i := 2 * random.IntN(len(re.Rune)/2)
			r := re.Rune[i] + random.Int32N(min(re.Rune[i+1]-re.Rune[i]+1, 96))
			if r <= unicode.MaxASCII || tries == 3 {
				return append(b, string(r)...)
			}
		}
	case syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		return append(b, byte(' '+random.IntN(95)))
	case syntax.OpAlternate:
		return appendMatch(b, re.Sub[random.IntN(len(re.Sub))], random)
	case syntax.OpStar:
		least, most = 0, 3
	case syntax.OpPlus:
		most = 4
	case syntax.OpQuest:
		least = 0
	case syntax.OpRepeat:
		if least, most = re.Min, re.Max; most < 0 {
			most = least + 3
		}
	}
	for range least + random.IntN(most-least+1) {
		for _, sub := range re.Sub {
			b = appendMatch(b, sub, random)
		}
	}
	return b
}
