package resources

import (
	"strings"

	"k8s.io/apimachinery/pkg/fields"
)

// EventsGroup serves the Events of the core group under other field names.
const EventsGroup = "events.k8s.io"

// eventFields maps the names of fields in EventsGroup to those in the core group.
var eventFields = map[string]string{
	"regarding": "involvedObject", "note": "message", "reportingController": "reportingComponent", "deprecatedSource": "source",
	"deprecatedFirstTimestamp": "firstTimestamp", "deprecatedLastTimestamp": "lastTimestamp", "deprecatedCount": "count",
}

// IsEvent reports whether the type is Event, in either group.
func (t Type) IsEvent() bool {
	return t.Resource == "events" && (t.Group == "" || t.Group == EventsGroup)
}

// ConvertEvent changes an Event of either group to the given one.
func ConvertEvent(event map[string]any, group string) {
	event["apiVersion"] = strings.TrimPrefix(group+"/v1", "/")
	for from, to := range eventFields {
		if group == EventsGroup {
			from, to = to, from
		}
		if value, ok := event[from]; ok {
			delete(event, from)
			event[to] = value
		}
	}
	for _, name := range []string{"reportingController", "reportingInstance"} {
		if group == EventsGroup && event[name] == "" {
			delete(event, name)
		}
	}
}

// CoreEventSelector translates a field selector of EventsGroup.
func CoreEventSelector(selector fields.Selector) (fields.Selector, error) {
	return selector.Transform(func(field, value string) (string, string, error) {
		first, _, _ := strings.Cut(field, ".")
		if core, ok := eventFields[first]; ok {
			field = core + field[len(first):]
		}
		return field, value, nil
	})
}
