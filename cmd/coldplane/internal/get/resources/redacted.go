package resources

import (
	"bytes"
	"slices"
	"strings"
	"sync"

	"coldplane/bundle/decode/kubevalue"
	"coldplane/bundle/redact"
	"coldplane/internal/text/lazyregexp"
)

// Marked is Object for people. A field that a scrub has overwritten is Redacted, whatever its
// type, where Object has a zero or a wrong value. An object of which unknown fields were
// overwritten has Redacted as a key.
func (v Value) Marked() (map[string]any, error) { return v.mark(&marker{}) }

// MarkedTyped is Marked for clients that decode into Go types, and so reject a string in the
// place of anything else. An overwritten object has only the key Redacted. Other such fields are
// left out and named under that key. Those clients show neither, so their paths are returned too.
func (v Value) MarkedTyped() (o map[string]any, paths []string, err error) {
	m := &marker{typed: true}
	o, err = v.mark(m)
	slices.Sort(m.paths)
	return o, m.paths, err
}

// A marker marks the overwritten fields of one decoded object.
type marker struct {
	typed   bool
	paths   []string
	remains func() *redact.Remains
}

var scrubber = sync.OnceValue(func() *redact.Values { return redact.NewValues(redact.LevelValues, nil) })

// mayBeScrubbed also looks for fillers, because the copy of a file without a checksum does not say that it is one.
func (v Value) mayBeScrubbed() bool {
	return v.scrubbed || v.Revision > 0 && (bytes.Contains(v.data, []byte("xxx")) || bytes.Contains(v.data, []byte("{  ")))
}

func (v Value) mark(m *marker) (map[string]any, error) {
	o, err := v.Object()
	if err != nil || !v.mayBeScrubbed() {
		return o, err
	}
	m.remains = sync.OnceValue(func() *redact.Remains {
		again := bytes.Clone(v.data)
		if scrubber().Scrub([]byte(v.Key), again); !bytes.Equal(again, v.data) { // as at the level secrets
			return nil
		}
		return redact.RemainsOf(v.Key, v.data, true)
	})
	if e, ok := kubevalue.Unwrap(v.data); ok {
		dec, _ := decoder() // Object has used it
		if t := dec.GoType(e.APIVersion, e.Kind); t != nil {
			m.message(o, e.Object, t, nil)
		}
	} else if r := m.remains(); r != nil {
		custom := strings.Contains(v.Type, ".") && o["kind"] != "CustomResourceDefinition" && o["kind"] != "APIService"
		m.typed = m.typed && !custom
		m.json(o, r)
	}
	if text, _ := o["message"].(string); v.Type == "events" && strings.Contains(text, "xxx") && m.remains() != nil {
		o["message"] = freeText.ReplaceAllString(text, "$1"+Redacted+"$2")
	}
	return o, nil
}

// freeText matches the overwritten part of an Event's message.
var freeText = lazyregexp.New(`(^|[ ")])x{3,}($|: | \()`)

// json marks a value that is stored as JSON, where a scrub turns strings into x and digits into 1.
func (m *marker) json(value any, r *redact.Remains) any {
	switch x := value.(type) {
	case string:
		if x != "" && strings.Trim(x, "x") == "" && !r.Holds(x) {
			return Redacted
		}
	case int64, float64:
		if !r.Holds(x) {
			return Redacted
		}
	case []any:
		for i := range x {
			x[i] = m.json(x[i], r)
		}
	case map[string]any:
		if len(x) > 0 && !r.Names() {
			return map[string]any{Redacted: Redacted}
		}
		var dropped []string
		for key, field := range x {
			_, text := field.(string)
			if x[key] = m.json(field, r.Field(key)); m.typed && !text && x[key] == Redacted {
				dropped = append(dropped, key)
			}
		}
		slices.Sort(dropped)
		for _, key := range dropped {
			leaveOut(x, key)
		}
	}
	return value
}

// leaveOut removes a field, and names it under the key Redacted.
func leaveOut(o map[string]any, name string) {
	delete(o, name)
	if others, ok := o[Redacted].(string); !ok {
		o[Redacted] = name
	} else if !slices.Contains(strings.Split(others, ", "), name) {
		o[Redacted] = others + ", " + name
	}
}
