package apiserver

import "coldplane/cmd/coldplane/internal/get/resources"

// eventType returns the type that holds the Events. An export may have them in either group.
func eventType(types []resources.Type) (events resources.Type) {
	for _, t := range types {
		if t.IsEvent() && !events.Stored && (t.Stored || events.Key == "") {
			events = t
		}
	}
	return events
}
