package kubetable

import (
	"cmp"
	"strings"
	"time"
)

// The two groups of events share their storage and their table, and name fields differently.
// Either form of an object is read for either group.
var (
	coreEvents = kind{columns: eventColumns, fields: eventFields("involvedObject", map[string]field{
		"reportingComponent": eventReporter,
		"source":             eventComponent,
	})}
	events = kind{columns: eventColumns, fields: eventFields("regarding", map[string]field{"reportingController": eventReporter})}

	eventReporter  = textField("reportingComponent", "reportingController")
	eventComponent = textField("source.component", "deprecatedSource.component", "reportingComponent", "reportingController")
	eventHost      = textField("source.host", "deprecatedSource.host", "reportingInstance")
	eventMessage   = textField("message", "note")
)

var eventColumns = []column{
	scoped("Last Seen", func(o object, s scope) string { return s.since(LastSeen(o)) }),
	text("Type", "type"),
	text("Reason", "reason"),
	derived("Object", func(o object) string {
		ref := eventSubject(o)
		return appendNonEmpty(strings.ToLower(ref.text("kind")), "/", ref.text("name"))
	}),
	derived("Subobject", func(o object) string { return eventSubject(o).text("fieldPath") }).wide(),
	derived("Source", func(o object) string { return appendNonEmpty(eventComponent(o), ", ", eventHost(o)) }).wide(),
	derived("Message", func(o object) string { return strings.TrimSpace(eventMessage(o)) }),
	scoped("First Seen", func(o object, s scope) string { return s.since(firstSeen(o)) }).wide(),
	derived("Count", func(o object) int64 {
		if o.has("series") {
			return o.int("series.count")
		}
		return cmp.Or(o.int("count"), o.int("deprecatedCount"), 1)
	}).wide(),
	name.wide(),
}

// LastSeen returns when an Event of either group last happened, or the zero time.
func LastSeen(event map[string]any) time.Time {
	o := object(event)
	if o.has("series") {
		return o.time("series.lastObservedTime")
	}
	return cmp.Or(o.time("lastTimestamp"), o.time("deprecatedLastTimestamp"), firstSeen(o))
}

func firstSeen(o object) time.Time {
	return cmp.Or(o.time("firstTimestamp"), o.time("deprecatedFirstTimestamp"), o.time("eventTime"))
}

func eventSubject(o object) object {
	if ref := o.child("involvedObject"); ref != nil {
		return ref
	}
	return o.child("regarding")
}

// eventFields adds the fields that both groups have. subject is the group's name for the
// reference to the object that the event is about.
func eventFields(subject string, fields map[string]field) map[string]field {
	fields["reason"], fields["type"] = textField("reason"), textField("type")
	for _, key := range []string{"apiVersion", "fieldPath", "kind", "name", "namespace", "resourceVersion", "uid"} {
		fields[subject+"."+key] = func(o object) string { return eventSubject(o).text(key) }
	}
	return fields
}
