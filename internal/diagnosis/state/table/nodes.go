package table

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/analyze/objects"
	"coldplane/analyze/quorum"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/diagnosis/state"
	"coldplane/internal/model/component"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// nodes adds the rows of every node of the evidence.
func (g *grid) nodes() {
	for _, n := range g.e.Set().Nodes {
		if n.StoreOnly {
			continue
		}
		c := g.e.Ctx(n)
		for _, name := range append(staticpod.Components(), string(component.Kubelet)) {
			if s, ok := g.now.Components[report.Subject{Node: n.Name, Component: report.ComponentName(name)}]; ok {
				g.show(report.PlaneOfControl, n.Name, name, s)
			}
		}
		g.mirrors(n)
		g.probes(c, n)
		g.serviceProbes(c, n)
	}
}

// mirrors counts what the store says of the node's static pods.
func (g *grid) mirrors(n *bundle.Node) {
	s, err := objects.Any.Get(g.c)
	if err != nil {
		return
	}
	running, all := 0, 0
	var ref bundle.Ref
	for _, p := range s.SystemPodsOn(n.Name).Items {
		if p.Value.Annotations[corev1.MirrorPodAnnotationKey] == "" {
			continue
		}
		if all++; p.Value.Status.Phase == corev1.PodRunning {
			running++
		}
		ref = p.Ref
	}
	if all == 0 {
		return
	}
	var at time.Time
	if last, ok := s.LastWrite(); ok {
		at = last.Time
	}
	g.add(report.PlaneOfControl, n.Name, "mirror pods", report.LastSeen, msg.Sprintf("%d of %d Running (last stored status)", running, all), at, ref)
}

// rungs are the steps of the ladder that get a row of their own.
var rungs = []struct{ target, step, row string }{
	{"endpoint", "tcp", "VIP TCP"}, {"endpoint", "get", "VIP authenticated GET"},
	{"local", "livez", "API /livez"}, {"local", "readyz", "API /readyz"}, {"local", "get", "API authenticated GET"},
}

// probes adds what the node reached, each rung for itself.
func (g *grid) probes(c *analyze.Ctx, n *bundle.Node) {
	l, err := host.Ladder.Get(c)
	if err != nil {
		return
	}
	for _, want := range rungs {
		i := slices.IndexFunc(l.Items, func(t hostfacts.Target) bool { return t.Name == want.target })
		if i < 0 {
			continue
		}
		t := l.Items[i]
		j := slices.IndexFunc(t.Rungs, func(r hostfacts.Rung) bool { return r.Step == want.step })
		if j < 0 {
			g.add(report.PlaneOfControl, n.Name, want.row, report.NotKnown, msg.Sprintf("%s was not probed (no credentials, or an earlier probe failed)", t.URL), time.Time{}, l.Refs[i])
			continue
		}
		r := t.Rungs[j]
		cell, text := report.Alive, msg.Sprintf("%s responded in %d ms", t.URL, r.LatencyMS)
		if !r.OK {
			cell, text = report.Dead, msg.Sprintf("%s: %s", t.URL, probeFailure(r))
		}
		if r.Denied() && r.Step != "get" {
			cell = report.NotKnown
		}
		g.add(report.PlaneOfControl, n.Name, want.row, cell, text, r.At, l.Refs[i])
	}
}

var serviceRows = map[string]string{hostfacts.TargetDNSService: "host to DNS Service", hostfacts.TargetAPIService: "host to kubernetes Service"}

// serviceProbes adds what the node's own network got from Services. Pods may get something else.
func (g *grid) serviceProbes(c *analyze.Ctx, n *bundle.Node) {
	l, err := host.ClusterServices.Get(c)
	if err != nil {
		return
	}
	for i, t := range l.Items {
		if serviceRows[t.Name] == "" || len(t.Rungs) == 0 {
			continue
		}
		r := t.Rungs[0]
		cell, text := report.Alive, msg.Sprintf("%s responded in %d ms", t.URL, r.LatencyMS)
		if !r.OK {
			cell, text = report.Dead, msg.Sprintf("%s: %s", t.URL, r.Error)
		}
		g.add(report.PlaneOfUsers, n.Name, serviceRows[t.Name], cell, text, r.At, l.Refs[i])
	}
}

func probeFailure(r hostfacts.Rung) msg.Text {
	if r.Status == 0 {
		return msg.Sprintf("%s (%s)", msg.Text("no response"), r.Error)
	}
	return msg.Sentences(msg.Sprintf("HTTP %d", r.Status), msg.Plain(strings.TrimPrefix(r.Error, strconv.Itoa(r.Status)+" ")))
}

// members adds every etcd member, also those whose node is not in the evidence.
func (g *grid) members() {
	v, err := quorum.Joined.Get(g.c)
	if err != nil || len(v.Clusters) == 0 {
		return
	}
	nodes, _ := quorum.Nodes.Get(g.c)
	for _, m := range v.Clusters[0].Members {
		if m.Ghost {
			continue
		}
		subject := cmp.Or(m.Name, quorum.ID(m.ID))
		if o := nodes.Of(m); o != nil {
			subject = o.Name
		}
		text, at := msg.Text("the evidence does not show its state"), time.Time{}
		var ref bundle.Ref
		if len(m.Proofs) > 0 {
			text, at, ref = m.Proofs[0].Message, m.Proofs[0].At, m.Proofs[0].Ref
		} else if !m.Trace.At.IsZero() {
			text, at, ref = m.Trace.Message, m.Trace.At, m.Trace.Ref
		}
		g.add(report.PlaneOfControl, subject, "etcd member", state.OfMember(m), text, at, ref)
	}
}

// nodeObjects repeats what the store says of the control-plane Nodes and of
// those in the evidence, as the past it is.
func (g *grid) nodeObjects() {
	s, err := objects.Any.Get(g.c)
	if err != nil {
		return
	}
	for _, o := range s.Nodes().Items {
		if !objects.IsControlPlane(o.Value) && !slices.ContainsFunc(g.e.Set().Nodes, func(n *bundle.Node) bool { return n.Name == o.Value.Name }) {
			continue
		}
		for _, cond := range o.Value.Status.Conditions {
			if cond.Type == corev1.NodeReady {
				g.add(report.PlaneOfControl, o.Value.Name, "Node object", report.LastSeen, msg.Sprintf("Ready=%s (%s) (last stored status)", cond.Status, cond.Reason), cond.LastHeartbeatTime.Time, o.Ref)
			}
		}
	}
}
