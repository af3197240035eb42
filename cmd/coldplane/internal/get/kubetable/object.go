package kubetable

import (
	"strconv"
	"strings"
	"time"
)

// An object is decoded JSON. Its methods take a path of keys joined by dots, and return the
// zero value if the path leads nowhere or to another type.
type object map[string]any

func (o object) get(path string) any {
	for {
		key, rest, nested := strings.Cut(path, ".")
		if !nested {
			return o.field(key)
		}
		o, _ = o.field(key).(map[string]any)
		path = rest
	}
}

func (o object) has(path string) bool { return o.get(path) != nil }

func (o object) child(path string) object {
	m, _ := o.get(path).(map[string]any)
	return m
}

// text also formats a number or a Boolean, as in quantities and int-or-string fields.
func (o object) text(path string) string { return scalar(o.get(path)) }

func scalar(v any) string {
	switch v := v.(type) {
	case string:
		return v
	case bool:
		return strconv.FormatBool(v)
	case int64:
		return strconv.FormatInt(v, 10)
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	case map[string]any:
		object(v).trip()
	}
	return ""
}

func (o object) int(path string) int64 {
	switch v := o.get(path).(type) {
	case int64:
		return v
	case float64:
		return int64(v)
	}
	return 0
}

func (o object) bool(path string) bool { return o.get(path) == true }

func (o object) time(path string) time.Time {
	s := o.text(path)
	if s == "" {
		return time.Time{}
	}
	t, _ := time.Parse(time.RFC3339, s)
	return t
}

// len is the size of a list or a map.
func (o object) len(path string) int64 {
	if list, ok := o.get(path).([]any); ok {
		return int64(len(list))
	}
	return int64(len(o.child(path)))
}

func (o object) list(path string) []object {
	items, _ := o.get(path).([]any)
	list := make([]object, len(items))
	for i, item := range items {
		list[i], _ = item.(map[string]any)
	}
	return list
}

func (o object) strings(path string) []string {
	items, _ := o.get(path).([]any)
	var list []string
	for _, item := range items {
		list = append(list, scalar(item))
	}
	return list
}

func (o object) stringMap(path string) map[string]string {
	child := o.child(path)
	m := make(map[string]string, len(child))
	for k, v := range child {
		m[k] = scalar(v)
	}
	return m
}

// each returns one field of every item of a list.
func (o object) each(path, field string) []string {
	var list []string
	for _, item := range o.list(path) {
		list = append(list, item.text(field))
	}
	return list
}

// find returns the first item of a list that has the given type, or nil.
func (o object) find(path, typ string) object {
	for _, item := range o.list(path) {
		if item.text("type") == typ {
			return item
		}
	}
	return nil
}

func (o object) condition(typ string) object { return o.find("status.conditions", typ) }

// is reports whether a condition is true.
func (o object) is(typ string) bool { return o.condition(typ).text("status") == "True" }

func (o object) deleting() bool { return o.has("metadata.deletionTimestamp") }

func (o object) annotation(key string) string { return scalar(o.child("metadata.annotations")[key]) }
