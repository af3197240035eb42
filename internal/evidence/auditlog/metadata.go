package auditlog

import (
	"encoding/json"
	"fmt"
	"hash/maphash"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"coldplane/bundle/redact"
	"coldplane/internal/text/lazyregexp"
)

// Words of a bundle's manifest.
const (
	Rule         = "audit metadata" // of an entry that a Rewriter wrote
	SkippedLines = "damaged-line"   // in the counts of such an entry
	BlankedLines = "audit-event"    // in the counts of a log: what a Blanker overwrote
)

// A Rewriter writes events as audit.k8s.io/v1 lines that may leave the node. It builds them
// from an Event's fields, so nothing is kept because it was not recognized.
type Rewriter struct {
	seed   maphash.Seed
	agents Agents
	b      []byte
}

// NewRewriter returns a Rewriter for all logs of one node.
func NewRewriter() *Rewriter {
	return &Rewriter{seed: maphash.MakeSeed()}
}

// Line returns an event as one line of JSON, valid until the next call. It returns nil in
// the rare case that overwriting a secret broke the line.
func (w *Rewriter) Line(e *Event) []byte {
	const stamp = "2006-01-02T15:04:05.000000Z"
	w.b = append(w.b[:0], eventStart+`v1","level":"Metadata"`...)
	w.text("auditID", w.id(e.ID))
	w.text("stage", e.Stage)
	uri, query, _ := strings.Cut(e.SafeURI(), "?")
	w.text("requestURI", uri)
	uriEnd := len(w.b) - len(`"`)
	w.text("verb", e.Verb)
	w.object("user", func() {
		w.text("username", e.User)
		w.list("groups", e.Groups)
	})
	w.object("impersonatedUser", func() { w.text("username", e.Impersonated) })
	w.list("sourceIPs", slices.DeleteFunc(slices.Clone(e.SourceIPs), func(s string) bool {
		a, err := netip.ParseAddr(s)
		return err != nil || a.Zone() != ""
	}))
	w.text("userAgent", w.agents.Mask(e.UserAgent))
	w.object("objectRef", func() {
		w.text("resource", e.Resource)
		w.text("namespace", e.Namespace)
		w.text("name", e.Name)
		w.text("apiGroup", e.Group)
		w.text("apiVersion", e.Version)
		w.text("subresource", e.Subresource)
	})
	if e.Code != 0 {
		w.b = append(strconv.AppendInt(append(w.b, `,"responseStatus":{"metadata":{},"code":`...), int64(e.Code), 10), '}')
	}
	w.text("requestReceivedTimestamp", e.Time.Format(stamp))
	w.text("stageTimestamp", e.StageTime.Format(stamp))
	w.object("annotations", func() {
		if e.Decision == "allow" || e.Decision == "forbid" {
			w.text("authorization.k8s.io/decision", e.Decision)
		}
		if e.Deprecated {
			w.text("k8s.io/deprecated", "true")
		}
		if e.RemovedRelease != "" && release.MatchString(e.RemovedRelease) {
			w.text("k8s.io/removed-release", e.RemovedRelease)
		}
	})
	w.b = append(w.b, "}\n"...)
	if redact.Check(w.b) {
		// Text also overwrites what has become a secret's form beside what Check overwrote.
		if redact.Text(w.b); !json.Valid(w.b) {
			return nil
		}
	}
	if query != "" { // Check would overwrite any query, and SafeURI left only harmless options
		w.b = slices.Insert(w.b, uriEnd, []byte("?"+query)...)
	}
	return w.b
}

var release = lazyregexp.New(`^\d{1,2}\.\d{1,3}$`)

// IsUUID reports an ID of the form that the server gives a request.
func IsUUID(id string) bool {
	return len(id) == 36 && strings.Count(id, "-") == 4 && strings.Trim(id, "0123456789abcdef-") == ""
}

// id keeps the UUID that the server gives a request. What a client sent in its place could
// be anything, and becomes a number that still matches the request's stages.
func (w *Rewriter) id(id string) string {
	if id == "" || IsUUID(id) {
		return id
	}
	return fmt.Sprintf("%016x", maphash.String(w.seed, id))
}

func (w *Rewriter) key(key string) {
	if w.b[len(w.b)-1] != '{' {
		w.b = append(w.b, ',')
	}
	w.b = append(append(append(w.b, '"'), key...), `":`...)
}

// quote writes a string without escapes, which overwriting in place could break: what would
// need one becomes "_".
func (w *Rewriter) quote(s string) {
	s = strings.Map(func(r rune) rune {
		if r < ' ' || r == '"' || r == '\\' {
			return '_'
		}
		return r
	}, s)
	w.b = append(append(append(w.b, '"'), s...), '"')
}

// text, list and object write a member unless it is empty.
func (w *Rewriter) text(key, value string) {
	if value != "" {
		w.key(key)
		w.quote(value)
	}
}

func (w *Rewriter) list(key string, values []string) {
	if len(values) == 0 {
		return
	}
	w.key(key)
	w.b = append(w.b, '[')
	for _, v := range values {
		w.quote(v)
		w.b = append(w.b, ',')
	}
	w.b[len(w.b)-1] = ']'
}

func (w *Rewriter) object(key string, members func()) {
	before := len(w.b)
	w.key(key)
	w.b = append(w.b, '{')
	empty := len(w.b)
	if members(); len(w.b) == empty {
		w.b = w.b[:before]
		return
	}
	w.b = append(w.b, '}')
}
