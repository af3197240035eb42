package report

import "strconv"

// FactNeeds is the key of a report's []Need. It is there only if a need is unmet.
const FactNeeds = "needs"

// A NeedKind is the sort of thing that a component depends on.
type NeedKind string

// The kinds of needs.
const (
	NeedConnection NeedKind = "connection" // to an address or a socket
	NeedRequest    NeedKind = "request"    // to the API
	NeedFile       NeedKind = "file"       // or directory
	NeedStart      NeedKind = "start"      // a sandbox, an image, a container
	NeedRun        NeedKind = "run"        // memory, open files, PIDs, a probe that passes
)

// A Need is something that a component depends on and does not get.
type Need struct {
	Node      string        `json:"node"`
	Component ComponentName `json:"component"`
	Kind      NeedKind      `json:"kind"`
	Target    string        `json:"target"`         // an address, a path, an image, a resource or a limit
	Step      string        `json:"step,omitempty"` // at which it fails, such as "name resolution"
	Error     string        `json:"error"`
	Setting   *Evidence     `json:"setting,omitempty"` // where it is configured, if the input shows that
	Evidence  []Evidence    `json:"evidence"`

	Provider     ComponentName `json:"provider,omitempty"`
	ProviderNode string        `json:"providerNode,omitempty"`
	// Findings are about this need itself. The first names its cause. Without any, the cause lies
	// with the provider or was not found.
	Findings []string `json:"findings,omitempty"`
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
