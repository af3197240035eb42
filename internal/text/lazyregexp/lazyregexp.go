// Package lazyregexp compiles a regular expression when it is first used: a
// command that needs none of the program's some hundred patterns does not wait
// for them. The Go project keeps a package of the same name for the same reason.
//
// A pattern that is used much gets a DFA, which rules out the texts without a match.
package lazyregexp

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
)

// Regexp is a regular expression whose methods are those of regexp.Regexp. It is
// safe for concurrent use.
type Regexp struct {
	re   func() *regexp.Regexp
	dfa  func() *dfa  // nil if package regexp skips to a literal, which is faster
	read atomic.Int64 // bytes, up to warm
}

// inTest is true in a test's process, where a faulty pattern shows at once.
var inTest = strings.HasSuffix(os.Args[0], ".test")

// New returns the regular expression str, which panics at its first use when it
// does not compile; in tests at once.
func New(str string) *Regexp {
	r := &Regexp{re: sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(str) })}
	r.dfa = sync.OnceValue(func() *dfa {
		if prefix, _ := r.re().LiteralPrefix(); len(prefix) > 2 {
			return nil
		}
		return newDFA(str)
	})
	if inTest {
		r.re()
		made.Store(str, nil)
	}
	return r
}

// made has the patterns of a test's process as its keys.
var made sync.Map

// Patterns returns the patterns that New has been given so far, sorted. Outside of tests there are none.
func Patterns() (all []string) {
	for pattern := range made.Range {
		all = append(all, pattern.(string))
	}
	slices.Sort(all)
	return all
}

// warm is how many bytes a pattern reads before a DFA is worth making.
const warm = 8 << 10

func decide[T string | []byte](r *Regexp, text T) *state {
	if r.read.Load() < warm && r.read.Add(int64(len(text))) < warm || r.dfa() == nil {
		return undecided
	}
	return run(r.dfa(), text)
}

func match[T string | []byte](r *Regexp, text T, slowly func(T) bool) bool {
	s := decide(r, text)
	return s == matched || s == undecided && slowly(text)
}

// never fails at the first byte.
var never = regexp.MustCompile(`^\b\B$`)

// of returns an expression that has the matches of r in a text.
func of[T string | []byte](r *Regexp, text T) *regexp.Regexp {
	if decide(r, text) == failed {
		return never
	}
	return r.re()
}

func (r *Regexp) Find(b []byte) []byte                   { return of(r, b).Find(b) }
func (r *Regexp) FindAll(b []byte, n int) [][]byte       { return of(r, b).FindAll(b, n) }
func (r *Regexp) FindAllIndex(b []byte, n int) [][]int   { return of(r, b).FindAllIndex(b, n) }
func (r *Regexp) FindAllString(s string, n int) []string { return of(r, s).FindAllString(s, n) }
func (r *Regexp) FindAllStringSubmatch(s string, n int) [][]string {
	return of(r, s).FindAllStringSubmatch(s, n)
}
func (r *Regexp) FindAllStringSubmatchIndex(s string, n int) [][]int {
	return of(r, s).FindAllStringSubmatchIndex(s, n)
}
func (r *Regexp) FindAllSubmatch(b []byte, n int) [][][]byte { return of(r, b).FindAllSubmatch(b, n) }
func (r *Regexp) FindAllSubmatchIndex(b []byte, n int) [][]int {
	return of(r, b).FindAllSubmatchIndex(b, n)
}
func (r *Regexp) FindIndex(b []byte) []int             { return of(r, b).FindIndex(b) }
func (r *Regexp) FindString(s string) string           { return of(r, s).FindString(s) }
func (r *Regexp) FindStringIndex(s string) []int       { return of(r, s).FindStringIndex(s) }
func (r *Regexp) FindStringSubmatch(s string) []string { return of(r, s).FindStringSubmatch(s) }
func (r *Regexp) FindSubmatch(b []byte) [][]byte       { return of(r, b).FindSubmatch(b) }
func (r *Regexp) FindSubmatchIndex(b []byte) []int     { return of(r, b).FindSubmatchIndex(b) }
func (r *Regexp) Match(b []byte) bool                  { return match(r, b, r.re().Match) }
func (r *Regexp) MatchString(s string) bool            { return match(r, s, r.re().MatchString) }
func (r *Regexp) ReplaceAllFunc(src []byte, repl func([]byte) []byte) []byte {
	return of(r, src).ReplaceAllFunc(src, repl)
}
func (r *Regexp) ReplaceAllLiteralString(src, repl string) string {
	return of(r, src).ReplaceAllLiteralString(src, repl)
}
func (r *Regexp) ReplaceAllString(src, repl string) string {
	return of(r, src).ReplaceAllString(src, repl)
}
func (r *Regexp) Split(s string, n int) []string { return r.re().Split(s, n) }
func (r *Regexp) SubexpNames() []string          { return r.re().SubexpNames() }
