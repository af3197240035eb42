// Package flagvalue says which values the components refuse at their start. That a value is accepted does not make it harmless.
package flagvalue

import (
	"maps"
	"slices"
	"strings"

	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/internal/text/msg"
)

// A Refusal is a value with which a component does not start.
type Refusal struct {
	running.Token
	Why     msg.Text
	Certain bool // the survey has asked this minor version
}

// flags are those of one component. The last of a name counts.
type flags struct {
	component string
	minor     int
	byName    map[string]running.Token
}

func (f flags) has(name string) bool { return f.byName[name].Value != "" }

// value returns that of a flag, or its default.
func (f flags) value(name string) string {
	t, set := f.byName[name]
	switch {
	case !set:
		return releases.Default(f.component, name)
	case bare(t):
		return "true"
	}
	return t.Value
}

func bare(t running.Token) bool { return t.Value == "" && !strings.ContainsAny(t.Text, "=:") }

// unknown reports a variable or a masked value.
func unknown(value string) bool { return strings.Contains(value, "$") }

// Refusals judges a component's flags among some tokens. whole says that it has no others, so that their relations count too.
func Refusals(component string, minor int, tokens []running.Token, whole bool) (out []Refusal) {
	all := flags{component, minor, map[string]running.Token{}}
	for _, t := range tokens {
		if t.Component == component && t.Kind == running.FlagToken {
			all.byName[t.Name] = t
		}
	}
	for _, name := range slices.Sorted(maps.Keys(all.byName)) {
		t := all.byName[name]
		s, certain := typedSpec(component, name, minor)
		if unknown(t.Value) || bare(t) || s == nil {
			continue
		}
		if why := s.refuses(t.Value); why != "" {
			out = append(out, Refusal{t, why, certain})
		}
	}
	if out != nil || !whole || all.has("config") || all.has("config-file") {
		return out
	}
	for _, r := range append(all.graduated(), relations...) {
		given := slices.IndexFunc(r.flags, all.has)
		if given >= 0 && !slices.ContainsFunc(r.flags, func(name string) bool { return unknown(all.value(name)) }) && r.broken(all) {
			out = append(out, Refusal{all.byName[r.flags[given]], r.why, minor == examined[component == staticpod.Etcd]})
			break // the others may follow from it
		}
	}
	return out
}

// Accepts reports that the survey has a flag's type or words, and that they allow a value.
func Accepts(component, name, value string, minor int) bool {
	if s, _ := specOf(component, name, minor); s == nil {
		return false // a type alone says nothing of the flag's limits
	}
	s, _ := typedSpec(component, name, minor)
	return !unknown(value) && s.refuses(value) == ""
}
