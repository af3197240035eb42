package casefile

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/bundle/redact"
	"coldplane/internal/diagnosis/observe/mask"
)

// perKind bounds the objects of one kind. The reference of each has its name.
const perKind = 8

func first(all []analyze.Evidence) []analyze.Evidence { return all[:min(len(all), perKind)] }

// kept returns a field, unless a scrub has put its filler there.
func kept(text string) string {
	if !utf8.ValidString(text) {
		return redact.Placeholder
	}
	return text
}

// nodeObjects describes the Nodes, those with a bad condition first.
func nodeObjects(set *objects.Set) []analyze.Evidence {
	var bad, good []analyze.Evidence
	for _, n := range set.Nodes().Items {
		list, parts := &good, []string{"Node " + n.Value.Name, "podCIDR=" + n.Value.Spec.PodCIDR}
		for _, c := range n.Value.Status.Conditions {
			if (c.Type == corev1.NodeReady) != (c.Status == corev1.ConditionTrue) {
				list, parts = &bad, append(parts, fmt.Sprintf("%s=%s (%s: %s)", c.Type, c.Status, c.Reason, kept(c.Message)))
			}
		}
		for _, a := range n.Value.Status.Addresses {
			if a.Type == corev1.NodeInternalIP {
				parts = append(parts, "InternalIP="+a.Address)
			}
		}
		for _, t := range n.Value.Spec.Taints {
			parts = append(parts, "taint="+t.ToString())
		}
		*list = append(*list, analyze.Context(n.Ref, strings.Join(parts, " ")))
	}
	return first(append(bad, good...))
}

// leaders are the holders of the control plane's Leases.
func leaders(set *objects.Set) (out []analyze.Evidence) {
	for _, l := range set.Leases().Items {
		if spec := l.Value.Spec; l.Value.Namespace == "kube-system" && strings.HasPrefix(l.Value.Name, "kube-") && spec.HolderIdentity != nil && spec.RenewTime != nil {
			out = append(out, analyze.Context(l.Ref, "holderIdentity="+*spec.HolderIdentity+" renewTime="+bundle.FormatTime(spec.RenewTime.Time)))
		}
	}
	return first(out)
}

// unreadyPods are those of kube-system, and the pending ones of other namespaces.
func unreadyPods(set *objects.Set) (out []analyze.Evidence) {
	seen := map[string]bool{}
	for _, p := range slices.Concat(set.PodsIn("kube-system").Items, set.PendingPods().Items) {
		status := p.Value.Status
		var why []string
		for _, c := range status.Conditions {
			if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse {
				why = append(why, c.Reason)
			}
		}
		for _, c := range status.ContainerStatuses {
			if !c.Ready && status.Phase != corev1.PodSucceeded {
				why = append(why, fmt.Sprintf("ready=false restartCount=%d %s", c.RestartCount, cmp.Or(c.State.Waiting, &corev1.ContainerStateWaiting{}).Reason))
			}
		}
		if workload := cmp.Or(p.Value.GenerateName, p.Value.Name); !seen[workload] && (why != nil || status.Phase == corev1.PodPending) {
			seen[workload] = true
			out = append(out, analyze.Context(p.Ref, fmt.Sprintf("Pod %s nodeName=%s %s", status.Phase, p.Value.Spec.NodeName, strings.Join(why, "; "))))
		}
	}
	return first(out)
}

// warnings are the latest Events of that type, one for each reason and message.
func warnings(set *objects.Set) (out []analyze.Evidence) {
	const sample = 2000
	events, seen := slices.Clone(set.SomeEvents(sample).Items), map[string]bool{}
	slices.SortStableFunc(events, func(a, b objects.Object[objects.Event]) int { return b.Value.Last.Compare(a.Value.Last) })
	for _, x := range events {
		e := x.Value
		text := e.Reason + " " + cmp.Or(e.Failure, e.Probe)
		if key := string(mask.Template(nil, []byte(text))); e.Type == corev1.EventTypeWarning && !seen[key] {
			seen[key] = true
			out = append(out, analyze.Context(x.Ref, fmt.Sprintf("%s %d× %s (%s)", bundle.FormatTime(e.Last), e.Count, strings.TrimSpace(text), e.Kind)))
		}
	}
	return first(out)
}
