package state

import (
	"maps"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/function"
	"coldplane/internal/model/health"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A Status is the state of something at the end of the evidence.
type Status struct {
	State string   // report.Alive and so on
	Text  msg.Text // how that is known
	Time  time.Time
	Refs  []bundle.Ref
}

// The Present is where the lanes end. In the zero Present nothing is known, and so nothing is up.
type Present struct {
	Components map[report.Subject]Status // the kubelets, and the static pods that are meant to run
	Functions  function.Set
	// Neither of these follows from the other.
	Control, Workloads Status

	reported bool // a finding is failing
}

// Measure returns the present of one cluster.
func Measure(e *analyze.Engine) *Present {
	p := &Present{Components: map[report.Subject]Status{}}
	for _, n := range e.Set().Nodes {
		h, _ := health.OnNode.Get(e.Ctx(n)) // always there
		for _, name := range append(slices.Clip(component.StaticPods), component.Kubelet) {
			if !n.StoreOnly && (name == component.Kubelet || function.MeantToRun(e.Ctx(n), name)) {
				p.Components[report.Subject{Node: n.Name, Component: name}] = statusOf(h, name)
			}
		}
	}
	unreachable := false
	if functions, err := function.OfCluster.Get(e.Ctx(nil)); err == nil {
		p.Functions, unreachable = slices.Clone(functions), function.Kubectl(e.Ctx(nil), functions).Failing()
		p.Control.State, p.Control.Text = functions.ControlPlane()
	}
	p.Workloads = workloads(e.Ctx(nil), unreachable)
	return p
}

// Join adds the components of another cluster. Each plane is then in the worse of its two states.
func (p *Present) Join(other *Present) {
	if p.Components == nil {
		p.Components = map[report.Subject]Status{}
	}
	maps.Copy(p.Components, other.Components)
	p.Control.State, p.Workloads.State = graver(p.Control.State, other.Control.State), graver(p.Workloads.State, other.Workloads.State)
}

// graver is the worse of two states of a plane.
func graver(a, b string) string {
	order := []string{"", report.Alive, report.LastSeen, report.NotKnown, report.PlaneDegraded, report.Dead}
	if slices.Index(order, b) > slices.Index(order, a) {
		return b
	}
	return a
}

// Failing reports that a function or a finding shows a failure that goes on.
func (p *Present) Failing() bool {
	return p.reported || p.Control.State == report.Dead || p.Control.State == report.PlaneDegraded
}

func statusOf(h *health.Node, c report.ComponentName) Status {
	s := h.Of(c)
	now := s.Now()
	out := Status{report.NotKnown, now.Text, s.Since(), []bundle.Ref{now.Ref}}
	switch {
	case s.UpUntilOff():
		out.State, out.Time = report.LastSeen, h.End
	case now.State == health.Up:
		out.State = report.Alive
	case now.State == health.Failing && !s.Restarting:
		out.State = report.PlaneDegraded
	case s.Broken():
		out.State = report.Dead
	case now.Source != health.None:
		out.State = report.LastSeen
	}
	return out
}

// OfMember is the state of an etcd member, whose node need not be in the evidence.
func OfMember(m *quorum.Member) string {
	switch {
	case m.Life == quorum.Alive:
		return report.Alive
	case m.Life == quorum.Silent:
		return report.Dead
	case !m.Trace.At.IsZero():
		return report.LastSeen
	}
	return report.NotKnown
}
