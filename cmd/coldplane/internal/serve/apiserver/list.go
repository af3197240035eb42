package apiserver

import (
	"encoding/base64"
	"iter"
	"net/http"
	"slices"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	operator "k8s.io/apimachinery/pkg/selection"

	"coldplane/cmd/coldplane/internal/get/kubetable"
	"coldplane/cmd/coldplane/internal/get/resources"
)

// A selection is the objects that a list or a watch asks for.
type selection struct {
	res      *resource
	query    resources.Query
	selector *kubetable.Selector
	byLabel  bool
	mentions []string // texts that each of them contains
	brief    bool     // managedFields are not needed
}

// literalFields are the fields that kubectl describe selects by. They are stored as they
// are written, so an object that lacks the text need not be decoded.
var literalFields = []string{"spec.nodeName", "involvedObject.name", "involvedObject.uid"}

func (s *server) selection(res *resource, q resources.Query, p *params) (*selection, error) {
	byLabel := p.Get("labelSelector")
	byField, err := fields.ParseSelector(p.Get("fieldSelector"))
	if err == nil && res.gvr.Group == resources.EventsGroup {
		byField, err = resources.CoreEventSelector(byField)
	}
	if err != nil {
		return nil, badRequest("invalid field selector %q: %v", p.Get("fieldSelector"), err)
	}
	sel := &selection{res: res, query: q, byLabel: byLabel != ""}
	if sel.selector, err = res.printer().Selector(byLabel, byField.String()); err != nil {
		return nil, badRequest("%v", err)
	}
	for _, term := range byField.Requirements() {
		switch {
		case term.Operator == operator.NotEquals:
		case term.Field == "metadata.name":
			sel.query.Name = term.Value
		case slices.Contains(literalFields, term.Field) && plainName(term.Value):
			sel.mentions = append(sel.mentions, term.Value)
		}
	}
	return sel, nil
}

// passesOver reports whether a value is known not to be selected before it is decoded.
func (sel *selection) passesOver(v resources.Value) bool {
	if slices.ContainsFunc(sel.mentions, v.Lacks) {
		return true
	}
	if !sel.byLabel {
		return false
	}
	head, err := v.Head()
	return err == nil && !sel.selector.MatchesLabels(head.Labels)
}

// decodeAhead is how many values of a list are decoded in parallel.
const decodeAhead = 8

// candidates decodes the values that may be selected, and yields them in their order.
func (sel *selection) candidates(values iter.Seq[resources.Value]) iter.Seq[item] {
	return func(yield func(item) bool) {
		var pending []chan item
		for v := range values {
			if sel.passesOver(v) {
				continue
			}
			done := make(chan item, 1)
			pending = append(pending, done)
			go func(v resources.Value) {
				if sel.brief {
					v = v.Brief()
				}
				done <- sel.res.decode(v)
			}(v.Clone())
			if len(pending) == decodeAhead {
				if !yield(<-pending[0]) {
					return
				}
				pending = pending[1:]
			}
		}
		for _, done := range pending {
			if !yield(<-done) {
				return
			}
		}
	}
}

// batch is how many entries are held at a time.
const batch = 2000

// each calls f with the selected objects, at most limit of them unless that is 0. If more
// may follow, it returns the key of the last one.
func (s *server) each(w http.ResponseWriter, r *http.Request, sel *selection, limit int64, f func(item) error) (last string, err error) {
	s.warnIfPartial(w, sel.query)
	q := sel.query
	q.Limit = batch
	for {
		l, err := s.view.List(r.Context(), q)
		if err != nil || len(l.Entries) == 0 {
			return "", err
		}
		q.After = l.Entries[len(l.Entries)-1].Key
		for it := range sel.candidates(s.view.Read(l.Entries)) {
			if err := r.Context().Err(); err != nil {
				return "", err
			}
			if sel.res.warnIfUnreadable(w, it); !sel.selector.Matches(it.object) {
				continue
			}
			if err := f(it); err != nil {
				return "", err
			}
			if limit--; limit == 0 && (l.Truncated || it.key != q.After) {
				return it.key, nil
			}
		}
		if err := r.Context().Err(); err != nil || !l.Truncated {
			return "", err
		}
	}
}

// resourceVersion is that of every list. Saved objects have no revision, and "0" means any.
func (s *server) resourceVersion() string { return strconv.FormatInt(max(s.view.Revision(), 1), 10) }

// collection answers a list or a watch.
func (s *server) collection(w http.ResponseWriter, r *http.Request, res *resource, q resources.Query) error {
	p := &params{Values: r.URL.Query()}
	f, err := s.negotiate(r, res)
	if err != nil {
		return err
	}
	sel, err := s.selection(res, q, p)
	if err != nil {
		return err
	}
	sel.brief = f.shape == asTable && f.include != metav1.IncludeObject
	if p.flag("watch") {
		return s.watch(w, r, sel, f, p)
	}
	if p.Get("resourceVersionMatch") == string(metav1.ResourceVersionMatchExact) && p.Get("resourceVersion") != s.resourceVersion() {
		return failure(http.StatusGone, metav1.StatusReasonExpired, "only revision %s is served. Start coldplane serve with --rev for another", s.resourceVersion())
	}
	limit := p.number("limit")
	after, err := base64.RawURLEncoding.DecodeString(p.Get("continue"))
	if err != nil {
		return badRequest("invalid continue token: %v", err)
	} else if p.err != nil {
		return p.err
	}
	sel.query.After = string(after)
	out := newStream(w)
	return out.end(s.writeList(w, r, out, sel, f, max(limit, 0)))
}

// writeList writes the metadata last, when it knows whether the list goes on. The stream
// keeps the first error of a write.
func (s *server) writeList(w http.ResponseWriter, r *http.Request, out *stream, sel *selection, f *format, limit int64) error {
	head, elements := f.listHead()
	out.WriteString("{")
	for _, name := range []string{"kind", "apiVersion", "columnDefinitions"} {
		if value, ok := head[name]; ok {
			out.WriteString(`"` + name + `":`)
			_ = out.json(value) // strings and columns always marshal
			out.WriteString(",")
		}
	}
	out.WriteString(`"` + elements + `":[`)
	separator := ""
	rows := sorter{write: func(it item) error {
		out.WriteString(separator)
		separator = ","
		return out.json(f.element(it))
	}}
	if f.shape == asTable {
		rows.order = sel.res.printer().Order()
	}
	last, err := s.each(w, r, sel, limit, rows.add)
	if err == nil {
		err = rows.flush()
	}
	if err != nil {
		return err
	}
	out.WriteString(`],"metadata":`)
	err = out.json(metav1.ListMeta{ResourceVersion: s.resourceVersion(), Continue: base64.RawURLEncoding.EncodeToString([]byte(last))})
	out.WriteString("}\n")
	return err
}

// maxSorted bounds the rows that are held to be sorted.
const maxSorted = 500

// A sorter passes on the rows of a table, sorted if its type has an order of its own.
type sorter struct {
	order func(a, b map[string]any) int // nil for the order of the keys
	write func(item) error
	held  []item
}

func (s *sorter) add(it item) error {
	if s.held = append(s.held, it); s.order != nil && len(s.held) < maxSorted {
		return nil
	}
	return s.flush()
}

func (s *sorter) flush() error {
	slices.SortStableFunc(s.held, func(a, b item) int { return s.order(a.object, b.object) })
	for _, it := range s.held {
		if err := s.write(it); err != nil {
			return err
		}
	}
	s.held = s.held[:0]
	return nil
}
