package rules

import (
	"fmt"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/rules/internal/catalogue"
)

// All returns every rule, sorted by id.
func All() []*analyze.Rule {
	return catalogue.All()
}

// Find returns the rule of an id or a name, or nil.
func Find(s string) *analyze.Rule {
	for _, r := range All() {
		if strings.EqualFold(r.ID, s) || r.Name == s {
			return r
		}
	}
	return nil
}

// Select picks rules by a list of id prefixes; a leading "-" leaves out.
// Without an including prefix all are picked first. An unknown prefix is an
// error.
func Select(all []*analyze.Rule, selectors []string) ([]*analyze.Rule, error) {
	in, out := []string{}, []string{}
	for _, s := range selectors {
		s = strings.ToUpper(strings.TrimSpace(s))
		if s == "" {
			continue
		}
		p := strings.TrimPrefix(s, "-")
		if !slices.ContainsFunc(all, func(r *analyze.Rule) bool { return strings.HasPrefix(r.ID, p) }) {
			return nil, fmt.Errorf("no rule begins with %q", p)
		}
		if p != s {
			out = append(out, p)
		} else {
			in = append(in, p)
		}
	}
	match := func(list []string, r *analyze.Rule) bool {
		return slices.ContainsFunc(list, func(p string) bool { return strings.HasPrefix(r.ID, p) })
	}
	var picked []*analyze.Rule
	for _, r := range all {
		if (len(in) == 0 || match(in, r)) && !match(out, r) {
			picked = append(picked, r)
		}
	}
	if len(picked) == 0 && len(in)+len(out) > 0 {
		return nil, fmt.Errorf("%s selects no rule", strings.Join(selectors, ","))
	}
	return picked, nil
}
