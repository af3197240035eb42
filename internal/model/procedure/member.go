package procedure

import (
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/quorum"
	"coldplane/analyze/staticpod"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// memberReplacement follows https://etcd.io/docs/latest/op-guide/runtime-configuration/#replace-a-failed-machine.
var memberReplacement = &Procedure{
	Name: "replacement of an etcd member", Reason: reason.MemberNotAdded, Component: component.Etcd, Begun: stoppedAndRemoved,
	Steps: []Step{{ID: defect.AddMember, Undone: notAdded, Harm: report.Critical}},
}

// stoppedAndRemoved finds a node whose etcd was stopped on purpose, and whose member another node has removed.
func stoppedAndRemoved(s *Scene) []Trace {
	o, ok := s.registered()
	if !ok || s.parked[staticpod.Etcd] == nil {
		return nil
	}
	for _, other := range s.scenes {
		if t, removed := other.removalOf(o.Value); removed {
			t.Node = s.node
			return []Trace{t}
		}
	}
	return nil
}

func notAdded(s *Scene, _ Trace) []Trace {
	pod := s.parked[staticpod.Etcd]
	own, _ := pod.Setting("initial-advertise-peer-urls")
	listed := func(m *quorum.Member) bool { return !m.Ghost && slices.Contains(m.PeerURLs, own.Value) }
	// A cluster that works decides. The node's own old data still lists it.
	i := -1
	if s.etcd != nil {
		i = slices.IndexFunc(s.etcd.Clusters, func(c *quorum.Cluster) bool { return c.Leader != 0 })
	}
	if i < 0 || slices.ContainsFunc(s.etcd.Clusters[i].Members, listed) {
		return nil
	}
	return []Trace{{Text: msg.Text("it has not been added again"), Node: s.node, Target: pod.File().Origin, Evidence: analyze.See(own.Ref, own.Text()+" is not in the member list")}}
}
