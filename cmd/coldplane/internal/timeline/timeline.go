// Package timeline filters the events or the incidents of a report and writes them, for coldplane timeline.
package timeline

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"coldplane/bundle"
	"coldplane/cmd/coldplane/value"
	"coldplane/internal/text/msg"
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

	// A list of changes also has the start of the report's headline, and what the input cannot show.
	Onset *report.Event `json:"onset,omitempty"`
	Gaps  []report.Gap  `json:"gaps,omitempty"`

	Anonymized string `json:"anonymized,omitempty"` // as in a report

	all     []report.Event // before filtering by time, node and component
	changes bool
	zone    *time.Location
	lang    string
	said    map[string]string // translations, by their English
}

// A Filter selects events. The zero Filter selects all.
type Filter struct {
	Since, Until *value.Moment // inclusive; nil is no bound
	AsOf         time.Time     // replaces the report's reference time unless zero
	Nodes        []string
	Components   []string       // matched against an event's Component and Source; "kube-" is optional
	Changes      bool           // select only changes
	Zone         *time.Location // of the times in text and Markdown; nil is UTC
}

// A FilterError means that a filter does not fit the report.
type FilterError struct{ Problem, Hint string }

func (e *FilterError) Error() string { return e.Problem }

// Apply returns the events of r that match. An event with a duration matches if any part
// of it is within the bounds.
func (f Filter) Apply(r *report.Report) (*Timeline, error) {
	t := &Timeline{APIVersion: report.APIVersion, Kind: "Timeline", AsOf: r.AsOf, Events: []report.Event{}, Anonymized: r.Anonymized, all: r.Timeline, zone: cmp.Or(f.Zone, time.UTC)}
	if !f.AsOf.IsZero() {
		t.AsOf = &f.AsOf
	}
	if f.Changes {
		t.keepChanges(r)
	}
	if err := t.setBounds(f.Since, f.Until); err != nil {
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
	t.Gaps = slices.DeleteFunc(t.Gaps, func(g report.Gap) bool { return !node(g.Node) })
	if t.Onset != nil && !t.covers(*t.Onset) {
		t.Onset = nil
	}
	for _, e := range t.all {
		if t.covers(e) && node(e.Node) && (component(e.Source) || component(string(e.Component))) {
			t.Events = append(t.Events, e)
		}
	}
	return t, nil
}

// Bounds returns Since and Until, or the zero time for none.
func (t *Timeline) Bounds() (since, until time.Time) { return orZero(t.Since), orZero(t.Until) }

func (t *Timeline) covers(e report.Event) bool {
	return (t.Since == nil || !end(e).Before(*t.Since)) && (t.Until == nil || !e.Time.After(*t.Until))
}

func (t *Timeline) keepChanges(r *report.Report) {
	t.changes, t.all, t.Gaps = true, nil, slices.Clone(r.ChangeGaps)
	headline := r.HeadlineFinding()
	for _, e := range r.Timeline {
		if e.Change != nil {
			t.all = append(t.all, e)
		}
		if e.Kind != report.EventOnset || headline == nil || headline.Kind == report.Risk && r.Verdict.Incident != report.IncidentOngoing {
			continue
		}
		// A fault in a file has no time of its own, so its first effect stands in.
		if e.Finding == headline.ID || t.Onset == nil && slices.ContainsFunc(r.Verdict.Chain, func(l report.ChainLink) bool { return l.Finding == e.Finding }) {
			t.Onset = &e
		}
	}
	if all := r.Incidents(); t.Onset == nil && len(all) > 0 {
		o := all[len(all)-1]
		t.Onset = &report.Event{Time: o.From, Source: "incident", Kind: report.EventOnset, Until: o.To, Text: o.Summary}
		if o.Cause != nil {
			t.Onset.Node, t.Onset.Component, t.Onset.Finding, t.Onset.Text = o.Cause.Node, o.Cause.Component, o.Cause.Finding, o.Summary+" "+o.Cause.Text
		}
	}
}

// Caveats says each gap once, with its nodes.
func (t *Timeline) Caveats() (out []string) {
	nodes := map[string][]string{}
	for _, g := range t.Gaps {
		nodes[g.Detail] = append(nodes[g.Detail], g.Node)
	}
	for _, detail := range slices.Sorted(maps.Keys(nodes)) {
		out = append(out, report.Visible(strings.TrimPrefix(strings.Join(nodes[detail], ", ")+": "+t.translated(detail), ": "), 0))
	}
	return out
}

func end(e report.Event) time.Time {
	if e.Until != nil {
		return *e.Until
	}
	return e.Time
}

func (t *Timeline) setBounds(since, until *value.Moment) error {
	var reference time.Time
	if t.AsOf != nil {
		reference = *t.AsOf
	} else if since.Relative() || until.Relative() {
		return &FilterError{"a duration or a time of day needs a reference time, and the input has none", "set --as-of, or use a time with a date"}
	}
	from, to := value.Range(since, until, reference)
	if since != nil {
		t.Since = &from
	}
	if until != nil {
		t.Until = &to
	}
	return nil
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
	none, unmatched := msg.Text("No events found in the input."), msg.Const("No events match the filters. The full timeline is from %s to %s.")
	if t.changes {
		none, unmatched = msg.Text("No changes found in the input."), msg.Const("No changes match the filters. The full list is from %s to %s.")
	}
	if len(t.all) == 0 {
		return t.say(none)
	}
	last := slices.MaxFunc(t.all, func(a, b report.Event) int { return end(a).Compare(end(b)) })
	return t.say(msg.Sprintf(unmatched, t.words().Time(t.all[0].Time), t.words().Time(end(last))))
}
