package kubetable

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/duration"
)

var (
	containers    = containerList("Containers", "spec.template", "name").wide()
	images        = containerList("Images", "spec.template", "image").wide()
	podSelector   = labelQuery("Selector", "spec.selector").wide()
	readyReplicas = derived("Ready", func(o object) string {
		return fmt.Sprintf("%d/%d", o.int("status.readyReplicas"), o.int("spec.replicas"))
	})
)

// containerList shows one field of each container of a pod template.
func containerList(title, template, field string) column {
	return derived(title, func(o object) string { return commas(o.child(template).each("spec.containers", field)) })
}

func replicaColumns(selector column) []column {
	return []column{
		name, integer("Desired", "spec.replicas"), integer("Current", "status.replicas"), integer("Ready", "status.readyReplicas"), age,
		containers, images, selector,
	}
}

var podTemplates = kind{columns: []column{
	name, containerList("Containers", "template", "name"), containerList("Images", "template", "image"), labelSet("Pod Labels", "template.metadata.labels"),
}}

var replicationControllers = kind{
	columns: replicaColumns(labelSet("Selector", "spec.selector").wide()),
	fields:  map[string]field{"status.replicas": intField("status.replicas")},
}

var appsKinds = map[string]kind{
	"ControllerRevision": {columns: []column{name, derived("Controller", controller), integer("Revision", "revision").typed("string"), age}},
	"DaemonSet": {columns: []column{
		name,
		integer("Desired", "status.desiredNumberScheduled"),
		integer("Current", "status.currentNumberScheduled"),
		integer("Ready", "status.numberReady"),
		integer("Up-to-date", "status.updatedNumberScheduled"),
		integer("Available", "status.numberAvailable"),
		labelSet("Node Selector", "spec.template.spec.nodeSelector"),
		age, containers, images, podSelector,
	}},
	"Deployment": {columns: []column{
		name, readyReplicas,
		integer("Up-to-date", "status.updatedReplicas").typed("string"),
		integer("Available", "status.availableReplicas").typed("string"),
		age, containers, images, podSelector,
	}},
	"ReplicaSet":  {columns: replicaColumns(podSelector)},
	"StatefulSet": {columns: []column{name, readyReplicas, age, containers, images}},
}

func controller(o object) string {
	for _, owner := range o.list("metadata.ownerReferences") {
		if owner.bool("controller") {
			version := owner.text("apiVersion")
			group := version[:max(strings.IndexByte(version, '/'), 0)]
			return strings.ToLower(appendNonEmpty(owner.text("kind"), ".", group)) + "/" + owner.text("name")
		}
	}
	return none
}

var batchKinds = map[string]kind{
	"CronJob": {columns: []column{
		name,
		text("Schedule", "spec.schedule"),
		textOr("Timezone", "spec.timeZone", none),
		derived("Suspend", cronSuspended).typed("boolean"),
		count("Active", "status.active"),
		elapsed("Last Schedule", "status.lastScheduleTime", none),
		age,
		containerList("Containers", "spec.jobTemplate.spec.template", "name").wide(),
		containerList("Images", "spec.jobTemplate.spec.template", "image").wide(),
		labelQuery("Selector", "spec.jobTemplate.spec.selector").wide(),
	}},
	"Job": {
		columns: []column{
			name, scoped("Status", jobStatus), derived("Completions", jobCompletions), scoped("Duration", jobDuration), age,
			containers, images, podSelector,
		},
		fields: map[string]field{"status.successful": intField("status.succeeded")},
	},
}

func cronSuspended(o object) string {
	switch o.get("spec.suspend") {
	case true:
		return "True"
	case false:
		return "False"
	}
	return unset
}

func jobStatus(o object, s scope) string {
	holding := func(types ...string) string {
		if i := slices.IndexFunc(types, o.is); i >= 0 {
			return types[i]
		}
		return ""
	}
	switch final := holding("Complete", "Failed"); {
	case final != "":
		return final
	case o.deleting():
		return "Terminating"
	case s.minor < 34:
		return cmp.Or(holding("Suspended", "FailureTarget"), "Running")
	}
	return cmp.Or(holding("Suspended", "FailureTarget", "SuccessCriteriaMet"), "Running")
}

func jobCompletions(o object) string {
	wanted := o.text("spec.completions")
	if n := o.int("spec.parallelism"); wanted == "" && n > 1 {
		wanted = fmt.Sprintf("1 of %d", n)
	}
	return fmt.Sprintf("%d/%s", o.int("status.succeeded"), cmp.Or(wanted, "1"))
}

func jobDuration(o object, s scope) string {
	start := o.time("status.startTime")
	if start.IsZero() {
		return ""
	}
	return duration.HumanDuration(cmp.Or(o.time("status.completionTime"), s.now).Sub(start))
}

var disruptionBudgets = kind{columns: []column{
	name,
	textOr("Min Available", "spec.minAvailable", "N/A"),
	textOr("Max Unavailable", "spec.maxUnavailable", "N/A"),
	integer("Allowed Disruptions", "status.disruptionsAllowed"),
	age,
}}

var priorityClasses = kind{columns: []column{
	name, integer("Value", "value"), boolean("Global-Default", "globalDefault"), age, text("PreemptionPolicy", "preemptionPolicy").from(32),
}}

var runtimeClasses = kind{columns: []column{name, text("Handler", "handler"), age}}
