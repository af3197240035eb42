package kubeget

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"coldplane/cmd/coldplane/internal/get/kubetable"
	"coldplane/cmd/coldplane/internal/get/resources"
	"coldplane/cmd/coldplane/internal/plaintext"
)

// A Source is a view to search. Several are searched together only for deleted objects.
type Source struct {
	View *resources.View
	Name string // of its database, if the output is to say where objects were found
	// Fallback marks a last source that is named only for what no other has.
	Fallback bool
}

// A Result is the objects that were found, ready to be written in one format.
type Result struct {
	// Notices say why the result is empty or where the objects are. Warnings say what it
	// lacks. Both are escaped for a terminal.
	Notices, Warnings []string

	request      Request
	format       Format
	groups       []*group
	minor        int // of the cluster's release, whose columns are printed
	severalTypes bool
}

// A group is the objects of one type that follow one another. It is one table.
type group struct {
	typ     resources.Type
	printer *kubetable.Printer
	items   []*item
	header  []string // set by the formats that have one for each type

	byRecord                       map[record]*item
	unreadable, undecided, leftOut int
	whyUnreadable                  error
}

// A record identifies an object, or one of its deletions, across the databases of a cluster.
type record struct {
	key       string
	tombstone int64
}

// An item is what is kept of an object: only as much as the format prints.
type item struct {
	resources.Entry
	sources []string
	order   sortKey
	cells   []string
	fields  map[string]any
	json    json.RawMessage
}

// An object is a value that was selected. It is valid only while it is rendered.
type object struct {
	resources.Value
	view   *resources.View
	fields map[string]any // only its name and the reason, if err is set
	err    error
}

// Search finds the objects of a request. It fails with a *RequestError or an error of
// View.Lookup, which it returns only if no source has the type.
func Search(ctx context.Context, sources []Source, r Request, f Format) (*Result, error) {
	res := &Result{request: r, format: f, severalTypes: r.severalTypes(sources[0].View)}
	_, table := f.(*Table)
	if table {
		res.minor = sources[0].View.Release().Minor
	}
	for i, target := range r.Targets {
		if slices.Contains(r.Targets[:i], target) {
			continue
		}
		if err := res.search(ctx, sources, target); err != nil {
			return nil, err
		}
	}
	for _, g := range res.groups {
		res.Warnings = append(res.Warnings, g.warnings(r.Limit)...)
		if len(sources) > 1 {
			slices.SortStableFunc(g.items, func(a, b *item) int { return cmp.Compare(a.Key, b.Key) })
		}
		if order := g.printer.Order(); order != nil && table {
			slices.SortStableFunc(g.items, func(a, b *item) int { return order(a.fields, b.fields) })
		}
		sortItems(g.items)
	}
	if r.SortBy != nil && !res.Empty() && !slices.ContainsFunc(res.items(), func(it *item) bool { return it.order.rank != absent }) {
		return nil, &RequestError{fmt.Sprintf("no object has the field %s of --sort-by", r.SortBy.text), "use -o yaml to see the fields"}
	}
	if !table {
		res.Notices = append(res.Notices, res.whereFound()...)
	}
	return res, nil
}

func (res *Result) search(ctx context.Context, sources []Source, target Target) error {
	var failures []error
	var notices, partial []string
	from, found := len(res.groups), false
	for _, s := range sources {
		queries, category, err := res.request.Queries(s.View, target)
		if err != nil {
			failures = append(failures, err)
		}
		for _, q := range queries {
			list, err := s.View.List(ctx, q)
			if err != nil {
				return err
			}
			found = found || len(list.Entries) > 0
			if list.Truncated {
				res.Warnings = appendNew(res.Warnings, "too many objects changed since that revision to hold them all, so some are missing")
			}
			if !category {
				notices = appendNew(notices, s.View.Notice(q, list))
			} else if !s.View.HasHistory() && !s.View.Lists(q.Type, q.Namespace) {
				partial = append(partial, q.Type.Resource)
			}
			if err := res.add(ctx, res.groupOf(q.Type, from, category), s, list.Entries); err != nil {
				return err
			}
		}
	}
	if len(failures) == len(sources) {
		return failures[0]
	}
	if len(partial) > 0 {
		notices = append(notices, plaintext.Cell("the input does not list all "+strings.Join(partial, ", ")+", so the cluster may have others"))
	}
	if !found || len(sources) == 1 {
		res.Notices = append(res.Notices, notices...)
	}
	return nil
}

func appendNew(list []string, s string) []string {
	if s == "" || slices.Contains(list, s) {
		return list
	}
	return append(list, s)
}

// groupOf returns the group for a type: one of this target, which begin at from, or the
// last one before them, or a new one.
func (res *Result) groupOf(t resources.Type, from int, category bool) *group {
	if !category {
		from = max(from-1, 0)
	}
	for _, g := range res.groups[from:] {
		if g.typ.Key == t.Key && g.typ.Version == t.Version {
			return g
		}
	}
	g := &group{typ: t, printer: kubetable.For(t.GVK(), t.CRD).Release(res.minor), byRecord: map[record]*item{}}
	res.groups = append(res.groups, g)
	return g
}

// add reads the entries and renders those that the selectors match.
func (res *Result) add(ctx context.Context, g *group, s Source, entries []resources.Entry) error {
	r := res.request
	selector, err := g.printer.Selector(r.Labels, r.Fields)
	if err != nil {
		return &RequestError{fmt.Sprintf("%s: %v", g.typ.Resource, err), "examples: -l app=web,tier!=db, --field-selector metadata.name=web"}
	}
	read := 0
	for value := range s.View.Read(entries) {
		if read++; ctx.Err() != nil {
			return ctx.Err()
		}
		id := record{value.Key, value.Tombstone}
		it := g.byRecord[id]
		if it != nil && s.Name != "" {
			if !s.Fallback || it.Revision == 0 && value.Revision > 0 {
				it.sources = appendNew(it.sources, s.Name)
			}
			if it.Revision > 0 { // otherwise this database may still have the value
				continue
			}
		} else {
			it = nil
		}
		o, ok := res.selected(g, selector, value)
		if !ok {
			continue
		}
		if it == nil {
			if r.Limit > 0 && len(g.items) == r.Limit {
				g.leftOut += len(entries) - read + 1
				break
			}
			it = &item{sources: appendNew(nil, s.Name)}
			g.items, g.byRecord[id] = append(g.items, it), it
		}
		o.view, it.Entry = s.View, value.Entry
		if it.order, err = orderOf(r.SortBy, g.typ, o.fields); err != nil {
			return err
		}
		if err := res.format.render(res, g, it, o); err != nil {
			return err
		}
	}
	return nil
}

// selected decodes a value if the selector matches it. Without selectors, an object that
// cannot be read is replaced by its name and the reason.
func (res *Result) selected(g *group, selector *kubetable.Selector, value resources.Value) (object, bool) {
	r := res.request
	if r.Labels != "" {
		if head, err := value.Head(); err == nil && !selector.MatchesLabels(head.Labels) {
			return object{}, false
		}
	}
	o := object{Value: value}
	if r.SortBy == nil { // decoding is most of the work
		switch res.format.(type) {
		case *Table:
			value = value.WithoutManagedFields()
		case Names:
			if r.Labels == "" && r.Fields == "" && g.typ.Kind != "Event" {
				return o, true
			}
		}
	}
	if o.fields, o.err = value.Marked(); o.err == nil {
		if !r.AsStored {
			g.typ.Convert(o.fields, g.typ.Version)
		}
		return o, selector.Matches(o.fields)
	}
	if r.Labels != "" || r.Fields != "" {
		g.undecided++
		g.whyUnreadable = cmp.Or(g.whyUnreadable, o.err)
		return o, false
	}
	why := o.err.Error()
	if !errors.Is(o.err, resources.ErrCompacted) {
		g.unreadable++
		g.whyUnreadable = cmp.Or(g.whyUnreadable, o.err)
		why = "not readable: " + why
	}
	o.fields = map[string]any{"metadata": map[string]any{"name": value.Name, "namespace": value.Namespace}, "coldplane": why}
	return o, true
}

func (g *group) warnings(limit int) (warnings []string) {
	warn := func(format string, args ...any) {
		warnings = append(warnings, plaintext.Cell(g.typ.Resource+": "+fmt.Sprintf(format, args...)))
	}
	if g.unreadable > 0 {
		warn("%s cannot be read (%v)", plaintext.Count(g.unreadable, "object"), g.whyUnreadable)
	}
	if g.undecided > 0 {
		warn("%s left out, because a selector cannot match what cannot be read (%v)", plaintext.Count(g.undecided, "object"), g.whyUnreadable)
	}
	if g.leftOut > 0 {
		warn("only the first %d by key are shown, and %d were not read. Narrow the list with -n, -l or --field-selector", limit, g.leftOut)
	}
	return warnings
}

// maxWhereFound bounds the notices that stand in for a table's column of databases.
const maxWhereFound = 20

func (res *Result) whereFound() (notices []string) {
	for _, g := range res.groups {
		for _, it := range g.items {
			if len(it.sources) == 0 {
				return nil
			}
			if len(notices) == maxWhereFound {
				return append(notices, "omit -o to see where the others were found")
			}
			name := strings.TrimPrefix(it.Namespace+"/"+it.Name, "/")
			notices = append(notices, plaintext.Cell(fmt.Sprintf("%s %s was found in %s", g.kind(), name, strings.Join(it.sources, ", "))))
		}
	}
	return notices
}

// kind is the type as kubectl writes it before a name: "pod", "deployment.apps".
func (g *group) kind() string {
	return strings.TrimSuffix(cmp.Or(strings.ToLower(g.typ.Kind), g.typ.Resource)+"."+g.typ.Group, ".")
}

// items returns the items of all groups. Only --sort-by mixes the types.
func (res *Result) items() (items []*item) {
	for _, g := range res.groups {
		items = append(items, g.items...)
	}
	if res.request.SortBy != nil {
		sortItems(items)
	}
	return items
}

// Keys returns the etcd keys of the objects that were found.
func (res *Result) Keys() (keys []string) {
	for _, it := range res.items() {
		keys = append(keys, it.Key)
	}
	return keys
}

// Empty reports that no object was found.
func (res *Result) Empty() bool {
	return !slices.ContainsFunc(res.groups, func(g *group) bool { return len(g.items) > 0 })
}

// NothingFound is kubectl's message for an empty listing.
func (res *Result) NothingFound() string {
	if res.request.AllNamespaces || slices.ContainsFunc(res.groups, func(g *group) bool { return !g.typ.Namespaced }) {
		return "No resources found"
	}
	return fmt.Sprintf("No resources found in %s namespace.", plaintext.Cell(cmp.Or(res.request.Namespace, "default")))
}
