package kubetable

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

var pods = kind{
	columns: []column{
		name,
		derived("Ready", func(o object) string { return readPod(o).ready() }),
		scoped("Status", func(o object, s scope) string { return readPod(o).status(s.minor) }),
		scoped("Restarts", func(o object, s scope) string { return readPod(o).restarts(s) }),
		age,
		derived("IP", func(o object) string { return cmp.Or(podIP(o), none) }).wide(),
		textOr("Node", "spec.nodeName", none).wide(),
		textOr("Nominated Node", "status.nominatedNodeName", none).wide(),
		derived("Readiness Gates", readinessGates).wide(),
	},
	fields: map[string]field{
		"spec.host":                textField("spec.nodeName"),
		"spec.hostNetwork":         boolField("spec.hostNetwork"),
		"spec.nodeName":            textField("spec.nodeName"),
		"spec.restartPolicy":       textField("spec.restartPolicy"),
		"spec.schedulerName":       textField("spec.schedulerName"),
		"spec.serviceAccountName":  textField("spec.serviceAccountName"),
		"status.nominatedNodeName": textField("status.nominatedNodeName"),
		"status.phase":             textField("status.phase"),
		"status.podIP":             podIP,
		"status.podIPs":            textField(), // the server accepts it and gives it no value
	},
	conditions: func(o object) []metav1.TableRowCondition {
		phase := o.text("status.phase")
		message, done := finalPhases[phase]
		if !done {
			return nil
		}
		return []metav1.TableRowCondition{{Type: metav1.RowCompleted, Status: metav1.ConditionTrue, Reason: phase, Message: message}}
	},
}

var finalPhases = map[string]string{"Succeeded": "The pod has completed successfully.", "Failed": "The pod failed."}

// A pod is sorted into the container statuses that count for its row.
type pod struct {
	object
	sidecars map[string]bool // init containers that keep running
	inits    []object        // up to and including the one that blocks the rest
	blocked  bool            // whether the last of inits does
	mains    []object        // none while the pod initializes
	started  bool            // whether it is past initialization
}

func readPod(o object) pod {
	p := pod{object: o, sidecars: map[string]bool{}, inits: o.list("status.initContainerStatuses")}
	for _, c := range o.list("spec.initContainers") {
		if c.text("restartPolicy") == "Always" {
			p.sidecars[c.text("name")] = true
		}
	}
	if i := slices.IndexFunc(p.inits, func(c object) bool { return !succeeded(c) && !p.runsBeside(c) }); i >= 0 {
		p.inits, p.blocked = p.inits[:i+1], true
	}
	if p.started = !p.blocked || o.is("Initialized"); p.started {
		p.mains = o.list("status.containerStatuses")
	}
	return p
}

func succeeded(c object) bool {
	return c.has("state.terminated") && c.int("state.terminated.exitCode") == 0
}

func serving(c object) bool { return c.bool("ready") && c.has("state.running") }

// runsBeside reports whether an init container is a sidecar that has started.
func (p pod) runsBeside(c object) bool { return p.sidecars[c.text("name")] && c.bool("started") }

// stopReason says why a container is not running, if its status does.
func stopReason(c object) string {
	end := c.child("state.terminated")
	switch {
	case end == nil:
		return c.text("state.waiting.reason")
	case end.text("reason") != "":
		return end.text("reason")
	case end.int("signal") != 0:
		return fmt.Sprintf("Signal:%d", end.int("signal"))
	}
	return fmt.Sprintf("ExitCode:%d", end.int("exitCode"))
}

func (p pod) ready() string {
	ready := 0
	for _, c := range p.inits {
		if p.runsBeside(c) && !succeeded(c) && c.bool("ready") {
			ready++
		}
	}
	for _, c := range p.mains {
		if serving(c) {
			ready++
		}
	}
	return fmt.Sprintf("%d/%d", ready, int(p.len("spec.containers"))+len(p.sidecars))
}

// status is the most specific thing known: deletion, then the first container that does not
// run, then initialization, then the pod's own reason or phase.
func (p pod) status(minor int) string {
	phase, reason := p.text("status.phase"), p.text("status.reason")
	if p.deleting() {
		if reason == "NodeLost" {
			return "Unknown"
		}
		if finalPhases[phase] == "" || minor < 31 {
			return "Terminating"
		}
	}
	if p.condition("PodScheduled").text("reason") == "SchedulingGated" {
		reason = "SchedulingGated"
	}
	var stopped, failed string
	for _, c := range p.mains {
		why := stopReason(c)
		stopped = cmp.Or(stopped, why)
		if c.int("state.terminated.exitCode") != 0 {
			failed = cmp.Or(failed, why)
		}
	}
	status := cmp.Or(stopped, p.initStatus(), reason, phase)
	if status != "Completed" {
		return status
	}
	// One container that has completed does not speak for the others.
	running := slices.ContainsFunc(p.mains, serving)
	switch {
	case running && p.is("Ready"):
		return "Running"
	case failed != "" && minor >= 35:
		return failed
	case running:
		return "NotReady"
	}
	return status
}

func (p pod) initStatus() string {
	if !p.blocked {
		return ""
	}
	done := len(p.inits) - 1
	if why := stopReason(p.inits[done]); why != "" && why != "PodInitializing" {
		return "Init:" + why
	}
	return fmt.Sprintf("Init:%d/%d", done, p.len("spec.initContainers"))
}

// restarts leaves out ordinary init containers once the pod is past them.
func (p pod) restarts(s scope) string {
	var n int64
	var last time.Time
	add := func(c object) {
		n += c.int("restartCount")
		if t := c.time("lastState.terminated.finishedAt"); t.After(last) {
			last = t
		}
	}
	for _, c := range p.inits {
		if !p.started || p.sidecars[c.text("name")] {
			add(c)
		}
	}
	for _, c := range p.mains {
		add(c)
	}
	if n == 0 || last.IsZero() {
		return strconv.FormatInt(n, 10)
	}
	return fmt.Sprintf("%d (%s ago)", n, s.since(last))
}

func podIP(o object) string {
	return cmp.Or(o.text("status.podIP"), cmp.Or(o.each("status.podIPs", "ip")...))
}

func readinessGates(o object) string {
	gates := o.each("spec.readinessGates", "conditionType")
	if len(gates) == 0 {
		return none
	}
	holds := map[string]bool{}
	for _, c := range slices.Backward(o.list("status.conditions")) {
		holds[c.text("type")] = c.text("status") == "True"
	}
	open := 0
	for _, gate := range gates {
		if holds[gate] {
			open++
		}
	}
	return fmt.Sprintf("%d/%d", open, len(gates))
}
