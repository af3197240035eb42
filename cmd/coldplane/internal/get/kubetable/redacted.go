package kubetable

import (
	"slices"

	"coldplane/cmd/coldplane/internal/get/resources"
)

// A cell that is calculated from a redacted field is itself redacted, and not 0 or <none>. So
// that no column has to check, such an object is read through a copy whose marks record their use.
type tripwire struct{ tripped bool }

// hasRedacted reports whether a value has any of the marks of resources.Value.Marked.
func hasRedacted(v any) bool {
	switch v := v.(type) {
	case string:
		return v == resources.Redacted
	case []any:
		return slices.ContainsFunc(v, hasRedacted)
	case map[string]any:
		for key, field := range v {
			if key == resources.Redacted || hasRedacted(field) {
				return true
			}
		}
	}
	return false
}

// wire copies a value. Each mark becomes an object that has t under the key Redacted.
func (t *tripwire) wire(v any) any {
	switch v := v.(type) {
	case string:
		if v == resources.Redacted {
			return map[string]any{resources.Redacted: t}
		}
	case []any:
		list := make([]any, len(v))
		for i, item := range v {
			list[i] = t.wire(item)
		}
		return list
	case map[string]any:
		o := make(map[string]any, len(v))
		for key, field := range v {
			if o[key] = t.wire(field); key == resources.Redacted {
				o[key] = t
			}
		}
		return o
	}
	return v
}

// trip records that something was read which the object may have had.
func (o object) trip() {
	if t, ok := o[resources.Redacted].(*tripwire); ok {
		t.tripped = true
	}
}

// field returns the value of one key.
func (o object) field(key string) any {
	v, ok := o[key]
	if !ok {
		o.trip()
	} else if child, _ := v.(map[string]any); len(child) == 1 {
		object(child).trip()
	}
	return v
}
