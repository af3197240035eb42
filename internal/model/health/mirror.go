package health

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze/cri"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/objects"
	"coldplane/analyze/staticpod"
	"coldplane/internal/model/component"
	"coldplane/internal/text/msg"
)

// outdated is how much older than the node's own evidence an export may be. A must-gather
// saves the logs long after the objects.
const outdated = time.Hour

// useExport lets the container statuses of exported mirror pods stand in for the runtime.
// They count only while the node's kubelet still updates them.
func (e *evidence) useExport() {
	set := optional(objects.Any, e.c)
	if set == nil || !set.Exported() || e.runtime != nil && len(e.runtime.Containers) > 0 {
		return
	}
	last, dated := set.LastWrite()
	if dated && e.end.Sub(last.Time) > outdated {
		return
	}
	for _, n := range set.Nodes().Items {
		i := slices.IndexFunc(n.Value.Status.Conditions, func(c corev1.NodeCondition) bool { return c.Type == corev1.NodeReady })
		if n.Value.Name != e.c.Node().Name || i < 0 {
			continue
		}
		if n.Value.Status.Conditions[i].Status == corev1.ConditionUnknown {
			return
		}
		e.kubelet = Interval{State: Up, Source: Objects, Text: "reports the status of its Node", Ref: n.Ref}
	}
	if e.manifests == nil || !e.manifests.Mirrored {
		return
	}
	view := &cri.View{}
	e.mirrors = map[string]*staticpod.Pod{}
	for _, name := range staticpod.Components() {
		pod := e.manifests.Component(name)
		if pod == nil || pod.MirrorStatus() == nil {
			continue
		}
		list := containersOf(pod, name)
		if len(list) > 0 && list[0].State == cri.Running && e.failedAfter(name, list[0].StartedAt) {
			continue
		}
		view.Containers, e.mirrors[name] = append(view.Containers, list...), pod
	}
	e.runtime = view
	if last.Time.After(e.end) {
		e.end = last.Time
	}
}

// failedAfter reports whether the log of a component ends with a failure that is newer than the export knows.
func (e *evidence) failedAfter(name string, started time.Time) bool {
	if e.logs == nil {
		return false
	}
	runs := e.logs.Runs(signature.Named(name))
	return slices.ContainsFunc(runs[max(0, len(runs)-1):], func(r *logs.Run) bool {
		return r.Failed() && !r.Stream.Result.ZoneAssumed && r.To.After(started)
	})
}

// containersOf returns the current and the previous container of a mirror pod, newest first.
func containersOf(pod *staticpod.Pod, name string) (out []*cri.Container) {
	status := pod.MirrorStatus()
	for _, state := range []corev1.ContainerState{status.State, status.LastTerminationState} {
		c := &cri.Container{Name: name, Attempt: max(0, int(status.RestartCount)-len(out)), Namespace: pod.Namespace, Pod: pod.Name, Image: status.Image, Ref: pod.MirrorStatusRef()}
		switch t := state.Terminated; {
		case state.Running != nil:
			c.State, c.StartedAt = cri.Running, state.Running.StartedAt.UTC()
		case t != nil:
			c.State, c.StartedAt, c.FinishedAt = cri.Exited, t.StartedAt.UTC(), t.FinishedAt.UTC()
			c.ExitCode, c.Reason, c.Message = new(int(t.ExitCode)), t.Reason, t.Message
		default:
			continue
		}
		out = append(out, c)
	}
	return out
}

// ready reports whether an exported mirror pod says that the component's container is ready.
func (e *evidence) ready(s *Status) bool {
	pod := e.mirrors[string(s.Component)]
	return pod != nil && pod.MirrorStatus().Ready
}

// fromExport is the state that the kubelet reported to the API server.
func (e *evidence) fromExport(s *Status) Interval {
	if s.Component == component.Kubelet && e.fromSystemd(s).State == "" && e.fromLogs(s).State != Down {
		return e.kubelet
	}
	pod := e.mirrors[string(s.Component)]
	if pod == nil {
		return Interval{}
	}
	in, status := e.fromRuntime(s), pod.MirrorStatus()
	switch waiting := status.State.Waiting; {
	case in.State == Up && status.Ready:
		in.Text = "its mirror pod is Ready"
	case in.State == Up:
		in.State, in.Text = Failing, "its mirror pod is not Ready"
	case waiting != nil && waiting.Reason != "" && waiting.Reason != "ContainerCreating" && waiting.Reason != "PodInitializing":
		in.State, in.Source, in.Text, in.Ref = Down, Runtime, msg.Sprintf("its mirror pod is in %s", waiting.Reason), pod.MirrorStatusRef()
	}
	return in
}
