package state

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/objects"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/disks"
	"coldplane/internal/model/health"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// WorkloadsStale is the age at which stored status no longer describes the present.
const WorkloadsStale = 5 * time.Minute

// A readiness counts objects of one kind.
type readiness struct{ ready, total int }

func (r *readiness) note(ready bool) {
	r.total++
	if ready {
		r.ready++
	}
}

// degraded reports whether at least a quarter is not ready. Most large clusters have a
// few broken pods at any time.
func (r readiness) degraded() bool { return r.total > 0 && 4*(r.total-r.ready) >= r.total }

// workloads is the state of the users' workloads. It is judged from the results of
// collect --probe, or else from the last stored pods, endpoints and Nodes, and never
// from the state of the control plane.
func workloads(c *analyze.Ctx, apiUnreachable bool) Status {
	asOf := c.AsOf().Time
	probed := readProbes(c.Nodes())
	state, probeText := probed.state()
	if state != report.NotKnown && asOf.Sub(probed.at) <= WorkloadsStale {
		return Status{state, probeText, probed.at, probed.refs}
	}
	s, err := objects.Any.Get(c)
	switch {
	case err != nil && state != report.NotKnown:
		return Status{report.LastSeen, msg.Sprintf("%s (stale, %s old)", probeText, msg.Duration(asOf.Sub(probed.at))), probed.at, probed.refs}
	case err != nil:
		return Status{report.NotKnown, cmp.Or(probeText, msg.Text("the evidence contains no pods, endpoints or Nodes")), probed.at, probed.refs}
	}
	if state != report.NotKnown {
		probeText = "" // stale
	}
	state, text := workloadState(s)
	if probeText != "" {
		text = msg.Join([]msg.Text{probeText, text}, ", ")
	}
	at := statusTime(s)
	switch age := asOf.Sub(at); {
	case state == report.NotKnown:
	case at.IsZero() || asOf.IsZero():
		state, text = report.LastSeen, msg.Sprintf("%s (age unknown)", text)
	case age > WorkloadsStale:
		state, text = report.LastSeen, msg.Sprintf("%s (stale, %s old)", text, msg.Duration(age))
	case state == report.Alive && len(c.Nodes()) > 0 && !slices.ContainsFunc(c.Nodes(), func(n *bundle.Node) bool { return !disks.Off(n) }):
		state = report.LastSeen
	case state == report.Alive && stoppedSince(c, s, at):
		state, text = report.LastSeen, msg.Sprintf("%s (a node has lost its pods since)", text)
	case state != report.Alive && apiUnreachable: // a Node that cannot report is marked NotReady, with its pods
		state, text = report.NotKnown, msg.Sprintf("%s (the kubelets cannot update this)", text)
	default:
		text = msg.Sprintf("%s (%s old)", text, msg.Duration(max(age, 0)))
	}
	return Status{state, text, at, []bundle.Ref{s.Origin()}}
}

// stoppedSince reports a node with workload pods that was restarted after their status was stored, or that runs no container.
func stoppedSince(c *analyze.Ctx, s *objects.Set, stored time.Time) bool {
	return slices.ContainsFunc(c.Nodes(), func(n *bundle.Node) bool {
		h, _ := health.OnNode.Of(c, n) // always there
		v, err := cri.OnNode.Of(c, n)
		idle := err == nil && v.Listed && !slices.ContainsFunc(v.Containers, func(x *cri.Container) bool { return x.State == cri.Running })
		idleSince := idle && h.End.After(stored)
		if !h.Booted.After(stored) && !idleSince {
			return false
		}
		pods, _ := s.WorkloadPods() // decoding them is slow
		return slices.ContainsFunc(pods.Items, func(p objects.Object[corev1.Pod]) bool { return p.Value.Spec.NodeName == n.Name })
	})
}

// workloadState judges the stored status, whatever its age.
func workloadState(s *objects.Set) (state string, text msg.Text) {
	var pods, started, services, nodes readiness
	notReady := map[string]bool{}
	for _, n := range s.Nodes().Items {
		ready := slices.ContainsFunc(n.Value.Status.Conditions, func(c corev1.NodeCondition) bool {
			return c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue
		})
		nodes.note(ready)
		notReady[n.Value.Name] = !ready
	}
	list, sampled := s.WorkloadPods()
	scheduled := false
	for _, p := range list.Items {
		scheduled = scheduled || p.Value.Spec.NodeName != ""
		ready := !notReady[p.Value.Spec.NodeName] && slices.ContainsFunc(p.Value.Status.Conditions, func(c corev1.PodCondition) bool {
			return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
		})
		pods.note(ready)
		if p.Value.Status.Phase != corev1.PodPending {
			started.note(ready)
		}
	}
	switch {
	case pods.total == 0 && list.Reason() == bundle.NotCollected:
		return report.NotKnown, msg.Text("the input contains no workload pods")
	case pods.total == 0 && !list.Complete():
		return report.NotKnown, msg.Text("the stored pods cannot be read")
	case pods.total == 0 && sampled:
		return report.NotKnown, msg.Text("no long-running workload pods in a sample of the pods")
	case pods.total == 0:
		return report.NotKnown, msg.Text("the cluster has no long-running workload pods")
	}
	endpoints, sampledSlices := s.WorkloadSlices()
	serving := map[string]bool{}
	for _, e := range endpoints.Items {
		name := e.Value.Namespace + "/" + e.Value.Labels[discoveryv1.LabelServiceName]
		serving[name] = serving[name] || slices.ContainsFunc(e.Value.Endpoints, func(e discoveryv1.Endpoint) bool {
			return (e.Conditions.Ready == nil || *e.Conditions.Ready) && (e.NodeName == nil || !notReady[*e.NodeName])
		})
	}
	for _, ready := range serving {
		services.note(ready)
	}

	parts := []msg.Text{msg.Sprintf("workload pods Ready: %d of %d", pods.ready, pods.total)}
	if services.total > 0 {
		parts = append(parts, msg.Sprintf("Services with ready endpoints: %d of %d", services.ready, services.total))
	}
	if nodes.total > 0 {
		parts = append(parts, msg.Sprintf("Nodes Ready: %d of %d", nodes.ready, nodes.total))
	}
	if sampled || sampledSlices {
		parts = append(parts, msg.Text("counted in a sample"))
	}
	if list.Reason() == bundle.NotCollected {
		parts = append(parts, msg.Text("counted in the exported namespaces"))
	}
	text = msg.Join(parts, ", ")
	switch {
	case pods.ready == 0 && services.ready == 0 && scheduled && list.Complete():
		return report.Dead, text
	case started.degraded(), services.degraded():
		return report.PlaneDegraded, text
	case pods.degraded() && services.total == 0: // nothing shows whether the pending pods are missed
		return report.PlaneDegraded, text
	}
	return report.Alive, text
}

// statusTime is when the stored status was last kept up to date. Without a running
// kube-controller-manager nothing updates endpoints or marks lost Nodes, even while
// etcd accepts other writes.
func statusTime(s *objects.Set) time.Time {
	last, _ := s.LastWrite()
	for _, l := range s.Leases().Items {
		if t := l.Value.Spec.RenewTime; l.Value.Namespace == "kube-system" && l.Value.Name == staticpod.ControllerManager && t != nil && t.Time.Before(last.Time) {
			return t.Time
		}
	}
	return last.Time
}
