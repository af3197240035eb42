package diagnosis

import (
	"cmp"
	"slices"
	"strings"

	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/advice/likely"
	"coldplane/internal/advice/look"
	"coldplane/internal/model/component"
	"coldplane/internal/model/observed"
	"coldplane/report"
)

// nextChecks are the steps of a headline whose cause was not found. They ask for nothing that the input has.
func (d *Diagnosis) nextChecks(f *report.Finding) (out []report.Step) {
	n := d.Engine.Set().Node(f.Evidence[0].Node)
	if n == nil || n.OfWholeDisk() || !n.CollectedAt.IsZero() || !d.Platform.Kubeadm || f.Kind != report.Symptom {
		return f.Fix
	}
	seen := observed.On(d.Engine.Ctx(n)).Current
	for _, c := range likely.For(f) {
		shown := c.Shown != nil && slices.ContainsFunc(seen, c.Shown) || d.hasLog(f, c.Step)
		if otherRuntime := d.Platform.Unit(component.Runtime) != "containerd" && strings.Contains(c.Command, "containerd config"); !shown && !otherRuntime {
			out = append(out, c.Step)
		}
	}
	if out == nil {
		return f.Fix
	}
	return look.For(d.Platform, out)
}

// hasLog reports a step that prints a log which the input has of a finding's node.
func (d *Diagnosis) hasLog(f *report.Finding, s report.Step) bool {
	of, n := look.LogOf(s), d.Engine.Set().Node(cmp.Or(f.Node, f.Evidence[0].Node))
	if of == "" || n == nil {
		return false
	}
	l, err := logs.OnNode.Get(d.Engine.Ctx(n))
	program := signature.Named(string(of))
	if of == component.Runtime {
		program = signature.Containerd
	}
	// systemctl status has a few lines of a log, which may lack its error.
	const few = 10
	return err == nil && program != 0 && slices.ContainsFunc(l.Runs(program), func(r *logs.Run) bool { return r.Words != nil || !r.Stream.Saved() || len(r.Tail()) > few })
}

var askOthers = report.Step{Text: "Write the digest, which is redacted, and give it to a colleague or an assistant. The input has the log, and no check explains it.", Command: "coldplane analyze INPUT -o digest"}

// withoutKnownLogs takes out of a symptom's steps those that ask for a log which the input has.
func (d *Diagnosis) withoutKnownLogs(f *report.Finding, steps []report.Step) []report.Step {
	if f.Kind != report.Symptom || len(steps) == 0 {
		return steps
	}
	if steps = slices.DeleteFunc(steps, func(s report.Step) bool { return d.hasLog(f, s) }); len(steps) == 0 {
		return []report.Step{askOthers}
	}
	return steps
}
