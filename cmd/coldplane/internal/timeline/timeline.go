// Package timeline filters the events of a report and writes them, for coldplane timeline.
package timeline

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"coldplane/bundle"
	"coldplane/report"
)

// A Timeline is the events that match a Filter, in time order.
type Timeline struct {
	APIVersion string         `json:"apiVersion"`
	Kind       string         `json:"kind"`
	AsOf       *time.Time     `json:"asOf,omitempty"`
	Since      *time.Time     `json:"since,omitempty"`
	Until      *time.Time     `json:"until,omitempty"`
	Events     []report.Event `json:"events"`

	all []report.Event // before filtering
}

// A Filter selects events. The zero Filter selects all.
type Filter struct {
	Since, Until *Bound    // inclusive; nil is no bound
	AsOf         time.Time // replaces the report's reference time unless zero
	Nodes        []string
	Components   []string // matched against an event's Component and Source; "kube-" is optional
}

// A Bound is a time or, if that is zero, a duration before the reference time.
type Bound struct {
	Time time.Time
	Ago  time.Duration
}

// A FilterError means that a filter does not fit the report.
type FilterError struct{ Problem, Hint string }

func (e *FilterError) Error() string { return e.Problem }

// Apply returns the events of r that match. An event with a duration matches if any part
// of it is within the bounds.
func (f Filter) Apply(r *report.Report) (*Timeline, error) {
	t := &Timeline{APIVersion: report.APIVersion, Kind: "Timeline", AsOf: r.AsOf, Events: []report.Event{}, all: r.Timeline}
	if !f.AsOf.IsZero() {
		t.AsOf = &f.AsOf
	}
	var err error
	if t.Since, err = f.Since.resolve(t.AsOf); err != nil {
		return nil, err
	}
	if t.Until, err = f.Until.resolve(t.AsOf); err != nil {
		return nil, err
	}
	if t.Since != nil && t.Until != nil && t.Since.After(*t.Until) {
		return nil, &FilterError{fmt.Sprintf("--since (%s) is later than --until (%s)", bundle.FormatTime(*t.Since), bundle.FormatTime(*t.Until)), "swap the two values"}
	}
	var allNodes, allComponents []string
	inventory, _ := report.Fact[[]report.NodeInventory](r, report.FactInventory)
	for _, n := range inventory { // a node without events is not a typo
		allNodes = append(allNodes, n.Node)
	}
	for _, e := range r.Timeline {
		allNodes, allComponents = append(allNodes, e.Node), append(allComponents, e.Source, string(e.Component))
	}
	node, err := matcher("node", f.Nodes, allNodes, strings.ToLower)
	if err != nil {
		return nil, err
	}
	component, err := matcher("component", f.Components, allComponents, func(s string) string { return strings.TrimPrefix(strings.ToLower(s), "kube-") })
	if err != nil {
		return nil, err
	}
	for _, e := range r.Timeline {
		inTime := (t.Since == nil || !end(e).Before(*t.Since)) && (t.Until == nil || !e.Time.After(*t.Until))
		if inTime && node(e.Node) && (component(e.Source) || component(string(e.Component))) {
			t.Events = append(t.Events, e)
		}
	}
	return t, nil
}

func end(e report.Event) time.Time {
	if e.Until != nil {
		return *e.Until
	}
	return e.Time
}

func (b *Bound) resolve(asOf *time.Time) (*time.Time, error) {
	switch {
	case b == nil:
		return nil, nil
	case !b.Time.IsZero():
		return &b.Time, nil
	case asOf == nil:
		return nil, &FilterError{"a duration needs a reference time, and the input has none", "set --as-of, or use a time instead of a duration"}
	}
	t := asOf.Add(-b.Ago)
	return &t, nil
}

// matcher returns a test for the wanted names, all of which must be present. Names are
// compared by their keys. If none is wanted, every name passes.
func matcher(what string, wanted, present []string, key func(string) string) (func(string) bool, error) {
	present = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(present))), func(s string) bool { return s == "" })
	keys := map[string]bool{}
	for _, name := range wanted {
		if name = strings.TrimSpace(name); name == "" {
			continue
		}
		if !slices.ContainsFunc(present, func(s string) bool { return key(s) == key(name) }) {
			hint := what + "s in the timeline: " + strings.Join(present, ", ")
			if len(present) == 0 {
				hint = "the timeline has no " + what + "s"
			}
			return nil, &FilterError{fmt.Sprintf("%s %q not found", what, name), hint}
		}
		keys[key(name)] = true
	}
	return func(name string) bool { return len(keys) == 0 || keys[key(name)] }, nil
}

// WhyEmpty explains a timeline without events.
func (t *Timeline) WhyEmpty() string {
	if len(t.all) == 0 {
		return "No events found in the input."
	}
	last := slices.MaxFunc(t.all, func(a, b report.Event) int { return end(a).Compare(end(b)) })
	return fmt.Sprintf("No events match the filters. The full timeline is from %s to %s.", bundle.FormatTime(t.all[0].Time), bundle.FormatTime(end(last)))
}
