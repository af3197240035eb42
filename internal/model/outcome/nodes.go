package outcome

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/objects"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
)

// readyOf returns a Node's Ready condition, which is zero if it has none.
func readyOf(n *corev1.Node) corev1.NodeCondition {
	for _, c := range n.Status.Conditions {
		if c.Type == corev1.NodeReady {
			return c
		}
	}
	return corev1.NodeCondition{}
}

// openNodes returns the Nodes that take ordinary pods. It is nil unless the input has the evidence of each.
func (all *cluster) openNodes() (out []*node) {
	if all.objects == nil || !all.objects.Nodes().Complete() {
		return nil
	}
	for _, o := range all.objects.Nodes().Items {
		if reserved, tainted := objects.Taken(o.Value); reserved || tainted || o.Value.Spec.Unschedulable {
			continue
		}
		i := slices.IndexFunc(all.nodes, func(n *node) bool { return n.Name == o.Value.Name || n.Machine() == o.Value.Name })
		if i < 0 {
			return nil
		}
		out = append(out, all.nodes[i])
	}
	return out
}

// workersNotReady reports that all of several workers have stopped reporting. One that was drained first is somebody's work.
func (all *cluster) workersNotReady() []analyze.Finding {
	nodes := all.objects.Nodes()
	var names []string
	var seen []analyze.Evidence
	var since time.Time
	for _, n := range nodes.Items {
		ready := readyOf(n.Value)
		switch {
		case objects.IsControlPlane(n.Value), n.Value.Spec.Unschedulable:
		case ready.Status != corev1.ConditionUnknown:
			return nil
		default:
			names, seen, since = append(names, n.Value.Name), append(seen, analyze.See(n.Ref, n.Value.Name+" Ready=Unknown")), earliest(since, ready.LastTransitionTime.Time)
		}
	}
	if len(names) < 2 || !nodes.Complete() || !all.lasted(since) {
		return nil
	}
	f := symptom(component.Nodes, "workers", reason.NodesNotReady, since, msg.Sprintf("All %d workers are NotReady, because their kubelets do not report: %s.", len(names), msg.List(names, 3)), seen...)
	f.Defect = defect.WorkersSilent
	return []analyze.Finding{f}
}

// onlyWorker returns the one Node that is meant for ordinary pods, if there is only one and it is no control plane node.
func (all *cluster) onlyWorker() (worker objects.Object[corev1.Node], ok bool) {
	if all.objects == nil || !all.objects.Nodes().Complete() {
		return worker, false
	}
	meant := slices.DeleteFunc(slices.Clone(all.objects.Nodes().Items), func(n objects.Object[corev1.Node]) bool {
		reserved, _ := objects.Taken(n.Value)
		return reserved || n.Value.Spec.Unschedulable
	})
	if len(meant) != 1 || objects.IsControlPlane(meant[0].Value) {
		return worker, false
	}
	return meant[0], true
}

// onlyWorkerNotReady reports that pods wait, because the one Node that would take them is not Ready.
func (all *cluster) onlyWorkerNotReady() []analyze.Finding {
	worker, ok := all.onlyWorker()
	if !ok || readyOf(worker.Value).Status == corev1.ConditionTrue {
		return nil
	}
	name, ready := worker.Value.Name, readyOf(worker.Value)
	namespaces, dns, _, seen := all.unschedulable(time.Time{})
	if !dns && len(namespaces) < 2 {
		return nil
	}
	f := symptom(component.Nodes, "workers", reason.NodesNotReady, ready.LastTransitionTime.Time,
		msg.Sentences(msg.Sprintf("No Node takes new pods, because the only worker, %s, is NotReady.", name), msg.Sprintf("Pods are Pending in %s.", msg.List(namespaces, 3))),
		append([]analyze.Evidence{analyze.See(worker.Ref, name+" Ready="+string(ready.Status))}, seen...)...)
	if i := slices.IndexFunc(all.nodes, func(n *node) bool { return n.Machine() == name }); i >= 0 {
		f.Node = all.nodes[i].Node
	}
	f.Defect = defect.WorkersSilent
	return []analyze.Finding{f}
}

// podRanges reports Nodes without a pod range in a cluster whose controller manager assigns them.
func (all *cluster) podRanges() []analyze.Finding {
	if assigns, _ := all.setting(component.ControllerManager, "allocate-node-cidrs"); assigns == nil || strings.EqualFold(assigns.Value, "false") {
		return nil
	}
	var names []string
	var seen []analyze.Evidence
	var since time.Time
	assigned, waits := 0, false
	for _, n := range all.objects.Nodes().Items {
		if n.Value.Spec.PodCIDR != "" {
			assigned++
		} else if created := n.Value.CreationTimestamp.Time; all.lasted(created) {
			names, seen, since = append(names, n.Value.Name), append(seen, analyze.See(n.Ref, n.Value.Name+" has no podCIDR")), earliest(since, created)
			waits = waits || readyOf(n.Value).Status == corev1.ConditionFalse
		}
	}
	if names == nil {
		return nil
	}
	f := symptom(component.Nodes, "pod ranges", reason.NoPodRange, since, msg.Sprintf("These Nodes have no pod range (podCIDR): %s.", msg.List(names, 3)), seen...)
	f.Defect, f.Args.Resource = defect.NoPodRange, "node/"+names[0]
	if s, n := all.withoutController("nodeipam", "node-ipam-controller"); s != nil {
		return []analyze.Finding{disabled(f, n, s, "nodeipam", "node-ipam-controller")}
	}
	if s, n := all.setting(component.ControllerManager, "cluster-cidr"); s != nil {
		if room, mask, ok := rangesIn(s, n.config.Of(component.ControllerManager)); ok && assigned >= room {
			f = byFlag(f, n, s, msg.Sprintf("%s is too small: its pod ranges of size /%d are used up (%d).", s.Text(), mask, room), defect.PodRangesUsedUp)
			return []analyze.Finding{f}
		}
	}
	if !waits { // some network plugins do without
		return nil
	}
	return []analyze.Finding{f}
}

// rangesIn returns for how many Nodes the IPv4 range of --cluster-cidr has room, and the prefix length of each.
func rangesIn(clusterCIDR *config.Setting, controllers *config.Component) (room, mask int, ok bool) {
	const defaultMask, mostBits = 24, 16
	mask = defaultMask
	if s := controllers.Last("node-cidr-mask-size", "node-cidr-mask-size-ipv4"); s != nil {
		var err error
		if mask, err = strconv.Atoi(s.Value); err != nil {
			return 0, 0, false
		}
	}
	for _, text := range clusterCIDR.List() {
		if p, err := netip.ParsePrefix(text); err == nil && p.Addr().Is4() && mask >= p.Bits() && mask-p.Bits() <= mostBits {
			return 1 << (mask - p.Bits()), mask, true
		}
	}
	return 0, 0, false
}
