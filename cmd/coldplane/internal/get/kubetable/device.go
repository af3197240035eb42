package kubetable

// deviceKinds are those of dynamic resource allocation.
var deviceKinds = map[string]kind{
	"DeviceClass": {columns: []column{name, age}},
	"DeviceTaintRule": {columns: []column{
		name, text("Key", "spec.taint.key"), text("Value", "spec.taint.value"), text("Effect", "spec.taint.effect"),
		elapsed("TimeAdded", "spec.taint.timeAdded", ""), age,
	}},
	"ResourceClaim":         {columns: []column{name, derived("State", claimState), age}},
	"ResourceClaimTemplate": {columns: []column{name, age}},
	"ResourceSlice": {
		columns: []column{name, text("Node", "spec.nodeName"), text("Driver", "spec.driver"), text("Pool", "spec.pool.name"), age},
		fields:  textFields("spec.driver", "spec.nodeName", "spec.pool.name"),
	},
}

func claimState(o object) string {
	var states []string
	if o.deleting() {
		states = append(states, "deleted")
	}
	if o.has("status.allocation") {
		states = append(states, "allocated")
		if o.len("status.reservedFor") > 0 {
			states = append(states, "reserved")
		}
	}
	if states == nil {
		return "pending"
	}
	return commas(states)
}
