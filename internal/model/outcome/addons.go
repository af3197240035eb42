package outcome

import (
	"cmp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/objects"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/gist"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// about makes a finding one about an object in kube-system.
func about(f analyze.Finding, kind, name string) analyze.Finding {
	f.Args.Object, f.Args.About = name, report.ObjectRef{Resource: strings.ToLower(kind) + "s", Namespace: systemNamespace, Name: name}
	return f
}

// lost makes a symptom the fault of an object in kube-system that does not exist.
func lost(f analyze.Finding, kind, name string, seen analyze.Evidence) analyze.Finding {
	f.Evidence = nil
	return about(because(f, report.GroundsNecessary, msg.Sprintf("The %s %s in kube-system does not exist.", kind, name),
		defect.ObjectLost{Kind: kind, Namespace: systemNamespace, Name: name}, seen), kind, name)
}

// changedAt is when somebody last wrote or deleted an object in kube-system; zero if that is not known.
func (all *cluster) changedAt(kind, name string) time.Time {
	return all.lastEdit(kind, systemNamespace+"/"+name)
}

// lastEdit is changedAt for any of some objects, named as in a change.
func (all *cluster) lastEdit(kind string, names ...string) time.Time {
	for _, c := range slices.Backward(all.changes) {
		if c.Kind == kind && slices.ContainsFunc(c.Names, func(name string) bool { return slices.Contains(names, name) }) {
			return c.Time
		}
	}
	return time.Time{}
}

// forwardsServices matches the DaemonSets of the network plugins that can take the place of kube-proxy.
var forwardsServices = lazyregexp.New(`^(?:calico-node|cilium|kube-router|antrea-agent|kube-ovn-cni|ovnkube-node|anetd|kube-proxy.+)$`)

// withoutKubeProxy reports that kube-proxy was deleted or is kept off every Node, and that nothing is known to replace it.
func (all *cluster) withoutKubeProxy(o owner, exists bool) []analyze.Finding {
	since := all.changedAt("DaemonSet", "kube-proxy")
	replaced := slices.ContainsFunc(all.owners(), func(o owner) bool { return o.kind == "DaemonSet" && forwardsServices.MatchString(o.name) })
	settings, err := all.objects.ConfigMap(systemNamespace, "kube-proxy")
	if replaced || err != nil || !all.objects.DaemonSets().Complete() || !all.lasted(since) || len(all.systemPods("kube-proxy")) > 0 {
		return nil
	}
	f := symptom(component.Services, "kube-proxy", reason.ServicesStale, since, msg.Text("New and changed Services do not work."))
	if !exists {
		return []analyze.Finding{lost(f, "DaemonSet", "kube-proxy", analyze.See(settings.Ref, "its ConfigMap is left"))}
	}
	if !o.selective {
		return nil
	}
	f = because(f, report.GroundsNecessary, msg.Text("The nodeSelector of the DaemonSet kube-proxy matches no Node."), defect.Miswired{Kind: "DaemonSet", Name: o.name}, analyze.See(o.ref, "desiredNumberScheduled: 0"))
	return []analyze.Finding{about(f, "DaemonSet", o.name)}
}

// kubeProxy reports that no pod of the kube-proxy DaemonSet is ready. The rules that it has written stay.
func (all *cluster) kubeProxy() []analyze.Finding {
	o, ok := all.find(owner.isProxy)
	if !ok || o.wanted == 0 {
		return all.withoutKubeProxy(o, ok)
	}
	looping := all.crashLoopSince(o, "kube-proxy")
	if o.ready > 0 && looping.IsZero() {
		return all.kubeProxyCutOff()
	}
	since := earliest(looping, all.unreadySince("kube-proxy"))
	if _, refused := all.lastEvent(o, "FailedCreate"); o.lacksPods {
		since = earliest(since, refused)
	}
	if !all.lasted(since) {
		return nil
	}
	f := symptom(component.Services, "kube-proxy", reason.ServicesStale, since,
		msg.Sentences(msg.Sprintf("No pod of %s is ready.", o), msg.Text("New and changed Services do not work.")), analyze.See(o.ref, o.String()+" has no ready pod"))
	f.Defect = defect.AddOnDown{Name: o.name, Label: o.name}
	return []analyze.Finding{all.withPodTrouble(f, o, "kube-proxy")}
}

// unreadySince is when the first of the pods with a k8s-app label ceased to be ready, or began to wait for a Node.
func (all *cluster) unreadySince(app string) (since time.Time) {
	for _, p := range all.systemPods(app) {
		for _, c := range p.Value.Status.Conditions {
			waits := c.Type == corev1.PodReady || c.Type == corev1.PodScheduled
			if waits && c.Status != corev1.ConditionTrue && p.Value.Status.Phase != corev1.PodFailed && p.Value.Status.Phase != corev1.PodSucceeded {
				since = earliest(since, c.LastTransitionTime.Time)
			}
		}
	}
	return since
}

// crashLoopSince is when the pods with a k8s-app label began to crash right after each start, if all do. It is zero otherwise.
// Such a pod is ready for a moment each time, so its conditions show only the last crash.
func (all *cluster) crashLoopSince(o owner, app string) time.Time {
	const longestBackOff = 6 * time.Minute
	loops := func(c corev1.ContainerStatus) bool {
		last := cmp.Or(c.State.Terminated, c.LastTerminationState.Terminated)
		recovered := c.State.Running != nil && all.now.Sub(c.State.Running.StartedAt.Time) > 10*time.Second
		return last != nil && last.ExitCode != 0 && last.FinishedAt.Sub(last.StartedAt.Time) < patience && c.RestartCount > 2 && !recovered
	}
	pods := all.systemPods(app)
	if len(pods) == 0 || slices.ContainsFunc(pods, func(p objects.Object[corev1.Pod]) bool {
		return !slices.ContainsFunc(p.Value.Status.ContainerStatuses, loops)
	}) {
		return time.Time{}
	}
	if e, since := all.lastEvent(o, "BackOff"); e.Value != nil && all.now.Sub(e.Value.Last) < longestBackOff {
		return since
	}
	return time.Time{}
}

// withPodTrouble adds why an owner's pods do not run: the last words of a container, or the kubelet's latest failure to start one.
func (all *cluster) withPodTrouble(f analyze.Finding, o owner, container string) analyze.Finding {
	for _, n := range all.nodes {
		if n.logs == nil {
			continue
		}
		for _, s := range n.logs.Streams {
			if s.Namespace != systemNamespace || s.Component != container || s.Result == nil || s.Result.Last.Before(f.ObservedAt) {
				continue
			}
			if l, ok := s.LastError(); ok {
				f.Text, f.Evidence = msg.Sentences(f.Text, errorIs(gist.Of(l.Text()))), append(f.Evidence, analyze.Context(s.Ref(l.Number, l.Offset), l.Excerpt))
				return f
			}
		}
	}
	for _, why := range []string{"FailedMount", "FailedCreatePodSandBox", "Failed", "FailedScheduling"} {
		if e, _ := all.lastEvent(o, why); e.Value != nil && !e.Value.Last.Before(f.ObservedAt) {
			f.Text, f.Evidence = msg.Sentences(f.Text, errorIs(gist.Of(e.Value.Failure))), append(f.Evidence, analyze.Context(e.Ref, e.Value.Failure))
			break
		}
	}
	return f
}
