package report

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Keys of Report.Facts. An input without times, or with several clusters, has neither.
const (
	FactStates    = "states"    // []Lane
	FactIncidents = "incidents" // []Outage, the oldest first
)

// A SpanState is how a component or a function was doing.
type SpanState string

// The states of a span.
const (
	SpanWorking SpanState = "working"
	SpanFailing SpanState = "failing" // it ran, but kept exiting or did not do its work
	SpanDown    SpanState = "down"
	SpanUnknown SpanState = "unknown"
)

// Broken reports whether it is failing or down.
func (s SpanState) Broken() bool { return s == SpanFailing || s == SpanDown }

// A Subject is a component on a node, or else a function of the cluster.
type Subject struct {
	Node      string        `json:"node,omitempty"`
	Component ComponentName `json:"component,omitempty"`
	Function  string        `json:"function,omitempty"`
}

// String is the function, or the component with its node.
func (s Subject) String() string {
	if s.Node == "" {
		return s.Function + string(s.Component)
	}
	return string(s.Component) + " on " + s.Node
}

// Lasted writes the time between two moments in its two largest units, as in "2 min 19 s".
func Lasted(from, to time.Time) string {
	seconds := int(to.Truncate(time.Second).Sub(from.Truncate(time.Second)) / time.Second)
	switch {
	case seconds < 60:
		return fmt.Sprintf("%d s", seconds)
	case seconds < 3600:
		return strings.TrimSuffix(fmt.Sprintf("%d min %d s", seconds/60, seconds%60), " 0 s")
	}
	return strings.TrimSuffix(fmt.Sprintf("%d h %d min", seconds/3600, seconds/60%60), " 0 min")
}

// A Lane is the states of one subject over time.
type Lane struct {
	Subject
	Spans []Span `json:"spans"` // in order and without gaps. All lanes begin and end together.
}

// A Span is a stretch of time in one state.
type Span struct {
	From     time.Time  `json:"from"`
	To       time.Time  `json:"to"`
	State    SpanState  `json:"state"`
	Text     string     `json:"text"` // how that is known
	Evidence []Evidence `json:"evidence,omitempty"`
	// Starting marks a span that is broken only because the first start in the input was not over.
	Starting bool `json:"starting,omitempty"`
}

// An Outage is one incident, from its first failure to the recovery.
type Outage struct {
	From         time.Time  `json:"from"`
	BeganEarlier bool       `json:"beganEarlier,omitempty"` // nothing is known of the time just before From
	To           *time.Time `json:"to,omitempty"`           // nil if it lasts to the end of the input
	EndedLater   bool       `json:"endedLater,omitempty"`   // the logs break off at To
	Overtaken    bool       `json:"overtaken,omitempty"`    // To is no recovery, but the start of the next incident
	Summary      string     `json:"summary"`                // the worst of Impact, in a sentence
	Impact       []Impact   `json:"impact"`                 // the functions first, from the most vital
	Cause        *Cause     `json:"cause,omitempty"`        // nil if it was not found
	Story        []Moment   `json:"story"`                  // in order of time
	Unknown      []string   `json:"unknown,omitempty"`      // what the input does not show, as sentences
}

// An Impact is the time in which one subject did not work during an incident.
type Impact struct {
	Subject
	State SpanState  `json:"state"`
	From  time.Time  `json:"from"`
	To    *time.Time `json:"to,omitempty"`
}

// A Cause is what brought an incident about.
type Cause struct {
	Subject
	Text       string     `json:"text"`
	Grounds    Grounds    `json:"grounds,omitempty"`
	Finding    string     `json:"finding,omitempty"`    // ID of the finding that says so, if one does
	WithRepair bool       `json:"withRepair,omitempty"` // Text also says what ended the incident
	Evidence   []Evidence `json:"evidence"`
}

// A Part is what a moment is to the story of an incident.
type Part string

// The parts. Only its time connects a change with the incident, unless the cause names it.
const (
	PartChange   Part = "change"
	PartFailure  Part = "failure" // the first
	PartEffect   Part = "then"
	PartRepair   Part = "repair"
	PartRecovery Part = "recovery"
)

// A Moment is one line of the story of an incident.
type Moment struct {
	Time     time.Time `json:"time"`
	Part     Part      `json:"part"`
	Node     string    `json:"node,omitempty"`
	Text     string    `json:"text"`
	Evidence *Evidence `json:"evidence,omitempty"`
}

// Incidents returns the incidents that the input shows, the oldest first.
func (r *Report) Incidents() []Outage {
	all, _ := Fact[[]Outage](r, FactIncidents)
	return all
}

// Overlaps reports whether any part of it lies between two times. A zero time is no bound.
func (o Outage) Overlaps(since, until time.Time) bool {
	return (o.To == nil || !o.To.Before(since)) && (until.IsZero() || !o.From.After(until))
}

// Repair is the last step that was taken before the recovery, or nil.
func (o Outage) Repair() *Moment {
	for i, m := range slices.Backward(o.Story) {
		if m.Part == PartRepair {
			return &o.Story[i]
		}
	}
	return nil
}

// HasHistory reports that the input has several bundles of one node, as the folder of collect --if-failing does.
func (r *Report) HasHistory() bool {
	seen := map[string]bool{}
	for _, in := range r.Inputs {
		if in.CollectedAt != nil && in.Node != "" {
			if seen[in.Node] {
				return true
			}
			seen[in.Node] = true
		}
	}
	return false
}

// APIReturned is when the API worked again, if that was well before the rest. It is nil otherwise.
func (o Outage) APIReturned() (back *time.Time) {
	const well = 30 * time.Second
	for _, x := range o.Impact {
		if x.Function != FunctionAPI {
			continue
		}
		if x.To == nil || o.To == nil || o.To.Sub(*x.To) < well {
			return nil
		}
		if back == nil || x.To.After(*back) {
			back = x.To
		}
	}
	return back
}
