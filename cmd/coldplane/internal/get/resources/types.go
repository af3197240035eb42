package resources

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"coldplane/analyze/etcdstore"
)

// A Type is a type of object, as an API server's discovery describes it. Kind and the
// versions are empty for a type that is not built in, has no CRD and no readable object.
type Type struct {
	Key                    string // as in etcd keys: "minions", "example.com/widgets"
	Resource               string // the plural, without a group: "nodes", "widgets"
	Group, Version, Kind   string
	APIVersion             string   // Group and Version
	Versions               []string // all that Convert can give, Version first
	Singular               string
	ShortNames, Categories []string
	Namespaced             bool
	Stored                 bool           // the input has or had objects of it
	CRD                    map[string]any // as v1, with only its names, versions, columns and selectable fields; or nil

	webhook bool // converts between the versions of the CRD
}

// GVK returns the group, the preferred version and the kind.
func (t Type) GVK() schema.GroupVersionKind {
	return schema.GroupVersionKind{Group: t.Group, Version: t.Version, Kind: t.Kind}
}

// Name is the resource with its group: "pods", "deployments.apps".
func (t Type) Name() string {
	return schema.GroupResource{Group: t.Group, Resource: t.Resource}.String()
}

// Types returns the types of all moments in the order of discovery: the built-in ones and
// those of CRDs, with or without objects, and any other that the input has. The result is
// shared and must not be changed.
func (v *View) Types() []Type { return v.types() }

// Lists reports whether the input has all objects of a type in a namespace, or in all for
// "". If not, an empty list proves nothing.
func (v *View) Lists(t Type, namespace string) bool { return v.set.Lists(t.Key, namespace) }

// An UnknownTypeError means that the input has no objects of a type.
type UnknownTypeError struct {
	Name      string
	Available []string // the resources that it has, sorted
	Damaged   bool     // the database lost records, so some may have existed
}

func (e *UnknownTypeError) Error() string { return fmt.Sprintf("no objects of type %q", e.Name) }

// An AmbiguousTypeError means that a name fits several types.
type AmbiguousTypeError struct {
	Name       string
	Candidates []string // names that fit one each
}

func (e *AmbiguousTypeError) Error() string {
	return fmt.Sprintf("resource type %q is ambiguous", e.Name)
}

// Lookup finds a type by a name that kubectl takes: plural, singular, short or with its
// group. A type without objects is found only if the input shows that there are none.
// It fails with an *UnknownTypeError or an *AmbiguousTypeError.
func (v *View) Lookup(name string) (Type, error) {
	var found []Type
	for _, t := range v.Types() {
		if t.named(strings.ToLower(name)) && (t.Stored || v.knownEmpty(t)) {
			found = append(found, t)
		}
	}
	for _, preferred := range []func(Type) bool{
		func(t Type) bool { return t.Stored },
		func(t Type) bool { return t.CRD == nil && !strings.Contains(t.Key, ".") }, // built in
	} {
		if slices.ContainsFunc(found, preferred) {
			found = slices.DeleteFunc(found, func(t Type) bool { return !preferred(t) })
		}
	}
	if len(found) == 1 {
		return found[0], nil
	}
	if len(found) > 1 {
		e := &AmbiguousTypeError{Name: name}
		for _, t := range found {
			e.Candidates = append(e.Candidates, t.Name())
		}
		return Type{}, e
	}
	// Internal keys, and types of which only the keys are known.
	key, candidates := v.set.FindType(name)
	if len(candidates) > 0 {
		return Type{}, &AmbiguousTypeError{name, candidates}
	}
	var available []string
	for _, s := range v.set.Types() {
		if s.Type == key {
			return v.storedType(s), nil
		}
		if s.Type != etcdstore.Foreign {
			available = append(available, etcdstore.Resource(s.Type))
		}
	}
	slices.Sort(available)
	return Type{}, &UnknownTypeError{name, slices.Compact(available), v.HasHistory() && !v.set.Store.Whole()}
}

func (v *View) knownEmpty(t Type) bool {
	return v.Lists(t, "") && (!v.HasHistory() || v.set.Store.Whole())
}

// named reports whether a name in lower case is NAME, NAME.GROUP or NAME.VERSION.GROUP.
func (t Type) named(name string) bool {
	name, group, _ := strings.Cut(name, ".")
	if version, rest, _ := strings.Cut(group, "."); slices.Contains(t.Versions, version) {
		group = rest
	}
	return name != "" && (group == "" || group == t.Group) &&
		(name == t.Resource || name == t.Singular || name == strings.ToLower(t.Kind) || slices.Contains(t.ShortNames, name))
}

// Namespace returns the namespace to search, given the one that the user named or "".
// Objects of a cluster-scoped type are found whatever was named.
func (v *View) Namespace(t Type, named string) string {
	if !t.Namespaced {
		return ""
	}
	return cmp.Or(named, "default")
}
