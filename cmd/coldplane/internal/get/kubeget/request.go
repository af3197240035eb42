// Package kubeget does what kubectl get does, on views of an input: it finds the objects
// that a command line names and prints them in kubectl's formats.
package kubeget

import (
	"fmt"
	"slices"
	"strings"

	"coldplane/cmd/coldplane/internal/get/resources"
)

// A Request says which objects to find, and in which order.
type Request struct {
	Targets        []Target
	Namespace      string // "" for the default
	AllNamespaces  bool
	Labels, Fields string // selectors
	SortBy         *Path  // nil for the order of the keys, or of time for Events
	Limit          int    // of objects of one type; 0 for all
	AsStored       bool   // objects are not converted to the version that is served
}

// A Target is a type or a category, and a name or "" for all objects.
type Target struct{ Type, Name string }

// A RequestError means that the command line asks for something impossible.
type RequestError struct{ Problem, Hint string }

func (e *RequestError) Error() string { return e.Problem }

// ParseTargets parses the arguments TYPE[,TYPE...] [NAME...] or TYPE/NAME...
func ParseTargets(args []string) ([]Target, error) {
	const forms = "use TYPE[,TYPE...] [NAME...] or TYPE/NAME..., and then the inputs"
	var targets []Target
	if strings.Contains(args[0], "/") {
		for _, arg := range args {
			typ, name, ok := strings.Cut(arg, "/")
			if !ok || typ == "" || strings.Contains(typ, ",") {
				return nil, &RequestError{fmt.Sprintf("expected TYPE/NAME, got %q", arg), forms}
			}
			targets = append(targets, Target{typ, name})
		}
		return targets, nil
	}
	names := args[1:]
	if len(names) == 0 {
		names = []string{""}
	}
	for typ := range strings.SplitSeq(args[0], ",") {
		if typ == "" {
			return nil, &RequestError{fmt.Sprintf("empty type in %q", args[0]), forms}
		}
		for _, name := range names {
			targets = append(targets, Target{typ, name})
		}
	}
	return targets, nil
}

// NamesOne reports whether the request is for one object by its name, and so no listing.
func (r Request) NamesOne() bool { return len(r.Targets) == 1 && r.Targets[0].Name != "" }

// severalTypes reports whether names need their type before them.
func (r Request) severalTypes(v *resources.View) bool {
	keys := map[string]bool{}
	for _, target := range r.Targets {
		queries, _, err := r.Queries(v, target)
		if err != nil { // another database may have it
			keys[target.Type] = true
		}
		for _, q := range queries {
			keys[q.Type.Key] = true
		}
	}
	return len(keys) > 1
}

// Queries returns what a target means in a view: one query, or one for each type of a category.
func (r Request) Queries(v *resources.View, target Target) (queries []resources.Query, category bool, err error) {
	name := strings.ToLower(target.Type)
	t, err := v.Lookup(name)
	if err == nil && name != "all" {
		if parts := strings.Split(name, "."); len(parts) > 1 && slices.Contains(t.Versions, parts[1]) {
			t.Version = parts[1]
		}
		if t.IsEvent() && strings.HasSuffix(name, "."+resources.EventsGroup) {
			t.Group = resources.EventsGroup
		}
		return []resources.Query{r.query(v, t, target.Name)}, false, nil
	}
	for _, t := range v.Types() {
		if slices.Contains(t.Categories, name) {
			queries = append(queries, r.query(v, t, target.Name))
		}
	}
	if len(queries) == 0 {
		return nil, false, err
	}
	return queries, true, nil
}

func (r Request) query(v *resources.View, t resources.Type, name string) resources.Query {
	q := resources.Query{Type: t, Name: name}
	if !r.AllNamespaces {
		q.Namespace = v.Namespace(t, r.Namespace)
	}
	return q
}
