package kubeget

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/aymanbagabas/go-udiff"

	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/get/resources"
	"coldplane/cmd/coldplane/internal/plaintext"
	"coldplane/report/jsonfmt"
)

// A History is the retained revisions of one object, oldest first.
type History struct {
	Resource  string     `json:"resource"`
	Namespace string     `json:"namespace,omitempty"`
	Name      string     `json:"name"`
	Compacted int64      `json:"compactedRevision"`
	Omitted   int        `json:"omitted,omitempty"` // older revisions that are beyond the limits
	Revisions []Revision `json:"revisions"`

	Notice string `json:"-"` // why there are no revisions, escaped for a terminal
	Key    string `json:"-"` // in etcd
}

// A Revision is one write to an object.
type Revision struct {
	Revision    int64     `json:"revision"`
	Change      Change    `json:"change"`
	Time        time.Time `json:"time,omitzero"`
	Estimated   bool      `json:"timeEstimated,omitempty"`
	Manager     string    `json:"manager,omitempty"`
	Operation   string    `json:"operation,omitempty"`
	Subresource string    `json:"subresource,omitempty"`
	Diff        string    `json:"diff"` // unified, from the last readable revision
	Error       string    `json:"error,omitempty"`
}

// A Change is what a revision did to an object.
type Change string

// The changes. What the oldest retained revision changed is unknown, unless it is the creation.
const (
	Created  Change = "created"
	Modified Change = "modified"
	Deleted  Change = "deleted"
	Oldest   Change = "oldest"
)

// FindHistory returns the history, up to the view's revision, of the object that a request
// names. Its errors are those of Search.
func FindHistory(ctx context.Context, v *resources.View, r Request) (*History, error) {
	queries, category, err := r.Queries(v, r.Targets[0])
	if err != nil {
		return nil, err
	}
	if category {
		return nil, &RequestError{fmt.Sprintf("--history needs one type, and %q is several", r.Targets[0].Type), "use TYPE NAME"}
	}
	q := queries[0]
	entries, omitted, err := v.History(ctx, q)
	if err != nil {
		return nil, err
	}
	h := &History{Resource: q.Type.Name(), Name: q.Name, Compacted: v.Compacted(), Omitted: omitted}
	if len(entries) == 0 {
		h.Notice = v.Notice(q, resources.List{})
		return h, nil
	}
	h.Namespace, h.Key = entries[0].Namespace, entries[0].Key
	var last state
	for value := range v.Read(entries) {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if value.Namespace != h.Namespace {
			return nil, &RequestError{fmt.Sprintf("%q is in more than one namespace, such as %q and %q", q.Name, h.Namespace, value.Namespace), "choose one with -n"}
		}
		last = h.add(v, q.Type, value, last)
	}
	return h, nil
}

// A state is an object at one revision. The zero value is that of an absent object.
type state struct {
	revision int64
	object   map[string]any // without managedFields and resourceVersion
	managers []managedFields
	yaml     string
}

func readState(t resources.Type, value resources.Value) (state, error) {
	o, err := value.Marked()
	if err != nil {
		return state{}, err
	}
	t.Convert(o, t.Version)
	meta, _ := o["metadata"].(map[string]any)
	s := state{revision: value.Revision, object: o, managers: parseManagers(meta["managedFields"])}
	delete(meta, "managedFields")
	delete(meta, "resourceVersion")
	var text strings.Builder
	err = jsonfmt.WriteYAML(&text, o)
	s.yaml = text.String()
	return s, err
}

func (s state) label() string {
	if s.revision == 0 {
		return "/dev/null"
	}
	return fmt.Sprintf("revision %d", s.revision)
}

// add appends a revision and returns the state that the next one is compared with.
func (h *History) add(v *resources.View, t resources.Type, value resources.Value, before state) state {
	r := Revision{Revision: value.Revision, Change: Modified}
	switch {
	case value.Tombstone != 0:
		r.Revision, r.Change = value.Tombstone, Deleted
	case value.First():
		r.Change = Created
	case len(h.Revisions) == 0:
		r.Change = Oldest
	}
	var after state
	if r.Change != Deleted {
		var err error
		if after, err = readState(t, value); err != nil {
			r.Error, after = err.Error(), before
		} else if m, ok := writer(before, after); ok {
			r.Manager, r.Operation, r.Subresource, r.Time = m.manager, m.operation, m.subresource, m.time
			r.Estimated = r.Change == Oldest && !m.time.IsZero() // a later write may have left no entry
		}
	}
	if head, err := value.Head(); err == nil && r.Change == Created && !head.Created.IsZero() {
		r.Time = head.Created
	}
	if r.Time.IsZero() {
		r.Time, r.Estimated = h.estimate(v, r.Revision)
	}
	r.Diff = udiff.Unified(before.label(), after.label(), before.yaml, after.yaml)
	h.Revisions = append(h.Revisions, r)
	return after
}

// estimate dates the next revision by the writes around it, and not before the last one.
func (h *History) estimate(v *resources.View, revision int64) (time.Time, bool) {
	t, ok := v.TimeOf(revision)
	if !ok {
		return time.Time{}, false
	}
	if n := len(h.Revisions); n > 0 && h.Revisions[n-1].Time.After(t) {
		t = h.Revisions[n-1].Time
	}
	return t.UTC().Truncate(time.Second), true
}

// WriteText prints a heading and a diff for each revision.
func (h *History) WriteText(w io.Writer) error {
	b := bufio.NewWriter(w)
	for i, r := range h.Revisions {
		if i > 0 {
			fmt.Fprintln(b)
		}
		fmt.Fprintln(b, plaintext.Cell(r.heading()))
		switch {
		case r.Error != "":
			fmt.Fprintln(b, "Not readable: "+plaintext.Cell(r.Error))
		case r.Diff != "":
			fmt.Fprint(b, r.Diff) // the YAML is escaped
		case r.Change == Modified:
			fmt.Fprintln(b, "No visible change. Masked values and managedFields are not compared.")
		}
	}
	return b.Flush()
}

func (r Revision) heading() string {
	s := fmt.Sprintf("Revision %d: %s", r.Revision, r.Change)
	if r.Change == Oldest {
		s = fmt.Sprintf("Revision %d (earlier ones are not available): last written", r.Revision)
	}
	switch {
	case r.Time.IsZero():
		s += " at an unknown time"
	case r.Estimated:
		s += " at about " + bundle.FormatTime(r.Time)
	default:
		s += " at " + bundle.FormatTime(r.Time)
	}
	if r.Manager != "" {
		s += fmt.Sprintf(" by %s (%s)", r.Manager, strings.TrimSuffix(r.Operation+", "+r.Subresource, ", "))
	}
	return s
}
