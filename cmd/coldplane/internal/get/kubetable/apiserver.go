package kubetable

import "cmp"

var apiServices = kind{columns: []column{
	name, pair("Service", "spec.service", "namespace", "name", "Local"), derived("Available", availability), age,
}}

func availability(o object) string {
	c := o.condition("Available")
	status := cmp.Or(c.text("status"), "Unknown")
	if reason := c.text("reason"); status != "True" && reason != "" {
		return status + " (" + reason + ")"
	}
	return status
}

var coordinationKinds = map[string]kind{
	"Lease": {columns: []column{name, text("Holder", "spec.holderIdentity"), age}},
	"LeaseCandidate": {columns: []column{
		name, text("LeaseName", "spec.leaseName"), text("BinaryVersion", "spec.binaryVersion"), text("EmulationVersion", "spec.emulationVersion"), age,
	}},
}

var flowControlKinds = map[string]kind{
	"FlowSchema": {order: byPrecedence, columns: []column{
		name,
		text("PriorityLevel", "spec.priorityLevelConfiguration.name"),
		integer("MatchingPrecedence", "spec.matchingPrecedence").typed("string"),
		textOr("DistinguisherMethod", "spec.distinguisherMethod.type", none),
		age,
		derived("MissingPL", func(o object) string { return cmp.Or(o.condition("Dangling").text("status"), "?") }),
	}},
	"PriorityLevelConfiguration": {columns: []column{
		name,
		text("Type", "spec.type"),
		setting("NominalConcurrencyShares", "spec.limited", "nominalConcurrencyShares"),
		setting("Queues", queuing, "queues"),
		setting("HandSize", queuing, "handSize"),
		setting("QueueLengthLimit", queuing, "queueLengthLimit"),
		age,
	}},
}

func byPrecedence(a, b map[string]any) int {
	x, y := object(a), object(b)
	return cmp.Or(
		cmp.Compare(x.int("spec.matchingPrecedence"), y.int("spec.matchingPrecedence")),
		cmp.Compare(x.text("metadata.name"), y.text("metadata.name")))
}

const queuing = "spec.limited.limitResponse.queuing"

// setting is a number in an optional section.
func setting(title, section, key string) column {
	return derived(title, func(o object) any {
		if s := o.child(section); s != nil {
			return s.int(key)
		}
		return none
	})
}
