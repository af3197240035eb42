package lazyregexp

import (
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
)

func TestDFAAgreesWithRegexp(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	draw := func(parts []string) (s string) {
		for range random.IntN(9) {
			s += parts[random.IntN(len(parts))]
		}
		return s
	}
	operators := strings.Fields(`a b k é . (?s:.) \b \B ^ $ (?m:^) (?m:$) \w \S \n [^a] (?i:k) \pL * + ? *? {2,3} | ( ) (a|b) -`)
	letters := []string{"a", "a", "b", "k", "K", "\u212a", "é", "\xff", " ", "\n", "-", "1"}
	results := map[*state]int{}
	for range 10_000 {
		re, err := regexp.Compile(draw(operators))
		if err != nil {
			continue
		}
		d := newDFA(re.String())
		for range 40 {
			text := draw(letters)
			got := run(d, text)
			if results[got]++; got != undecided && re.MatchString(text) != (got == matched) {
				t.Fatalf("%q in %q: matched is %t", re, text, got == matched)
			}
		}
	}
	if min(results[matched], results[failed], results[undecided]) < 10_000 {
		t.Errorf("too few of some result: %v", results)
	}
}

func TestTooManyStates(t *testing.T) {
	re, random := New(`[ax][ab]{16}c`), rand.New(rand.NewPCG(1, 2))
	text := make([]byte, 2*warm)
	for i := range text {
		text[i] = "ab"[random.IntN(2)]
	}
	end := strings.Repeat("a", 17) + "c"
	if re.Match(text) || re.FindString(string(text)+end) != end || re.ReplaceAllString("", "x") != "" || len(re.dfa().states) != maxStates {
		t.Errorf("wrong with %d states", len(re.dfa().states))
	}
}
