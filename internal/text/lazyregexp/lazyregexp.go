// Package lazyregexp compiles a regular expression when it is first used: a
// command that needs none of the program's some hundred patterns does not wait
// for them. The Go project keeps a package of the same name for the same reason.
package lazyregexp

import (
	"os"
	"regexp"
	"strings"
	"sync"
)

// Regexp is a regular expression whose methods are those of regexp.Regexp. It is
// safe for concurrent use.
type Regexp struct {
	re func() *regexp.Regexp
}

// inTest is true in a test's process, where a faulty pattern shows at once.
var inTest = strings.HasSuffix(os.Args[0], ".test")

// New returns the regular expression str, which panics at its first use when it
// does not compile; in tests at once.
func New(str string) *Regexp {
	r := &Regexp{sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(str) })}
	if inTest {
		r.re()
	}
	return r
}

func (r *Regexp) Find(b []byte) []byte                   { return r.re().Find(b) }
func (r *Regexp) FindAll(b []byte, n int) [][]byte       { return r.re().FindAll(b, n) }
func (r *Regexp) FindAllIndex(b []byte, n int) [][]int   { return r.re().FindAllIndex(b, n) }
func (r *Regexp) FindAllString(s string, n int) []string { return r.re().FindAllString(s, n) }
func (r *Regexp) FindAllStringSubmatch(s string, n int) [][]string {
	return r.re().FindAllStringSubmatch(s, n)
}
func (r *Regexp) FindAllStringSubmatchIndex(s string, n int) [][]int {
	return r.re().FindAllStringSubmatchIndex(s, n)
}
func (r *Regexp) FindAllSubmatch(b []byte, n int) [][][]byte { return r.re().FindAllSubmatch(b, n) }
func (r *Regexp) FindAllSubmatchIndex(b []byte, n int) [][]int {
	return r.re().FindAllSubmatchIndex(b, n)
}
func (r *Regexp) FindIndex(b []byte) []int             { return r.re().FindIndex(b) }
func (r *Regexp) FindString(s string) string           { return r.re().FindString(s) }
func (r *Regexp) FindStringIndex(s string) []int       { return r.re().FindStringIndex(s) }
func (r *Regexp) FindStringSubmatch(s string) []string { return r.re().FindStringSubmatch(s) }
func (r *Regexp) FindSubmatch(b []byte) [][]byte       { return r.re().FindSubmatch(b) }
func (r *Regexp) FindSubmatchIndex(b []byte) []int     { return r.re().FindSubmatchIndex(b) }
func (r *Regexp) Match(b []byte) bool                  { return r.re().Match(b) }
func (r *Regexp) MatchString(s string) bool            { return r.re().MatchString(s) }
func (r *Regexp) ReplaceAllFunc(src []byte, repl func([]byte) []byte) []byte {
	return r.re().ReplaceAllFunc(src, repl)
}
func (r *Regexp) ReplaceAllLiteralString(src, repl string) string {
	return r.re().ReplaceAllLiteralString(src, repl)
}
func (r *Regexp) ReplaceAllString(src, repl string) string { return r.re().ReplaceAllString(src, repl) }
func (r *Regexp) Split(s string, n int) []string           { return r.re().Split(s, n) }
func (r *Regexp) SubexpNames() []string                    { return r.re().SubexpNames() }
