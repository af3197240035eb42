package speed

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/evidence/sampled"
)

// A Measurement is what happened on a node between the collector's two samples.
type Measurement struct {
	sampled.Speed
	node          *bundle.Node
	file          bundle.Ref
	before, after *sampled.Host
	seconds       float64
	etcd, api     growth
}

// OnNode is missing unless the node was collected while etcd or an API server ran.
var OnNode = &analyze.Fact[*Measurement]{
	Name: "speed.measurement", Kinds: []bundle.Kind{bundle.KindProbe},
	Compute: func(c *analyze.Ctx) (*Measurement, error) {
		f, err := c.Node().Stat(sampled.Path)
		if err != nil {
			return nil, analyze.Missing(bundle.KindProbe, c.Node().Name, bundle.NotCollected, "no samples of the running node")
		}
		content, err := f.Within(bundle.MaxFile)
		if err != nil {
			return nil, err
		}
		m := &Measurement{node: c.Node(), file: f.Ref()}
		if err := json.Unmarshal(content, &m.Speed); err != nil {
			return nil, &bundle.MissingError{Evidence: sampled.Path, Reason: bundle.Damaged, Detail: err.Error(), Ref: f.Ref()}
		}
		m.before, m.after = &m.Samples[0], &m.Samples[1]
		m.etcd, m.api = m.growthOf(sampled.Etcd), m.growthOf(sampled.APIServer)
		if m.seconds = m.after.Time.Sub(m.before.Time).Seconds(); m.seconds < 1 {
			return nil, analyze.Missing(bundle.KindProbe, c.Node().Name, bundle.NotCollected, "the clock was set back between the samples")
		}
		return m, nil
	},
}

// see points into the second sample.
func (m *Measurement) see(pointer, format string, args ...any) analyze.Evidence {
	return analyze.Evidence{Ref: m.file.At(0, "/samples/1/"+pointer), Excerpt: fmt.Sprintf(format, args...) + fmt.Sprintf(" in %.0f s", m.seconds)}
}

// pressure shows the pressure stall information of a resource, if the kernel has it.
func (m *Measurement) pressure(resource string) []analyze.Evidence {
	stalled := m.after.Pressure[resource] - m.before.Pressure[resource]
	if stalled < m.seconds/10 {
		return nil
	}
	return []analyze.Evidence{m.see("pressure/"+resource, "tasks waited for %s %d%% of the time", resource, percent(stalled/m.seconds))}
}

// A process has the growth of its counters in their place.
type process struct {
	sampled.Process
	pointer string
}

// processes returns those that ran at the second sample. One that started after the first counts from zero.
func (m *Measurement) processes() (out []process) {
	earlier := byKey(m.before.Processes, func(p sampled.Process) int { return p.PID })
	for i, p := range m.after.Processes {
		old := earlier[p.PID]
		p.CPUSeconds, p.WaitSeconds = grown(old.CPUSeconds, p.CPUSeconds), grown(old.WaitSeconds, p.WaitSeconds)
		p.WriteBytes, p.Timeslices = grown(old.WriteBytes, p.WriteBytes), grown(old.Timeslices, p.Timeslices)
		quotas := byKey(old.Quotas, func(q sampled.Quota) string { return q.File })
		p.Quotas = slices.Clone(p.Quotas)
		for j, q := range p.Quotas {
			p.Quotas[j].Periods, p.Quotas[j].Throttled = grown(quotas[q.File].Periods, q.Periods), grown(quotas[q.File].Throttled, q.Throttled)
		}
		out = append(out, process{p, fmt.Sprint("processes/", i)})
	}
	return out
}

// servers returns the processes of etcd and the API server.
func (m *Measurement) servers() []process {
	return slices.DeleteFunc(m.processes(), func(p process) bool { return p.Program == "" })
}

// busiestOther returns the process, apart from the servers, with the most of something.
func (m *Measurement) busiestOther(amount func(process) float64) (top process) {
	for _, p := range m.processes() {
		if p.Program == "" && amount(p) > amount(top) {
			top = p
		}
	}
	return top
}

// connections returns those of the second sample, with the growth of their counters.
func (m *Measurement) connections() (out []sampled.Connection) {
	ends := func(c sampled.Connection) [2]string { return [2]string{c.Local, c.Remote} }
	earlier := byKey(m.before.Connections, ends)
	for _, c := range m.after.Connections {
		old := earlier[ends(c)]
		c.Segments, c.Retransmitted, c.AckedBytes = grown(old.Segments, c.Segments), grown(old.Retransmitted, c.Retransmitted), grown(old.AckedBytes, c.AckedBytes)
		c.Spurious = grown(old.Spurious, c.Spurious)
		out = append(out, c)
	}
	return out
}

func byKey[T any, K comparable](items []T, key func(T) K) map[K]T {
	m := map[K]T{}
	for _, x := range items {
		m[key(x)] = x
	}
	return m
}

// grown is 0 for a counter that was reset.
func grown[N uint32 | uint64 | float64](before, after N) N { return max(before, after) - before }

func percent(share float64) int { return int(100*min(share, 1) + 0.5) }

func duration(seconds float64) time.Duration {
	return time.Duration(min(seconds, 1e9) * float64(time.Second))
}
