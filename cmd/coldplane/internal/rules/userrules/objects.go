package userrules

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"

	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/bundle/redact"
	"coldplane/cmd/coldplane/internal/get/resources"
	"coldplane/internal/model/component"
)

// Bounds of objects[TYPE], which is held in memory. forEach holds one object at a time.
const (
	maxListed      = 10000
	maxListedBytes = 32 << 20
)

// errNoType means that the cluster is known to have no such type of object.
var errNoType = errors.New("the cluster has no such type of object")

// findObjects lists the objects of a type, and says why there may be others.
func (v *view) findObjects(resource, namespace string) (_ []resources.Entry, more gap, _ error) {
	set, err := objects.Any.Try(v.pass, nil)
	if err != nil {
		return nil, gapOf(bundle.KindStore, nil, err), nil
	}
	if v.objects == nil {
		v.objects = resources.New(set)
	}
	unlisted := missing(bundle.KindStore, nil, bundle.NotCollected, "the input does not list all "+resource)
	if v.complete {
		unlisted = nil
	}
	t, err := v.objects.Lookup(resource)
	if e, ok := errors.AsType[*resources.AmbiguousTypeError](err); ok {
		return nil, nil, fmt.Errorf("%w: use one of %s", e, strings.Join(e.Candidates, ", "))
	}
	if e, ok := errors.AsType[*resources.UnknownTypeError](err); ok {
		if v.objects.HasHistory() && !e.Damaged {
			return nil, nil, errNoType
		}
		return nil, unlisted, nil
	}
	if !t.Namespaced {
		namespace = ""
	}
	if !v.objects.Lists(t, namespace) {
		more = unlisted
	}
	list, err := v.objects.List(context.Background(), resources.Query{Type: t, Namespace: namespace})
	return list.Entries, more, err
}

// readObjects decodes objects one at a time.
func (v *view) readObjects(entries []resources.Entry) iter.Seq[*item] {
	return func(yield func(*item) bool) {
		if len(entries) == 0 {
			return
		}
		for value := range v.objects.Read(entries) {
			if !yield(v.object(value)) {
				return
			}
		}
	}
}

// objectLists is the variable objects.
func (v *view) objectLists() ref.Val {
	return &mapping{view: v, more: missing(bundle.KindStore, nil, bundle.Unsupported, "objects must be read by type"), find: func(resource string) (any, bool) {
		var failed error
		list := v.list("objects/"+resource, func() ([]*item, gap) {
			entries, more, err := v.findObjects(resource, "")
			size := 0
			for _, e := range entries {
				size += e.Size
			}
			if len(entries) > maxListed || size > maxListedBytes {
				more = missing(bundle.KindStore, nil, bundle.LimitReached, "too many "+resource+" for objects[...]: use forEach")
			}
			if err != errNoType {
				failed = err
			}
			if more != nil {
				return nil, more
			}
			return slices.Collect(v.readObjects(entries)), nil
		})
		if failed != nil {
			list = types.WrapErr(failed)
			v.lists["objects/"+resource] = list
		}
		return list, true
	}}
}

func (v *view) object(value resources.Value) *item {
	name := strings.TrimPrefix(value.Namespace+"/"+value.Name, "/")
	it := &item{subject: name, component: component.Cluster, evidence: analyze.See(value.Source, name)}
	o, err := value.Object()
	if err != nil {
		why := missing(bundle.KindStore, nil, bundle.Damaged, err.Error())
		if value.Encrypted() {
			why.Reason = bundle.Redacted
		}
		it.value = v.record(map[string]any{"metadata": v.record(map[string]any{"name": value.Name, "namespace": value.Namespace}, why)}, why)
		return it
	}
	meta, _ := o["metadata"].(map[string]any)
	if meta == nil {
		meta = map[string]any{}
	}
	defaults := map[string]any{"namespace": "", "labels": map[string]any{}, "annotations": map[string]any{}, "finalizers": []any{}, "ownerReferences": []any{}}
	maps.Copy(defaults, meta)
	o["metadata"] = defaults
	withhold(o, value.Type == "secrets" || o["kind"] == "Secret")
	it.value = v.value(v.field("", o, v.objects.Remains(value)))
	return it
}

// withhold replaces the placeholders for the values of a Secret with gaps.
func withhold(o map[string]any, secret bool) {
	why := missing(bundle.KindStore, nil, bundle.Redacted, "values that may be secret are not in the view")
	annotations, _ := o["metadata"].(map[string]any)["annotations"].(map[string]any)
	if _, ok := annotations[corev1.LastAppliedConfigAnnotation]; ok {
		annotations[corev1.LastAppliedConfigAnnotation] = why
	}
	for _, m := range []any{o["data"], o["stringData"], annotations} {
		if values, ok := m.(map[string]any); ok && secret {
			for key := range values {
				values[key] = why
			}
		}
	}
}

// field returns a part of an object for CEL, or a gap if it is secret or was scrubbed.
func (v *view) field(path string, x any, remains *redact.Remains) any {
	redacted := func() gap {
		return missing(bundle.KindStore, nil, bundle.Redacted, strings.TrimPrefix(path, ".")+" is redacted")
	}
	if !remains.Holds(x) {
		return redacted()
	}
	switch x := x.(type) {
	case string:
		if x == resources.Redacted || bundle.Obfuscated(x) || redact.String(x) != x {
			return redacted()
		}
	case []any:
		list := make([]ref.Val, len(x))
		for i, element := range x {
			value := v.field(path, element, remains)
			text, _ := element.(string)
			flag, _, _ := strings.Cut(text, "=")
			if _, unknown := value.(gap); unknown || redact.SecretFlag(flag) {
				return redacted()
			}
			list[i] = v.value(value)
		}
		return types.NewRefValList(types.DefaultTypeAdapter, list)
	case map[string]any:
		m := &mapping{view: v, keys: slices.Sorted(maps.Keys(x))}
		if !remains.Names() {
			m.more = missing(bundle.KindStore, nil, bundle.Redacted, "a part of "+strings.TrimPrefix(path, ".")+" is redacted")
		}
		m.find = func(key string) (any, bool) {
			value, ok := x[key]
			if !ok && (remains.Names() || remains.Field(key).Holds(nil)) {
				return nil, false
			}
			below := remains.Field(key)
			if text, ok := value.(string); ok && key == "value" { // of an environment variable or a header
				if pair := fmt.Sprint(x["name"], "=", text); redact.String(pair) != pair {
					below = &redact.Remains{}
				}
			}
			return v.field(path+"."+key, value, below), true
		}
		return m
	}
	return x
}
