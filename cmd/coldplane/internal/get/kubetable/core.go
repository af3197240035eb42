package kubetable

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

var coreKinds = map[string]kind{
	"ConfigMap": {columns: []column{name, derived("Data", func(o object) int64 { return o.len("data") + o.len("binaryData") }), age}},
	"Endpoints": endpoints,
	"Event":     coreEvents,
	"Namespace": {columns: []column{name, text("Status", "status.phase"), age}, fields: textFields("status.phase")},
	"Node":      nodes,

	"PersistentVolume":      volumes,
	"PersistentVolumeClaim": claims,
	"Pod":                   pods,
	"PodTemplate":           podTemplates,
	"ReplicationController": replicationControllers,

	"ResourceQuota":  {columns: []column{name, age.before(33), quotaUsage("Request", false), quotaUsage("Limit", true), age.from(33)}},
	"Secret":         {columns: []column{name, text("Type", "type"), count("Data", "data").typed("string"), age}, fields: textFields("type")},
	"Service":        services,
	"ServiceAccount": {columns: []column{name, count("Secrets", "secrets").typed("string").before(35), age}},
}

var nodes = kind{
	columns: []column{
		name, derived("Status", nodeStatus), derived("Roles", nodeRoles), age,
		text("Version", "status.nodeInfo.kubeletVersion"),
		nodeAddress("Internal-IP", "InternalIP"),
		nodeAddress("External-IP", "ExternalIP"),
		textOr("OS-Image", "status.nodeInfo.osImage", unknown).wide(),
		scoped("Kernel-Version", nodeKernel).wide(),
		textOr("Container-Runtime", "status.nodeInfo.containerRuntimeVersion", unknown).wide(),
	},
	fields: map[string]field{"spec.unschedulable": boolField("spec.unschedulable")},
}

func nodeStatus(o object) string {
	status := "Unknown"
	if o.is("Ready") {
		status = "Ready"
	} else if o.condition("Ready") != nil {
		status = "NotReady"
	}
	if o.bool("spec.unschedulable") {
		status += ",SchedulingDisabled"
	}
	return status
}

func nodeRoles(o object) string {
	roles := map[string]bool{}
	for key, value := range o.child("metadata.labels") {
		if role, ok := strings.CutPrefix(key, "node-role.kubernetes.io/"); ok {
			roles[role] = true
		} else if key == "kubernetes.io/role" {
			roles[scalar(value)] = true
		}
	}
	delete(roles, "")
	return cmp.Or(commas(slices.Sorted(maps.Keys(roles))), none)
}

func nodeAddress(title, typ string) column {
	return derived(title, func(o object) string { return cmp.Or(o.find("status.addresses", typ).text("address"), none) }).wide()
}

func nodeKernel(o object, s scope) string {
	kernel := cmp.Or(o.text("status.nodeInfo.kernelVersion"), unknown)
	if arch := o.text("status.nodeInfo.architecture"); arch != "" && s.minor >= 36 {
		kernel += " (" + arch + ")"
	}
	return kernel
}

// quotaUsage lists either the limits of a quota or everything else.
func quotaUsage(title string, limits bool) column {
	return derived(title, func(o object) string {
		hard, used := o.child("status.hard"), o.child("status.used")
		var list []string
		for _, resource := range slices.Sorted(maps.Keys(hard)) {
			if strings.HasPrefix(resource, "limits.") == limits {
				list = append(list, resource+": "+cmp.Or(scalar(used[resource]), "0")+"/"+scalar(hard[resource]))
			}
		}
		return strings.Join(list, ", ")
	})
}
