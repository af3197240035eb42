package kubeget

import (
	"reflect"
	"strings"
	"time"
)

// managedFields is an entry of metadata.managedFields.
type managedFields struct {
	stamp
	fields map[string]any
}

// A stamp says who wrote and when. The scale subresource leaves no time.
type stamp struct {
	manager, operation, subresource string
	time                            time.Time
}

func parseManagers(v any) (managers []managedFields) {
	list, _ := v.([]any)
	for _, x := range list {
		entry, _ := x.(map[string]any)
		text := func(name string) string { s, _ := entry[name].(string); return s }
		when, _ := time.Parse(time.RFC3339, text("time"))
		fields, _ := entry["fieldsV1"].(map[string]any)
		managers = append(managers, managedFields{stamp{text("manager"), text("operation"), text("subresource"), when.UTC()}, fields})
	}
	return managers
}

// writer finds the field manager that made a change: the newest entry that is new or has a
// new time. Times are whole seconds, so it may also be one that owns a changed field. Some
// writes, such as bindings and deletions, have no manager.
func writer(before, after state) (last stamp, found bool) {
	old := map[stamp]bool{}
	for _, m := range before.managers {
		old[m.stamp] = true
	}
	for _, wrote := range []func(managedFields) bool{
		func(m managedFields) bool { return !old[m.stamp] },
		func(m managedFields) bool { return ownsChange(m.fields, before.object, after.object) },
	} {
		for _, m := range after.managers {
			if wrote(m) && (!found || !m.time.Before(last.time)) {
				last, found = m.stamp, true
			}
		}
		if found {
			break
		}
	}
	return last, found
}

// ownsChange reports whether a set of fields has one that differs. A list counts as one field.
func ownsChange(fields, before, after map[string]any) bool {
	for key, child := range fields {
		name, ok := strings.CutPrefix(key, "f:")
		if !ok || reflect.DeepEqual(before[name], after[name]) {
			continue
		}
		owned, _ := child.(map[string]any)
		was, _ := before[name].(map[string]any)
		is, nested := after[name].(map[string]any)
		if !nested || len(owned) == 0 || ownsChange(owned, was, is) {
			return true
		}
	}
	return false
}
