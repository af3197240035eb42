package kubetable

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"
)

// A field is the value that a field selector compares.
type field func(object) string

// textField is the first of the paths that has a value.
func textField(paths ...string) field {
	return func(o object) string {
		for _, path := range paths {
			if s := o.text(path); s != "" {
				return s
			}
		}
		return ""
	}
}

func boolField(path string) field {
	return func(o object) string { return strconv.FormatBool(o.bool(path)) }
}

func intField(path string) field {
	return func(o object) string { return strconv.FormatInt(o.int(path), 10) }
}

// textFields are fields that are named by their paths.
func textFields(paths ...string) map[string]field {
	m := make(map[string]field, len(paths))
	for _, path := range paths {
		m[path] = textField(path)
	}
	return m
}

// A Selector is a label selector and a field selector, which must both match.
type Selector struct {
	labels labels.Selector
	terms  []term
}

type term struct {
	field field
	value string
	equal bool
}

// Selector parses the arguments of -l and --field-selector. Either may be empty. A field that
// the API server does not support for the type is an error.
func (p *Printer) Selector(labelQuery, fieldQuery string) (*Selector, error) {
	byLabel, err := labels.Parse(labelQuery)
	if err != nil {
		return nil, fmt.Errorf("invalid label selector %q: %w", labelQuery, err)
	}
	byField, err := fields.ParseSelector(fieldQuery)
	if err != nil {
		return nil, fmt.Errorf("invalid field selector %q: %w", fieldQuery, err)
	}
	supported := textFields("metadata.name", "metadata.namespace")
	maps.Copy(supported, p.kind.fields)
	s := &Selector{labels: byLabel}
	for _, r := range byField.Requirements() {
		f, ok := supported[r.Field]
		if !ok {
			return nil, fmt.Errorf("field label not supported: %s (use %s)", r.Field, strings.Join(slices.Sorted(maps.Keys(supported)), ", "))
		}
		s.terms = append(s.terms, term{f, r.Value, r.Operator != selection.NotEquals})
	}
	return s, nil
}

// MatchesLabels applies only the label selector.
func (s *Selector) MatchesLabels(set map[string]string) bool {
	return s.labels.Matches(labels.Set(set))
}

// NeedsObject reports whether there is a field selector, so that MatchesLabels is not enough.
func (s *Selector) NeedsObject() bool { return len(s.terms) > 0 }

// Matches applies both selectors.
func (s *Selector) Matches(o map[string]any) bool {
	for _, t := range s.terms {
		if (t.field(o) == t.value) != t.equal {
			return false
		}
	}
	return s.labels.Empty() || s.MatchesLabels(object(o).stringMap("metadata.labels"))
}
