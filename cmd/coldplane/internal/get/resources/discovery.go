package resources

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/version"

	"coldplane/analyze/etcdstore"
)

// HoldsObjects reports whether the keys of a type are API objects.
func HoldsObjects(typeKey string) bool {
	return typeKey != etcdstore.Foreign && !slices.Contains(internalKeys, typeKey)
}

// findTypes merges the built-in types, those of CRDs and those that keys name.
func (v *View) findTypes() []Type {
	types := builtinTypes()
	builtin := len(types)
	types = append(types, v.customTypes()...)
	byKey, byKind := map[string]int{}, map[schema.GroupKind]int{}
	for i, t := range slices.Backward(types) {
		byKey[t.Key], byKind[t.GVK().GroupKind()] = i, i
	}
	for _, s := range v.set.Types() {
		if !HoldsObjects(s.Type) {
			continue
		}
		stored := v.storedType(s)
		i, known := byKey[s.Type]
		if !known && !v.HasHistory() { // the keys of saved objects have a guessed plural
			i, known = byKind[stored.GVK().GroupKind()]
			known = known && !types[i].Stored
		}
		if !known {
			types = append(types, stored)
			continue
		}
		t := &types[i]
		t.Key, t.Stored = s.Type, true
		if stored.Kind == t.Kind && stored.Version != "" && !t.converts() {
			*t = t.servedAs(stored.APIVersion)
		}
	}
	slices.SortStableFunc(types[builtin:], func(a, b Type) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Resource, b.Resource))
	})
	return types
}

// storedType describes a type by its keys and values alone.
func (v *View) storedType(s etcdstore.TypeStats) Type {
	t := Type{Key: s.Type, Resource: etcdstore.Resource(s.Type), Namespaced: v.backend.namespaced(s), Stored: true}
	if i := slices.IndexFunc(s.Formats, func(f etcdstore.FormatStats) bool { return f.Kind != "" }); i >= 0 {
		t.Kind = s.Formats[i].Kind
		t.Singular = strings.ToLower(t.Kind)
		t = t.servedAs(s.Formats[i].APIVersion)
	}
	if group, _, ok := strings.Cut(s.Type, "/"); ok && strings.Contains(group, ".") && t.Group == "" {
		t.Group = group
	}
	return t
}

// servedAs returns the type with one version.
func (t Type) servedAs(apiVersion string) Type {
	if gv, err := schema.ParseGroupVersion(apiVersion); err == nil && gv.Version != "" {
		t.APIVersion, t.Group, t.Version, t.Versions = apiVersion, gv.Group, gv.Version, []string{gv.Version}
	}
	return t
}

// customTypes returns the types of the CRDs, and of deleted CRDs whose objects are still
// in the database. A CRD that cannot be read leaves its type to be described by its keys.
func (v *View) customTypes() []Type {
	var types []Type
	have := map[string]bool{}
	add := func(from *View) {
		l, _ := from.List(context.Background(), Query{Type: Type{Key: crdKey}})
		for value := range from.backend.read(l.Entries, false) {
			if t, ok := customType(value.data); ok && !have[t.Key] && (from == v || v.hasKeys(t.Key)) {
				types, have[t.Key] = append(types, t), true
			}
		}
	}
	add(v)
	orphaned := func(s etcdstore.TypeStats) bool {
		return s.Live == 0 && strings.Contains(s.Type, ".") && !have[s.Type] && s.Type != crdKey && s.Type != apiServiceKey
	}
	if deleted, err := v.At(Moment{Deleted: true}); err == nil && slices.ContainsFunc(v.set.Types(), orphaned) {
		add(deleted)
	}
	return types
}

func (v *View) hasKeys(key string) bool {
	return slices.ContainsFunc(v.set.Types(), func(s etcdstore.TypeStats) bool { return s.Type == key })
}

// definition is a CRD of v1 or v1beta1 without its schemas, which can take megabytes.
type definition struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Metadata   struct {
		Name string `json:"name"`
	} `json:"metadata"`
	Spec struct {
		Group string `json:"group"`
		Scope string `json:"scope"`
		Names struct {
			Plural     string   `json:"plural"`
			Singular   string   `json:"singular,omitempty"`
			Kind       string   `json:"kind"`
			ListKind   string   `json:"listKind,omitempty"`
			ShortNames []string `json:"shortNames,omitempty"`
			Categories []string `json:"categories,omitempty"`
		} `json:"names"`
		Conversion struct {
			Strategy string `json:"strategy,omitempty"`
		} `json:"conversion"`
		Versions []struct {
			Name    string `json:"name"`
			Served  bool   `json:"served"`
			Storage bool   `json:"storage"`
			perVersion
		} `json:"versions,omitempty"`
		Version string `json:"version,omitempty"` // v1beta1
		perVersion
	} `json:"spec"`
}

// perVersion is what v1beta1 may also state once for all versions.
type perVersion struct {
	Columns          json.RawMessage `json:"additionalPrinterColumns,omitempty"`
	SelectableFields json.RawMessage `json:"selectableFields,omitempty"`
}

func customType(crd []byte) (Type, bool) {
	var d definition
	if json.Unmarshal(crd, &d) != nil {
		return Type{}, false
	}
	spec, names := d.Spec, d.Spec.Names
	var served []string
	storage := spec.Version
	for _, v := range spec.Versions {
		if v.Served {
			served = append(served, v.Name)
		}
		if v.Storage {
			storage = v.Name
		}
	}
	if len(served) == 0 || spec.Conversion.Strategy == "Webhook" {
		served = []string{storage}
	}
	slices.SortFunc(served, func(a, b string) int { return version.CompareKubeAwareVersionStrings(b, a) })
	t := Type{Key: spec.Group + "/" + names.Plural, Resource: names.Plural, Kind: names.Kind, Singular: cmp.Or(names.Singular, strings.ToLower(names.Kind)),
		ShortNames: names.ShortNames, Categories: names.Categories, Namespaced: spec.Scope != "Cluster", webhook: spec.Conversion.Strategy == "Webhook"}
	t = t.servedAs(spec.Group + "/" + served[0])
	t.Versions = slices.Compact(served)
	slim, err := json.Marshal(d)
	if err != nil || json.Unmarshal(slim, &t.CRD) != nil {
		return Type{}, false
	}
	crdToV1(t.CRD)
	return t, t.Group != "" && t.Resource != "" && t.Kind != ""
}
