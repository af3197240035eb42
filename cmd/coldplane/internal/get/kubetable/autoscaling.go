package kubetable

import (
	"cmp"
	"encoding/json"
	"strings"
)

var autoscalers = kind{columns: []column{
	name,
	pair("Reference", "spec.scaleTargetRef", "kind", "name", "/"),
	derived("Targets", autoscalerTargets),
	textOr("MinPods", "spec.minReplicas", unset),
	integer("MaxPods", "spec.maxReplicas").typed("string"),
	integer("Replicas", "status.currentReplicas").typed("string"),
	age,
}}

// metricSources maps the type of a metric to the field that describes it.
var metricSources = map[string]string{
	"ContainerResource": "containerResource", "External": "external", "Object": "object", "Pods": "pods", "Resource": "resource",
}

func autoscalerTargets(o object) string {
	specs, statuses := o.list("spec.metrics"), o.list("status.currentMetrics")
	if o.text("apiVersion") == "autoscaling/v1" {
		specs, statuses = metricsOfV1(o)
	}
	var list []string
	for i, spec := range specs {
		var status object
		if i < len(statuses) {
			status = statuses[i]
		}
		list = append(list, metricTarget(spec, status))
	}
	return cmp.Or(abridged(list, ", ", 2, len(list)), none)
}

// metricsOfV1 reads autoscaling/v1, which has fields for CPU utilization only and keeps all
// other metrics in annotations.
func metricsOfV1(o object) (specs, statuses []object) {
	// The server also ignores an annotation that it cannot decode.
	_ = json.Unmarshal([]byte(o.annotation("autoscaling.alpha.kubernetes.io/metrics")), &specs)
	_ = json.Unmarshal([]byte(o.annotation("autoscaling.alpha.kubernetes.io/current-metrics")), &statuses)
	cpu := func(key, percent string) object {
		return object{"type": "Resource", "resource": map[string]any{"name": "cpu", key: percent}}
	}
	if target := o.text("spec.targetCPUUtilizationPercentage"); target != "" || len(specs) == 0 {
		specs = append(specs, cpu("targetAverageUtilization", cmp.Or(target, "80")))
	}
	if len(statuses) == 0 {
		statuses = append(statuses, cpu("currentAverageUtilization", o.text("status.currentCPUUtilizationPercentage")))
	}
	return specs, statuses
}

// metricTarget is the current value of a metric and its target.
func metricTarget(spec, status object) string {
	source, known := metricSources[spec.text("type")]
	if !known {
		return "<unknown type>"
	}
	spec, status = spec.child(source), status.child(source)
	ratio := func(measure, unit, noTarget string) string {
		return cmp.Or(measured(status, "current", measure, unit), unknown) + "/" + cmp.Or(measured(spec, "target", measure, unit), noTarget)
	}
	average := measured(spec, "target", "AverageValue", "") != ""
	switch {
	case source == "pods":
		return ratio("AverageValue", "", "<nil>")
	case source == "external" || source == "object":
		if average {
			return ratio("AverageValue", "", "") + " (avg)"
		}
		return ratio("Value", "", "<nil>")
	case average:
		return spec.text("name") + ": " + ratio("AverageValue", "", "")
	}
	return spec.text("name") + ": " + ratio("AverageUtilization", "%", "<auto>")
}

// measured reads a measure such as AverageValue from target.averageValue, or where v1 has it:
// in targetAverageValue, or for a metric of an object in averageValue.
func measured(source object, side, measure, unit string) string {
	key := strings.ToLower(measure[:1]) + measure[1:]
	if v := cmp.Or(source.child(side).text(key), source.text(side+measure), source.text(key)); v != "" {
		return v + unit
	}
	return ""
}
