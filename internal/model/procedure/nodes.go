package procedure

import (
	"net"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/objects"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/event"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// These follow https://kubernetes.io/docs/concepts/architecture/nodes/#management.
var (
	// controlPlaneRemoval is seen from the nodes that stay.
	controlPlaneRemoval = &Procedure{
		Name: "removal of a control plane node", Reason: reason.NodeLeftOver, Component: component.Kubeadm, Begun: memberRemoved,
		Steps: []Step{{ID: defect.DeleteNode, Undone: stillRegistered, Harm: report.Medium}},
	}
	// rejoin is how a machine gets another name.
	rejoin = &Procedure{
		Name: "join under a new name", Reason: reason.NodeLeftOver, Component: component.Kubeadm, Begun: joinedAgain,
		Steps: []Step{{ID: defect.DeleteNode, Undone: stillRegistered, Harm: report.Medium}},
	}
	nodeDeletion = &Procedure{
		Name: "deletion of a Node", Reason: reason.NodeDeleted, Component: component.Kubeadm, Begun: nodeDeleted,
		Steps: []Step{{ID: defect.RegisterNode, Undone: kubeletRuns}},
	}
)

func internalIPs(n *corev1.Node) (out []string) {
	for _, a := range n.Status.Addresses {
		if a.Type == corev1.NodeInternalIP {
			out = append(out, a.Address)
		}
	}
	return out
}

// silent returns the Nodes whose kubelets have stopped reporting.
func (all *cluster) silent() []objects.Object[corev1.Node] {
	items, _ := all.nodes()
	return slices.DeleteFunc(slices.Clone(items), func(o objects.Object[corev1.Node]) bool { return ready(o.Value).Status != corev1.ConditionUnknown })
}

// memberRemoved finds the silent control plane Nodes whose members this node's etcd has removed. Those that are
// in the input show for themselves what was done.
func memberRemoved(s *Scene) (out []Trace) {
	for _, o := range s.silent() {
		name := o.Value.Name
		if !objects.IsControlPlane(o.Value) || s.member(name) != nil || slices.ContainsFunc(s.scenes, func(x *Scene) bool { return x.node.Machine() == name }) {
			continue
		}
		if t, ok := s.removalOf(o.Value); ok {
			out = append(out, t)
		}
	}
	return out
}

// removalOf finds in this node's log of etcd that the member at a Node's address was removed.
func (s *Scene) removalOf(n *corev1.Node) (Trace, bool) {
	for _, at := range slices.Backward(s.events(signature.Etcd, event.PeerRemoved)) {
		if slices.ContainsFunc(internalIPs(n), func(ip string) bool {
			return strings.Contains(at.Value("removed-remote-peer-urls"), "//"+net.JoinHostPort(ip, ""))
		}) {
			return Trace{Text: msg.Sprintf("The etcd member of %s was removed", n.Name), Target: n.Name, Time: at.Time, Evidence: analyze.Context(at.Ref(), at.Excerpt())}, true
		}
	}
	return Trace{}, false
}

// joinedAgain finds the silent Nodes whose machine and address a younger Node has. An address alone may be reused.
func joinedAgain(s *Scene) (out []Trace) {
	items, _ := s.nodes()
	for _, old := range s.silent() {
		for _, o := range items {
			was, is := old.Value, o.Value
			sameMachine := was.Status.NodeInfo.MachineID == is.Status.NodeInfo.MachineID && len(internalIPs(was)) > 0 && slices.Equal(internalIPs(was), internalIPs(is))
			if sameMachine && ready(is).Status == corev1.ConditionTrue && is.CreationTimestamp.After(ready(was).LastHeartbeatTime.Time) {
				out = append(out, Trace{Text: msg.Sprintf("%s has joined again as %s", was.Name, is.Name), Target: was.Name, Time: is.CreationTimestamp.Time,
					Evidence: analyze.Context(o.Ref, "Node "+is.Name+" has the address "+internalIPs(is)[0])})
			}
		}
	}
	return out
}

// nodeDeleted finds a kubelet that was registered, and to which the API server now says that its Node does not exist.
// A cluster that was founded since that kubelet's start has lost more than one Node.
func nodeDeleted(s *Scene) []Trace {
	kubelet := s.health.Of(component.Kubelet)
	_, known := s.nodes()
	if _, exists := s.registered(); exists || !known || kubelet.Now().State == health.Down || s.founded().IsZero() || !s.founded().Before(kubelet.Started()) {
		return nil
	}
	name := s.node.Machine()
	failures := slices.DeleteFunc(s.events(signature.Kubelet, event.NodeMissing), func(at logs.At) bool { return at.Value("name") != name || at.Time.Before(kubelet.Started()) })
	if len(failures) == 0 {
		return nil
	}
	return []Trace{{Text: msg.Sprintf("The Node %s was deleted", name), Node: s.node, Target: name, Time: failures[0].Time,
		Evidence: analyze.Context(s.objects.TypeRef("minions"), "no Node "+name)}}
}

func kubeletRuns(s *Scene, begun Trace) []Trace {
	failures := s.events(signature.Kubelet, event.NodeMissing)
	t := Trace{Text: msg.Text("its kubelet still runs, and registers only when it starts"), Node: s.node, Target: begun.Target, Harm: report.High, Evidence: failures[len(failures)-1].See()}
	if s.manifests == nil || !s.manifests.ControlPlane() {
		t.Harm = s.harmOfLostWorker(s.node)
	}
	return []Trace{t}
}
