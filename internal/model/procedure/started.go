package procedure

import (
	"slices"

	"coldplane/analyze"
	"coldplane/report"
)

// Starts are the beginnings of the procedures whose undone steps are the findings of other rules.
type Starts []start

type start struct {
	*Procedure
	Trace
}

// Started is always there.
var Started = &analyze.Fact[Starts]{
	Name: "procedure.started", Scope: analyze.PerCluster, Ambient: true, Needs: sources,
	Compute: func(c *analyze.Ctx) (out Starts, _ error) {
		scenes, _ := gather(c) // a procedure without its files has no trace
		for _, p := range []*Procedure{renewal, encryptionChange, upgrade} {
			for _, s := range scenes {
				for _, t := range p.Begun(s) {
					out = append(out, start{p, t})
				}
			}
		}
		return out, nil
	},
}

// LeftUndone returns the beginning of the procedure of which a fault is a missing step. Its text says that it was not finished.
func (all Starts) LeftUndone(f *report.Finding) (begun Trace, ok bool) {
	for _, s := range all {
		if slices.ContainsFunc(s.Steps, func(step Step) bool { return step.ShownBy(f, s.Trace) }) {
			return s.Trace, true
		}
	}
	return Trace{}, false
}
