package story

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/objects"
	"coldplane/internal/diagnosis/observe"
	"coldplane/internal/diagnosis/observe/streak"
	"coldplane/internal/model/component"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// gracePeriod is about how long a kubelet is silent before its Node is marked: 40 seconds, or 50 since Kubernetes 1.32.
const gracePeriod = 45 * time.Second

func (c *cluster) events(namespace string, wanted func(objects.Event) bool) []objects.Object[objects.Event] {
	if c.objects == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(c.objects.EventsIn(namespace).Items), func(o objects.Object[objects.Event]) bool { return !wanted(*o.Value) })
}

// paintEvents paints the last time in which a kubelet sent no heartbeat. One that hangs logs nothing itself.
func (c *cluster) paintEvents() {
	marked := c.events(corev1.NamespaceDefault, func(e objects.Event) bool {
		return e.Kind == "Node" && e.Reason == "NodeNotReady" && e.Component == "node-controller"
	})
	for _, e := range marked {
		i := slices.IndexFunc(c.nodes, func(n *node) bool { return n.Name == e.Value.Object && n.lane(component.Kubelet) != nil })
		if ready := c.readySince(e.Value.Object); i >= 0 && ready.After(e.Value.Last) && !c.markedAgain(e.Value, ready) && !c.controllerBlind(e.Value.Last) {
			c.nodes[i].lane(component.Kubelet).paintNotReady(e.Value.Last.UTC(), ready, analyze.See(e.Ref, "NodeNotReady"))
		}
	}
}

// paintNotReady paints a Node's time as NotReady. A kubelet that logged its failures also shows when they ended. It may post its status only later.
func (l *lane) paintNotReady(marked, ready time.Time, seen analyze.Evidence) {
	s := span{period: period{marked.Add(-gracePeriod), ready}, state: report.SpanFailing, text: noHeartbeat, evidence: []analyze.Evidence{seen}}
	for _, logged := range l.stretches(s.period) {
		if logged.From.Sub(s.From) <= retry && logged.length() >= shortest {
			l.paint(span{period: period{logged.To, ready}, state: report.SpanWorking, text: msg.Text("its heartbeats no longer failed, but its Node was still NotReady"), evidence: s.evidence}, report.SpanWorking)
			s.To = logged.To
		}
	}
	l.paint(s, report.SpanWorking, report.SpanUnknown)
}

var noHeartbeat = msg.Text("it sent no heartbeat, and its Node was NotReady")

// controllerBlind reports that a controller manager was refused its watches at a time, and so may have missed heartbeats that were sent.
func (c *cluster) controllerBlind(at time.Time) bool {
	return slices.ContainsFunc(c.nodes, func(n *node) bool {
		return slices.ContainsFunc(n.failures, func(f failure) bool {
			return f.Component == component.ControllerManager && f.Step == syserr.Authorization && around(at, gracePeriod, 0).near(f.period, 0)
		})
	})
}

// readySince is when a Node last became Ready; zero if it is not.
func (c *cluster) readySince(name string) time.Time {
	for _, o := range c.objects.Nodes().Items {
		for _, condition := range o.Value.Status.Conditions {
			if o.Value.Name == name && condition.Type == corev1.NodeReady && condition.Status == corev1.ConditionTrue {
				return condition.LastTransitionTime.UTC()
			}
		}
	}
	return time.Time{}
}

// markedAgain reports that a Node's readiness changed between an event and a later time.
func (c *cluster) markedAgain(marked *objects.Event, ready time.Time) bool {
	between := period{marked.Last.Add(instant), ready.Add(-2 * instant)}
	return len(c.events(corev1.NamespaceDefault, func(e objects.Event) bool {
		return e.Object == marked.Object && (e.Reason == "NodeReady" || e.Reason == "NodeNotReady") && (between.has(e.First) || between.has(e.Last))
	})) > 0
}

// probeFailures are the kubelet's events about a static pod, the oldest first. One that joins several spells is left out.
func (c *cluster) probeFailures(l *lane) (out []failure) {
	for _, o := range c.events("kube-system", func(e objects.Event) bool { return e.Object == string(l.Component)+"-"+l.Node && e.Probe != "" }) {
		if e := o.Value; e.Last.Sub(e.First) <= time.Duration(e.Count)*probePeriod(e.Probe) && !e.First.IsZero() {
			out = append(out, failure{Failure: observe.OfKubeletProbe(e.Probe, streak.Even(e.First, e.Last, int(e.Count)), o.Ref), period: period{l.node.at(e.First), l.node.at(e.Last)}})
		}
	}
	slices.SortStableFunc(out, func(a, b failure) int { return a.From.Compare(b.From) })
	return out
}

// probePeriod is the longest time between two failures of a static pod's probe that keeps failing, as kubeadm sets it up.
func probePeriod(message string) time.Duration {
	switch {
	case syserr.Classify(message).Connection == "timeout":
		return 16 * time.Second
	case strings.HasPrefix(message, "Readiness"):
		return 2 * time.Second
	}
	return 11 * time.Second
}

// paintProbes paints a process that ran and failed its probes.
func (c *cluster) paintProbes() {
	for _, l := range c.componentLanes("") {
		for _, b := range bursts(c.probeFailures(l), func(failure) bool { return true }) {
			if b.length() >= shortest && l.ranThrough(period{b.From.Add(-brief), b.From}) {
				l.paint(span{period: b.period, state: report.SpanFailing, text: msg.Plain(b.main().Text), evidence: b.evidence(), doubted: true}, report.SpanWorking)
			}
		}
	}
}

// failedProbe returns the event of a liveness or startup probe that kept failing in a period.
func (c *cluster) failedProbe(l *lane, in period) (e analyze.Evidence, ok bool) {
	all := slices.DeleteFunc(c.probeFailures(l), func(f failure) bool {
		return strings.HasPrefix(f.Text, "Readiness") || f.Count <= 2 || !in.near(f.period, 0)
	})
	if len(all) == 0 {
		return e, false
	}
	return slices.MaxFunc(all, func(a, b failure) int { return a.Count - b.Count }).Evidence, true
}

// elected returns when a process whose log is gone became the leader, or zero if it never did. The events
// tell that for an hour, and do not say who it was.
func (c *cluster) elected(l *lane, x life) (at time.Time, known bool) {
	const timeToLive = 55 * time.Minute
	all := c.events("kube-system", func(e objects.Event) bool { return e.Reason == "LeaderElection" && e.Object == string(l.Component) })
	if len(all) == 0 || !x.ended || c.To.Sub(x.From) > timeToLive {
		return at, false
	}
	for _, e := range all {
		if t := l.node.at(e.Value.First); !t.Before(x.From.Truncate(time.Second)) && !t.After(x.To) {
			return t, len(c.componentLanes(l.Component)) == 1 && c.controlPlaneNodes() <= 1
		}
	}
	return at, true
}

// paintNeverLed paints the only controller manager or scheduler of a cluster while a process of it ran and got no Lease.
func (c *cluster) paintNeverLed() {
	for _, of := range []report.ComponentName{component.ControllerManager, component.Scheduler} {
		all := c.componentLanes(of)
		if len(all) != 1 || c.controlPlaneNodes() > 1 {
			continue
		}
		for _, x := range all[0].lives {
			if at, known := c.elected(all[0], x); known && at.IsZero() && x.run.Log == nil && x.length() > shortest {
				all[0].paint(span{period: x.period, state: report.SpanFailing, text: msg.Text("it ran, but never became the leader"), evidence: []analyze.Evidence{x.start}}, report.SpanWorking)
			}
		}
	}
}
