package kubetable

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestPodStates(t *testing.T) {
	const (
		one      = `spec: {containers: [{}]}, `
		two      = `spec: {containers: [{}, {}]}, `
		inits    = `spec: {containers: [{}], initContainers: [{name: a}, {name: b}]}, `
		sidecar  = `spec: {containers: [{}], initContainers: [{name: a, restartPolicy: Always}, {name: b}]}, `
		deleted  = `metadata: {deletionTimestamp: "2026-01-01T11:00:00Z"}, `
		up       = `ready: true, started: true, state: {running: {}}`
		done     = `state: {terminated: {exitCode: 0, reason: Completed}}`
		failed   = `state: {terminated: {exitCode: 1, reason: Error}}`
		crashing = `state: {waiting: {reason: CrashLoopBackOff}}`
		at1155   = `, restartCount: 2, lastState: {terminated: {finishedAt: "2026-01-01T11:55:00Z"}}`
		at1159   = `, restartCount: 3, lastState: {terminated: {finishedAt: "2026-01-01T11:59:00Z"}}`
	)
	for _, c := range []struct {
		minor     int
		pod, want string
	}{
		{0, one + `status: {phase: Pending}`, "0/1|Pending|0"},
		{0, one + `status: {phase: Pending, conditions: [{type: PodScheduled, reason: SchedulingGated}]}`, "0/1|SchedulingGated|0"},
		{0, one + `status: {phase: Failed, reason: Evicted}`, "0/1|Evicted|0"},
		{0, one + `status: {phase: Running, containerStatuses: [{` + up + `, restartCount: 4}]}`, "1/1|Running|4"},
		{0, two + `status: {phase: Running, containerStatuses: [{` + crashing + at1159 + `}, {` + failed + at1155 + `}]}`, "0/2|CrashLoopBackOff|5 (60s ago)"},
		{0, one + `status: {containerStatuses: [{state: {terminated: {exitCode: 137, signal: 9}}}]}`, "0/1|Signal:9|0"},
		{0, one + `status: {containerStatuses: [{state: {terminated: {exitCode: 3}}}]}`, "0/1|ExitCode:3|0"},
		{0, two + `status: {containerStatuses: [{` + done + `}, {` + up + `}]}`, "1/2|NotReady|0"},
		{0, two + `status: {conditions: [{type: Ready, status: "True"}], containerStatuses: [{` + done + `}, {` + up + `}]}`, "1/2|Running|0"},
		{35, two + `status: {containerStatuses: [{` + done + `}, {` + failed + `}]}`, "0/2|Error|0"},
		{34, two + `status: {containerStatuses: [{` + done + `}, {` + failed + `}]}`, "0/2|Completed|0"},

		{0, inits + `status: {initContainerStatuses: [{` + done + at1155 + `}, {state: {waiting: {reason: PodInitializing}}}]}`, "0/1|Init:1/2|2 (5m ago)"},
		{0, inits + `status: {initContainerStatuses: [{` + crashing + at1155 + `}, {restartCount: 9}], containerStatuses: [{` + failed + `}]}`, "0/1|Init:CrashLoopBackOff|2 (5m ago)"},
		{0, inits + `status: {initContainerStatuses: [{state: {terminated: {exitCode: 2}}}]}`, "0/1|Init:ExitCode:2|0"},
		{0, inits + `status: {phase: Running, initContainerStatuses: [{` + done + at1159 + `}, {` + done + `}], containerStatuses: [{` + up + `}]}`, "1/1|Running|0"},
		{0, sidecar + `status: {initContainerStatuses: [{name: a, ` + up + `}, {name: b, ` + up + `}]}`, "1/2|Init:1/2|0"},
		{0, sidecar + `status: {phase: Running, initContainerStatuses: [{name: a, ` + up + at1155 + `}, {name: b, ` + done + at1159 + `}], containerStatuses: [{` + up + `}]}`, "2/2|Running|2 (5m ago)"},
		{0, sidecar + `status: {conditions: [{type: Initialized, status: "True"}], initContainerStatuses: [{name: a, ` + crashing + at1155 + `}], containerStatuses: [{` + up + `}]}`, "1/2|Init:CrashLoopBackOff|2 (5m ago)"},

		{0, deleted + one + `status: {phase: Running, containerStatuses: [{` + up + `}]}`, "1/1|Terminating|0"},
		{0, deleted + one + `status: {phase: Running, reason: NodeLost}`, "0/1|Unknown|0"},
		{31, deleted + one + `status: {phase: Succeeded, containerStatuses: [{` + done + `}]}`, "0/1|Completed|0"},
		{30, deleted + one + `status: {phase: Succeeded, containerStatuses: [{` + done + `}]}`, "0/1|Terminating|0"},
	} {
		if got := cells(builtin("Pod").Release(c.minor), parse(t, c.pod), "Ready|Status|Restarts"); got != c.want {
			t.Errorf("%s\ngot %s, want %s", c.pod, got, c.want)
		}
	}
}

func TestOnlyFinishedPodsAreCompletedRows(t *testing.T) {
	for phase, want := range map[string]bool{"Succeeded": true, "Failed": true, "Running": false} {
		got := builtin("Pod").Row(parse(t, "status: {phase: "+phase+"}"), noon).Conditions
		if completed := len(got) == 1 && got[0].Type == metav1.RowCompleted && got[0].Reason == phase; completed != want {
			t.Errorf("%s: %v", phase, got)
		}
	}
}

func BenchmarkThousandPods(b *testing.B) {
	p := builtin("Pod")
	o := parse(b, `metadata: {name: a, creationTimestamp: "2026-01-01T11:00:00Z"}, spec: {nodeName: a, containers: [{}, {}], initContainers: [{name: a}]},
		status: {phase: Running, podIP: 10.0.0.1, conditions: [{type: Ready}, {type: PodScheduled}], initContainerStatuses: [{state: {terminated: {}}}],
		containerStatuses: [{ready: true, state: {running: {}}}, {restartCount: 1, lastState: {terminated: {finishedAt: "2026-01-01T11:55:00Z"}}}]}`)
	for b.Loop() {
		for range 1000 {
			p.Row(o, noon)
		}
	}
}
