package episode

import (
	"maps"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/quorum"
	"coldplane/internal/model/component"
	"coldplane/internal/model/function"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A Cluster is what was measured of the control plane when it was collected.
type Cluster struct {
	// Working says that the API server of every node but the workers was ready, that no component or
	// etcd member was down, and that no function failed.
	Working bool

	nodes     map[string]*health.Node
	restarted time.Time   // the latest start of any component
	starts    []time.Time // when an etcd member or an API server was started
}

// OfCluster is always there: without measurements it is not Working.
var OfCluster = &analyze.Fact[*Cluster]{
	Name: "episode.cluster", Scope: analyze.PerCluster, Ambient: true,
	Needs: []analyze.Need{health.OnNode, function.IsWorker, function.OfCluster, quorum.Joined},
	Compute: func(c *analyze.Ctx) (*Cluster, error) {
		out := &Cluster{Working: true, nodes: map[string]*health.Node{}}
		served := false
		for _, n := range c.Set().Nodes {
			h, _ := health.OnNode.Of(c, n)          // always there
			worker, _ := function.IsWorker.Of(c, n) // always there
			out.nodes[n.Name], out.Working, served = h, out.Working && (h.Serving || worker), served || h.Serving
			for s := range h.All() {
				out.add(s)
			}
		}
		if out.Working = out.Working && served; out.Working {
			functions, _ := function.OfCluster.Get(c) // always there
			out.Working = !slices.ContainsFunc(functions, func(s function.Status) bool { return s.Failing() || s.Waiting })
			if v, err := quorum.Joined.Get(c); err == nil && len(v.Clusters) > 0 {
				out.Working = out.Working && v.Clusters[0].Sum().Silent == 0
			}
		}
		return out, nil
	},
}

func (c *Cluster) add(s *health.Status) {
	if s.Expected && s.Broken() && s.Component != health.Unidentified {
		c.Working = false
	}
	if began := s.Started(); began.After(c.restarted) {
		c.restarted = began
	}
	for _, r := range s.Runs {
		if (s.Component == component.Etcd || s.Component == component.APIServer) && (r.Container != nil || r.Log.Started) {
			c.starts = append(c.starts, r.Began())
		}
	}
}

// DuringRestart reports that a line was logged while an etcd member or an API server was being
// restarted. Elections, slow requests and closed watches are normal then.
func DuringRestart(p *analyze.Pass, at logs.At) bool {
	c, _ := OfCluster.Try(p, nil) // always there
	return c.Restarting(at.Time)
}

// Restarting reports that an etcd member or an API server was being restarted at a time.
func (c *Cluster) Restarting(t time.Time) bool {
	const down, startUp = 90 * time.Second, time.Minute
	return !t.IsZero() && slices.ContainsFunc(c.starts, func(began time.Time) bool {
		return t.After(began.Add(-down)) && t.Before(began.Add(startUp))
	})
}

// Expected says why it is normal for now that something does not work, or returns "".
func (c *Cluster) Expected(f *report.Finding) msg.Text {
	class := reason.ClassOf(f.Reason)
	notWritten := f.Reason == reason.ManifestInvalid || f.Component == component.Kubelet || f.Reason == reason.NotRunning && f.Component != component.Kubeadm
	if n := c.nodes[f.Node]; n != nil && n.JoinStopped && notWritten {
		return msg.Text("That is normal, because kubeadm stopped before it had set this up.")
	}
	if n := c.nodes[f.Node]; n != nil && (n.NotJoined || n.JoinStopped) && (f.Reason == reason.MemberRemoved || f.Reason == reason.StaleMember) {
		return msg.Text("That is normal, because the node has been reset, which removes its member.")
	}
	if class != reason.Unavailable && f.Reason != reason.NotRunning && f.Reason != reason.RepeatedErrors && f.Reason != reason.RuntimeDown {
		return ""
	}
	nodes := slices.Collect(maps.Values(c.nodes))
	own, ok := c.nodes[f.Node]
	if ok && own.Booting() || len(nodes) > 0 && !slices.ContainsFunc(nodes, func(n *health.Node) bool { return !n.Booting() }) {
		return msg.Text("That is normal so soon after a boot. Collect again in a few minutes.")
	}
	if !ok || class != reason.Unavailable || f.Component != component.ControllerManager && f.Component != component.Scheduler {
		return ""
	}
	if run, ok := own.Of(f.Component).LastEnded(); ok && health.BackingOff([]*health.Node{own}, f.Component, run.EndedAt(), own.End) {
		return msg.Text("That is normal so soon after kube-apiserver has returned. The kubelet restarts it within five minutes.")
	}
	return ""
}
