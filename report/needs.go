package report

import (
	"slices"
	"strconv"
)

// FactNeeds is the key of a report's []Need: those that are unmet, and those that another component provides.
const FactNeeds = "needs"

// A NeedKind is the sort of thing that a component depends on.
type NeedKind string

// The kinds of needs.
const (
	NeedConnection NeedKind = "connection" // to an address or a socket
	NeedRequest    NeedKind = "request"    // to the API
	NeedFile       NeedKind = "file"       // or directory
	NeedPort       NeedKind = "port"       // to listen on
	NeedStart      NeedKind = "start"      // a sandbox, an image, a container
	NeedRun        NeedKind = "run"        // memory, open files, PIDs, a probe that passes
	NeedClock      NeedKind = "clock"      // that is right
	NeedSpeed      NeedKind = "speed"      // of a disk
)

// A NeedState says whether a component gets what it needs.
type NeedState string

// The states of a need.
const (
	NeedMet     NeedState = "met"
	NeedUnmet   NeedState = "unmet"
	NeedUnknown NeedState = "unknown"
)

// A Need is something that a component depends on.
type Need struct {
	Node      string        `json:"node"`
	Component ComponentName `json:"component"`
	Kind      NeedKind      `json:"kind"`
	Target    string        `json:"target"` // an address, a path, an image, a resource or a limit
	State     NeedState     `json:"state"`
	Step      string        `json:"step,omitempty"` // at which it fails, such as "name resolution"
	Error     string        `json:"error,omitempty"`
	Setting   *Evidence     `json:"setting,omitempty"` // where it is configured, if the input shows that
	Evidence  []Evidence    `json:"evidence,omitempty"`

	Provider     ComponentName `json:"provider,omitempty"`
	ProviderNode string        `json:"providerNode,omitempty"`
	// Cause is the ID of the finding that explains every failure that waits for this need. Without one,
	// the cause lies with the provider or among Findings, or was not found.
	Cause    string   `json:"cause,omitempty"`
	Findings []string `json:"findings,omitempty"` // the IDs of other findings about this need
}

// UnmetNeeds returns the needs that the report shows to be unmet.
func (r *Report) UnmetNeeds() []Need {
	all, _ := Fact[[]Need](r, FactNeeds)
	return slices.DeleteFunc(slices.Clone(all), func(n Need) bool { return n.State != NeedUnmet })
}

// Place is the file and line at which the need is configured, or "".
func (n Need) Place() string {
	switch s := n.Setting; {
	case s == nil:
		return ""
	case s.Line == 0:
		return s.Path
	default:
		return s.Path + ":" + strconv.Itoa(s.Line)
	}
}
