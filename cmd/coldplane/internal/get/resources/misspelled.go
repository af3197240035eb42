package resources

import (
	"slices"
	"strings"
)

// Misspelled returns the built-in type that a name misses by one typing error, or "".
// Short names are too close to each other to tell.
func Misspelled(name string) string {
	name = strings.ToLower(name)
	all := builtinTypes()
	if len(name) < 4 || slices.ContainsFunc(all, func(t Type) bool { return t.named(name) }) {
		return ""
	}
	for _, t := range all {
		if slices.ContainsFunc([]string{t.Resource, t.Name(), strings.ToLower(t.Kind)}, func(s string) bool { return oneEditApart(name, s) }) {
			return t.Name()
		}
	}
	return ""
}

// oneEditApart reports whether two texts differ by one added, dropped or replaced byte, or by two swapped ones.
func oneEditApart(a, b string) bool {
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	if a == "" || b == "" {
		return len(a+b) == 1
	}
	return a[1:] == b || a == b[1:] || a[1:] == b[1:] || len(a) > 1 && len(b) > 1 && a[0] == b[1] && a[1] == b[0] && a[2:] == b[2:]
}
