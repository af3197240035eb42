package diagnosis

import (
	"time"

	"coldplane/internal/diagnosis/cause"
	"coldplane/internal/diagnosis/state"
	"coldplane/internal/diagnosis/state/table"
	"coldplane/internal/model/component"
	"coldplane/internal/model/health"
	"coldplane/report"
)

// measure returns the present of the input. Of several clusters, the worst decides.
func (d *Diagnosis) measure() *state.Present {
	if d.oneCluster() {
		return state.Measure(d.Engine)
	}
	all := &state.Present{}
	for _, part := range d.Parts {
		all.Join(state.Measure(part.Engine))
	}
	return all
}

// running returns the components that are up.
func running(now *state.Present) (out []cause.Party) {
	for of, s := range now.Components {
		if s.State == report.Alive {
			out = append(out, cause.Party{Node: of.Node, Component: of.Component})
		}
	}
	return out
}

// started returns the static pods whose containers run although they fail, and the etcd members that systemd runs.
func (d *Diagnosis) started() (out []cause.Party) {
	for _, n := range d.Engine.Set().Nodes {
		h, _ := health.OnNode.Get(d.Engine.Ctx(n)) // always there
		for _, name := range component.StaticPods {
			s := h.Of(name)
			runs := s.Running() != nil && s.Now().State == health.Failing && !s.Restarting
			isService := s.Service != nil && s.Service.FileState == "enabled"
			if runs || isService {
				out = append(out, cause.Party{Node: n.Name, Component: name})
			}
		}
	}
	return out
}

// completeStates adds what the hypotheses that are left show to fail, and writes the views of the present.
func (d *Diagnosis) completeStates() {
	e, r := d.Engine, d.Report
	if d.now.Functions != nil {
		for _, h := range d.found.Hypotheses {
			d.now.Note(new(typed(h)))
		}
		var quorum *report.Quorum
		if q, ok := report.Fact[report.Quorum](r, report.FactQuorum); ok {
			quorum = &q
		}
		r.Facts[report.FactFunctions], r.Facts[report.FactMatrix] = table.Functions(e, d.now), table.Of(e, d.now, quorum)
	}
	d.file.Complete()
}

// firstEffect is when the headline's fault first showed. The incident may have begun before, as with the stop of etcd for a restore.
func firstEffect(r *report.Report) time.Time {
	if root, first := r.HeadlineFinding(), state.FirstReported(r.Findings); root != nil && root.ObservedAt == nil && first != nil {
		return state.Latest(r.Onset(), *first.ObservedAt)
	}
	return r.Onset()
}
