// Package speed says why a control plane is slow: its disk, its CPU, the network between etcd's
// members, or a client's load.
//
// Any of these delays every request, so latencies alone cannot tell them apart. Each has one sign
// that the others do not produce: syncs that take longer than etcd waits for a processor, throttled
// periods, the kernel's own retransmissions and round trips, and one kind of request that takes the
// time of a busy server.
package speed

import (
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/analyze/logs"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/internal/model/activity"
	"coldplane/internal/model/config"
	"coldplane/internal/model/episode"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// Causes are the bottlenecks of a cluster. One is a risk unless requests were seen to be slow.
type Causes []analyze.Finding

// OfCluster is always there.
var OfCluster = &analyze.Fact[Causes]{
	Name: "speed.causes", Scope: analyze.PerCluster,
	Needs: []analyze.Need{OnNode, logs.OnNode, activity.OnNode, host.Ladder, quorum.Joined, config.OnNode, health.OnNode, episode.OfCluster},
	Compute: func(c *analyze.Ctx) (out Causes, _ error) {
		var measured []*Measurement
		for _, n := range c.Nodes() {
			m, err := OnNode.Of(c, n)
			if out = append(out, clientLoad(c, n, m)...); err == nil {
				measured = append(measured, m)
				out = slices.Concat(out, throttled(c, m), slowDisk(m))
			}
		}
		out = append(out, slowLinks(c, measured)...)
		for i := range out {
			if f := &out[i]; f.Severity == "" {
				rank(f, slownessNear(c, f.Node, measured))
			}
		}
		if !out.Ongoing() { // a machine is also busy with what any other cause makes pile up
			for _, m := range measured {
				out = append(out, starved(c, m)...)
			}
		}
		return out, nil
	},
}

// rank makes a bottleneck a fault if something is slow, and a risk if not. One that is a fault already
// is too grave to need that proof, which a server that cannot even serve its metrics does not give.
func rank(f *analyze.Finding, s slowness) {
	if !s.seen() && f.Kind == report.Fault {
		f.Severity = report.High
		return
	}
	if !s.seen() {
		f.Severity, f.Kind = report.Medium, report.Risk
		f.Text = msg.Sentences(f.Text, msg.Text("Other requests were not seen to be slow."))
		return
	}
	f.Severity, f.Text, f.Evidence = report.High, msg.Sentences(f.Text, s.text), append(f.Evidence, s.evidence)
	if f.ObservedAt.IsZero() {
		f.ObservedAt, f.BeganEarlier = s.since, s.earlier
	}
}

func faultIf(grave bool) report.FindingKind {
	if grave {
		return report.Fault
	}
	return ""
}

// Ongoing reports whether one of the causes slows the cluster now.
func (cs Causes) Ongoing() bool {
	return slices.ContainsFunc(cs, func(f analyze.Finding) bool { return f.Kind != report.Risk && f.EndedAt.IsZero() })
}

// Of returns the causes that have one of some reasons, on a node or, for nil, on any.
func (cs Causes) Of(n *bundle.Node, reasons ...report.Reason) Causes {
	return slices.DeleteFunc(slices.Clone(cs), func(f analyze.Finding) bool { return n != nil && f.Node != n || !slices.Contains(reasons, f.Reason) })
}

// canShow reports whether the samples have the counters that show a cause.
func (m *Measurement) canShow(why report.Reason) bool {
	switch why {
	case reason.SlowNetwork:
		return len(m.after.Connections) > 0
	case reason.ClientLoad:
		return len(m.api.counters) > 0 || m.Looks > 0
	}
	return len(m.servers()) > 0
}

// Report reports the causes that have one of some reasons. Without one, a rule passes only if a node was sampled.
func Report(p *analyze.Pass, reasons ...report.Reason) error {
	causes, _ := OfCluster.In(p)
	for _, f := range causes.Of(nil, reasons...) {
		p.Report(f)
	}
	measured := false
	for _, n := range p.All() {
		m, err := OnNode.Try(p, n)
		if measured = measured || err == nil && slices.ContainsFunc(reasons, m.canShow); err != nil && bundle.ReasonOf(err).Flawed() {
			p.UnknownErr(bundle.KindProbe, n, err)
		}
	}
	if !measured {
		p.Unknown(bundle.KindProbe, nil, bundle.NotCollected, "no samples of a running node")
	}
	return nil
}
