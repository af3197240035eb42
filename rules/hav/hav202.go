package hav

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/host"
	"coldplane/analyze/objects"
	"coldplane/analyze/quorum"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "HAV202", Name: "node-status-contradicts-processes", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.High, report.Medium},
	Component:  component.Node, Reason: reason.NodeStatusStale,
	Symptom: true,
	Doc: analyze.Doc{
		Title: "Node status does not match the processes running on the node",
		Why: "NotReady means that the kubelet is not reporting, not that the node is down. etcd and the API server may still be running, so removing the node's etcd " +
			"member would remove a healthy voting member. A node that is Ready with nothing running has a stale status.",
		Fix:   "Start the kubelet and the container runtime if they are stopped. If they run, wait a minute and then read the kubelet's log. Do not remove the etcd member of a node on which etcd is running.",
		Links: []string{"https://kubernetes.io/docs/concepts/architecture/nodes/#condition"},
		Since: "v0.1",
	},
	Needs:    []analyze.Need{objects.Any},
	Wants:    []analyze.Need{cri.OnNode, host.Processes, host.Units, quorum.Joined},
	Run:      contradiction,
	Fallback: &analyze.Fallback{Needs: []analyze.Need{running.Nodes}, Run: listedNotReady},
})

func contradiction(p *analyze.Pass) error {
	set, _ := objects.Any.In(p)
	compared := false
	for _, o := range set.Nodes().Items {
		i := -1
		nodes := p.Nodes()
		for j, n := range nodes {
			if n.Name == o.Value.Name {
				i = j
			}
		}
		if i < 0 {
			continue
		}
		alive, dead, proof, ok := whatRuns(p, nodes[i])
		if !ok {
			continue
		}
		compared = true
		isReady := ready(o.Value)
		switch {
		case isReady == corev1.ConditionFalse && !serviceDown(p, nodes[i]):
			// The kubelet itself says why it is not ready; nothing contradicts that.
		case isReady != corev1.ConditionTrue && len(alive) > 0:
			sev, more := report.Medium, msg.Text("")
			if lastVote(p, nodes[i].Name) {
				sev, more = report.High, msg.Text("Without its etcd member, the cluster would lose quorum.")
			}
			p.Report(analyze.Finding{Node: nodes[i], Subject: "node status", Severity: sev,
				Text:     msg.Sentences(msg.Sprintf("The node is NotReady but still runs %s. Its Ready condition is %s.", msg.List(alive, 0), reasonOf(o.Value)), more),
				Evidence: append([]analyze.Evidence{analyze.See(o.Ref, "Ready="+string(isReady))}, proof...)})
		case isReady == corev1.ConditionTrue && len(alive) == 0 && dead:
			p.Report(analyze.Finding{Node: nodes[i], Subject: "node status", Severity: report.Medium,
				Text:     "The node appears Ready, but no control-plane component is running on it.",
				Evidence: append([]analyze.Evidence{analyze.See(o.Ref, "Ready=True")}, proof...)})
		}
	}
	if !compared {
		p.Unknown(bundle.KindCRI, nil, bundle.NotCollected, "no node has both a Node object and a container list in the input")
	}
	return nil
}

// listedNotReady reads a saved "kubectl get nodes", where neither the database nor
// the nodes were given. A node that was drained first is somebody's work.
func listedNotReady(p *analyze.Pass) error {
	nodes, err := running.Nodes.Try(p, nil)
	if err != nil {
		return nil
	}
	set, err := objects.Any.Try(p, nil)
	exported := err == nil && set.Exported()
	var names []string
	var ev []analyze.Evidence
	for _, o := range nodes {
		if (o.Object == nil || exported && len(o.Object.Status.Conditions) > 0) && o.Ready != corev1.ConditionTrue && !o.Unschedulable {
			names = append(names, o.Name)
			ev = append(ev, analyze.See(o.Ref, o.Name+" NotReady"))
		}
	}
	if len(names) > 0 {
		p.Report(analyze.Finding{Subject: "nodes", Severity: report.Medium, Confidence: report.Probable, Evidence: ev,
			Text: msg.Count(len(names), "kubectl lists %d node as NotReady (%s). The input does not show what is running on it.",
				"kubectl lists %d nodes as NotReady (%s). The input does not show what is running on them.", strings.Join(names, ", "))})
	}
	return nil
}

// whatRuns names the control-plane components that were seen running on a node. dead says that
// some component is known not to run; ok is false when nothing was observed.
func whatRuns(p *analyze.Pass, n *bundle.Node) (alive []string, dead bool, proof []analyze.Evidence, ok bool) {
	for _, c := range staticpod.Components() {
		s := health.Of(p, n, c)
		now := s.Now()
		ok = ok || s.Observed() || s.Absent
		switch {
		case !s.Observed() || now.Ref.Path == "":
		case now.State != health.Down:
			alive, proof = append(alive, c), append(proof, analyze.Context(now.Ref, c+": "+now.Text.String()))
		case s.Exited() != nil && !dead:
			dead, proof = true, append(proof, analyze.Context(now.Ref, c+": "+now.Text.String()))
		}
	}
	return alive, dead, proof, ok
}

// serviceDown reports whether kubelet or runtime are known not to run.
func serviceDown(p *analyze.Pass, n *bundle.Node) bool {
	return slices.ContainsFunc([]report.ComponentName{component.Kubelet, component.Runtime}, func(c report.ComponentName) bool {
		u := health.Of(p, n, c).Service
		return u != nil && !u.Active()
	})
}

func reasonOf(n *corev1.Node) msg.Text {
	for _, c := range n.Status.Conditions {
		if c.Type == corev1.NodeReady {
			return msg.Plain(strings.TrimSuffix(fmt.Sprintf("%s (%s)", c.Status, c.Reason), " ()"))
		}
	}
	return msg.Text("missing")
}

// lastVote reports whether the member of a node cannot be spared.
func lastVote(p *analyze.Pass, node string) bool {
	v, err := quorum.Joined.Try(p, nil)
	if err != nil || len(v.Clusters) == 0 {
		return false
	}
	c := v.Clusters[0]
	s := c.Sum()
	for _, m := range c.Voters() {
		if m.Name == node && s.Voters-s.Silent-1 < s.Quorum {
			return true
		}
	}
	return false
}
