package speed

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/internal/evidence/sampled"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/episode"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

const (
	throttledShare = 0.25 // of the periods, as in the Kubernetes mixin's CPUThrottlingHigh
	stolenShare    = 0.2
)

func (p process) component() report.ComponentName {
	if c := component.Named(p.Program); c != "" {
		return c
	}
	return component.Server
}

// exhausted returns the quota that holds a process back most, if one does.
func (p process) exhausted() (worst sampled.Quota, ok bool) {
	for _, q := range p.Quotas {
		if q.Throttled > max(worst.Throttled, 4) && float64(q.Throttled) >= throttledShare*float64(q.Periods) {
			worst, ok = q, true
		}
	}
	return worst, ok
}

// throttled finds the servers that use up a CPU quota.
func throttled(c *analyze.Ctx, m *Measurement) (out Causes) {
	for _, p := range m.servers() {
		q, ok := p.exhausted()
		if !ok {
			continue
		}
		d := defect.CPULimit{Of: p.component(), File: q.File, Setting: cpuLimit(c, m, p.component())}
		evidence := []analyze.Evidence{m.see(p.pointer+"/quotas", "%s: throttled for %d of %d periods", p.Program, q.Throttled, q.Periods)}
		if s := d.Setting; s != nil {
			evidence = append([]analyze.Evidence{analyze.See(s.Ref, s.Text())}, evidence...)
		}
		share := float64(q.Throttled) / float64(max(q.Periods, 1))
		out = append(out, analyze.Finding{Kind: faultIf(share >= 3*throttledShare), Node: m.node, Component: d.Of, Subject: p.Program + " CPU limit", Reason: reason.CPUThrottled, Defect: d, Evidence: evidence,
			Text: msg.Sprintf("%s is throttled by a CPU limit of %dm. It used up its quota in %d%% of the periods.", p.Program, int(1000*q.CPUs+0.5), percent(share))})
	}
	return out
}

// cpuLimit returns the limit in a component's manifest or unit, or nil.
func cpuLimit(c *analyze.Ctx, m *Measurement, of report.ComponentName) *config.Setting {
	all, _ := config.OnNode.Of(c, m.node) // always there
	settings := all.Of(of)
	if pod := settings.Pod; pod != nil {
		if q, ok := pod.Spec.Containers[pod.Main()].Resources.Limits[corev1.ResourceCPU]; ok {
			return &config.Setting{Source: config.Field, Name: "limits.cpu", Value: q.String(), Ref: pod.Ref(fmt.Sprintf("/spec/containers/%d/resources/limits/cpu", pod.Main()))}
		}
	}
	return settings.Last("CPUQuota")
}

// starved finds a machine on which requests are slow while the servers wait for a processor.
// A busy machine is common, and so is no cause while something else is broken or starting.
func starved(c *analyze.Ctx, m *Measurement) Causes {
	cluster, _ := episode.OfCluster.Get(c) // always there
	if w := m.writes(); !cluster.Working || cluster.Restarting(m.before.Time) || w.count < 2 || w.mean() < slowRequest {
		return nil
	}
	a, b := m.before.CPU, m.after.CPU
	idle, steal := grown(a.Idle, b.Idle), grown(a.Steal, b.Steal)
	all := grown(a.Busy, b.Busy) + idle + steal
	var ran, waited float64
	for _, p := range m.servers() {
		ran, waited = ran+p.CPUSeconds, waited+p.WaitSeconds
	}
	f := analyze.Finding{Node: m.node, Component: component.Host, Subject: "CPU", Reason: reason.CPUStarved, Confidence: report.Probable}
	switch {
	case steal > stolenShare*all:
		f.Text, f.Defect = msg.Sprintf("The hypervisor takes %d%% of the node's CPU time.", percent(steal/all)), defect.BusyCPU{Stolen: true}
	case idle < all/10 && waited > max(2*ran, m.seconds/2):
		f.Text, f.Defect = msg.Text("The node's CPU is overloaded."), defect.BusyCPU{}
		if top := m.busiestOther(func(p process) float64 { return p.CPUSeconds }); top.CPUSeconds > max(ran, all/20) {
			f.Text = msg.Sprintf("The node's CPU is overloaded, most of all by %s (PID %d).", top.Comm, top.PID)
		}
		f.Text = msg.Sentences(f.Text, msg.Sprintf("The control plane's threads ran for %s and waited %s for a processor.", msg.Duration(duration(ran)), msg.Duration(duration(waited))))
	default:
		return nil
	}
	f.Evidence = append([]analyze.Evidence{m.see("cpu", "%d%% idle, %d%% stolen", percent(idle/all), percent(steal/all))}, m.pressure("cpu")...)
	if rank(&f, m.slowness(c)); m.writes().mean() < time.Second { // Kubernetes' objective for a write
		f.Severity = report.Medium
	}
	return Causes{f}
}
