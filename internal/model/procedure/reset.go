package procedure

import (
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/objects"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// These follow https://kubernetes.io/docs/reference/setup-tools/kubeadm/kubeadm-reset/.
var (
	controlPlaneReset = &Procedure{
		Name: "reset of a control plane node", Reason: reason.ControlPlaneReset, Component: component.Kubeadm,
		Begun: func(s *Scene) []Trace { return s.wasReset(true) },
		Steps: []Step{
			{ID: defect.RestoreControlPlane, Undone: wasTheOnlyOne, Harm: report.Critical},
			{ID: defect.RemoveMember, Undone: stillMember, Harm: report.High},
			{ID: defect.DeleteNode, Undone: registeredElsewhere, Harm: report.Medium},
			{ID: defect.JoinNode, Undone: notJoined, Harm: report.Medium},
		},
	}
	workerReset = &Procedure{
		Name: "reset of a worker", Reason: reason.WorkerReset, Component: component.Kubeadm,
		Begun: func(s *Scene) []Trace { return s.wasReset(false) },
		Steps: []Step{{ID: defect.JoinNode, Undone: workerNotJoined}},
	}
)

// wasReset finds a control plane node, or else a worker, that has lost all that kubeadm wrote. kubeadm reset leaves
// the directory of the certificates empty, and a new machine has none. If kubeadm init or join has failed since,
// that failure is what matters.
func (s *Scene) wasReset(ofControlPlane bool) []Trace {
	if !s.health.NotJoined || s.health.JoinStopped || s.ranControlPlane() != ofControlPlane {
		return nil
	}
	t := Trace{Text: msg.Text("This worker was reset"), Node: s.node, Target: s.node.Machine()}
	if ofControlPlane {
		t.Text = msg.Text("This control plane node was reset")
	}
	dir := distro.Kubeadm.PKIDir
	if left, err := s.node.ReadDir(dir); err == nil && len(left) == 0 && s.node.Whole(dir) == nil {
		t.Evidence = analyze.Context(s.node.Ref(dir), dir+" is empty")
		if f, err := s.node.Stat(dir); err == nil && s.dated {
			t.Time = f.ModTime
		}
	} else if before := s.events(signature.Kubelet, event.Registered); len(before) > 0 {
		last := before[len(before)-1]
		t.Evidence = analyze.Context(last.Ref(), last.Excerpt())
	} else {
		return nil
	}
	return []Trace{t}
}

// ranControlPlane goes by the Node, and without one by the data directory, which a reset only empties.
func (s *Scene) ranControlPlane() bool {
	if o, ok := s.registered(); ok {
		return objects.IsControlPlane(o.Value)
	}
	return s.node.HasDir(distro.Kubeadm.EtcdDir)
}

// member returns the etcd member of a name that another node with data lists, or nil.
func (all *cluster) member(name string) *quorum.Member {
	if all.etcd == nil {
		return nil
	}
	for _, c := range all.etcd.Clusters {
		for _, m := range c.Members {
			if m.Name == name && m.ID != 0 && !m.Ghost && len(m.Claims) > 0 {
				return m
			}
		}
	}
	return nil
}

// othersHaveData reports a node of the input with an etcd member's data, or an API that answers.
func (s *Scene) othersHaveData() bool {
	return s.functions.Of(report.FunctionAPI).State == report.FunctionWorking ||
		slices.ContainsFunc(s.scenes, func(o *Scene) bool { return o != s && o.dirs.InUse() != nil && o.dirs.InUse().Member() })
}

// lacksFiles points at what shows that a node is in no cluster.
func (s *Scene) lacksFiles() analyze.Evidence {
	return analyze.See(s.node.Ref("/etc/kubernetes"), "no kubelet.conf")
}

func wasTheOnlyOne(s *Scene, _ Trace) []Trace {
	if s.othersHaveData() {
		return nil
	}
	t := Trace{Text: msg.Text("the input shows no other node with etcd's data"), Node: s.node, Evidence: s.lacksFiles()}
	if !s.functions.Of(report.FunctionAPI).Failing() { // nothing shows that the cluster misses it
		t.Harm = report.Medium
	}
	return []Trace{t}
}

func stillMember(s *Scene, begun Trace) []Trace {
	m := s.member(begun.Target)
	if m == nil || m.Life == quorum.Alive || !s.othersHaveData() {
		return nil
	}
	return []Trace{{Text: msg.Sprintf("etcd still lists its member %s", quorum.ID(m.ID)), Node: s.node, Target: quorum.ID(m.ID), Evidence: analyze.See(m.Claims[0].Ref, m.Claims[0].Text)}}
}

// registeredElsewhere leaves out the Node in a backup of a cluster that is gone.
func registeredElsewhere(s *Scene, begun Trace) []Trace {
	if !s.othersHaveData() {
		return nil
	}
	return stillRegistered(s, begun)
}

func stillRegistered(s *Scene, begun Trace) []Trace {
	items, _ := s.nodes()
	for _, o := range items {
		if o.Value.Name == begun.Target {
			return []Trace{{Text: msg.Sprintf("the Node %s is still registered", begun.Target), Node: begun.Node, Target: begun.Target, Evidence: analyze.See(o.Ref, "Node "+begun.Target)}}
		}
	}
	return nil
}

func notJoined(s *Scene, _ Trace) []Trace {
	if !s.othersHaveData() && s.ranControlPlane() {
		return nil
	}
	return []Trace{{Text: msg.Text("it has not joined the cluster again"), Node: s.node, Evidence: s.lacksFiles()}}
}

func workerNotJoined(s *Scene, begun Trace) []Trace {
	out := notJoined(s, begun)
	out[0].Harm = s.harmOfLostWorker(s.node)
	return out
}

// harmOfLostWorker is low while another Node takes pods, because one worker's trouble is its own.
func (all *cluster) harmOfLostWorker(lost *bundle.Node) report.Severity {
	items, known := all.nodes()
	if !known {
		return report.Medium
	}
	for _, o := range items {
		if reserved, tainted := objects.Taken(o.Value); o.Value.Name != lost.Machine() && !reserved && !tainted && !o.Value.Spec.Unschedulable {
			return report.Low
		}
	}
	return report.High
}
