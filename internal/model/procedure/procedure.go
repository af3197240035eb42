// Package procedure tells from what the steps of a procedure leave behind how far it has got on each node.
package procedure

import (
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/model/defect"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A Procedure is something that an administrator does in several steps.
type Procedure struct {
	Name      string // the subject of its finding
	Reason    report.Reason
	Component report.ComponentName
	// Begun returns what shows, from one node, that it was started. Each text says so in a clause.
	// That is the point of no return: advice only finishes the procedure.
	Begun func(*Scene) []Trace
	Steps []Step
}

// A Step is a part of a procedure.
type Step struct {
	ID defect.Step
	// Undone returns what shows that the step is still to do after a beginning. Without evidence there is nothing.
	Undone func(s *Scene, begun Trace) []Trace
	// ShownBy takes the place of all else where a rule reports the undone step as a fault, with its own words and plan.
	ShownBy func(f *report.Finding, begun Trace) bool
	// Harm is how grave it is to leave the step undone; "" if nothing breaks.
	Harm report.Severity
}

// A Trace is what a step has left, or has failed to leave.
type Trace struct {
	Text     msg.Text     // a clause
	Node     *bundle.Node // nil for the cluster
	Target   string       // the file, directory, Node or member that the step is about, or ""
	Time     time.Time
	Evidence analyze.Evidence
	// Harm takes the place of the step's, unless it is "".
	Harm report.Severity
	// Latent says that nothing fails for it until somebody needs it.
	Latent bool
}

// All are the procedures that find their undone steps themselves.
var All = []*Procedure{caReplacement, keyRotation, newCluster, controlPlaneReset, workerReset, controlPlaneRemoval, nodeDeletion, rejoin, memberReplacement, restore}

// A Progress is a procedure that has begun somewhere and has steps left.
type Progress struct {
	*Procedure
	Left []Left // in the order of the steps
}

// Left is a step that is still to do.
type Left struct {
	Trace
	Step  defect.Step
	Begun Trace
}

// Gravest returns the first of the steps that do most harm. ok is false if none does any.
func (p Progress) Gravest() (l Left, ok bool) {
	l = slices.MaxFunc(p.Left, func(a, b Left) int { return a.rank() - b.rank() })
	return l, l.Harm != ""
}

func (l Left) rank() int {
	if l.Harm == "" {
		return -1
	}
	return l.Harm.Rank()
}

// Unfinished are the cluster's procedures that have steps left.
var Unfinished = &analyze.Fact[[]Progress]{
	Name: "procedure.unfinished", Scope: analyze.PerCluster, Kinds: []bundle.Kind{bundle.KindPKI}, Ambient: true, Needs: sources,
	Compute: func(c *analyze.Ctx) (out []Progress, _ error) {
		scenes, withoutFiles := gather(c)
		for _, p := range All {
			if progress := p.progress(scenes); progress.Left != nil {
				out = append(out, progress)
			}
		}
		if out == nil {
			return nil, withoutFiles
		}
		return out, nil
	},
}

func (p *Procedure) progress(scenes []*Scene) Progress {
	out := Progress{Procedure: p}
	begun := map[*Scene][]Trace{}
	for _, s := range scenes {
		begun[s] = p.Begun(s)
	}
	for _, step := range p.Steps {
		for _, s := range scenes {
			for _, start := range begun[s] {
				for _, t := range step.Undone(s, start) {
					out.add(step, t, start)
				}
			}
		}
	}
	return out
}

// add leaves out a step that another node has shown already.
func (p *Progress) add(step Step, t, begun Trace) {
	if t.Harm == "" {
		t.Harm = step.Harm
	}
	if !slices.ContainsFunc(p.Left, func(l Left) bool { return l.Step == step.ID && l.Node == t.Node && l.Target == t.Target }) {
		p.Left = append(p.Left, Left{t, step.ID, begun})
	}
}
