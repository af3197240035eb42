package sta

import (
	"fmt"
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/analyze/staticpod"
	"coldplane/bundle/hostfacts"
	"coldplane/report"
)

// fromProcesses reports what only the process table shows: a component that is stopped,
// which its runtime calls running, or one that has a manifest and neither container nor process.
func (j *judgement) fromProcesses() {
	ps, err := host.Processes.Try(j.p, j.p.Node())
	// A collector in a container may have seen none but its own.
	ofMachine := func(p hostfacts.Process) bool {
		return p.PID == 1 || slices.ContainsFunc(append(staticpod.Components(), "kubelet"), p.Is)
	}
	if err != nil || !slices.ContainsFunc(ps.Items, ofMachine) || hostfacts.Running(ps.Items, j.name) >= 0 {
		return
	}
	if i := hostfacts.Stopped(ps.Items, j.name); i >= 0 {
		pid := ps.Items[i].PID
		j.p.Report(analyze.Finding{Subject: j.name, Severity: j.down(), Message: fmt.Sprintf("%s is stopped by a signal (pid %d): it answers nothing", j.name, pid),
			Evidence: []analyze.Evidence{analyze.See(ps.Refs[i], "state T")},
			Fix:      []report.Step{{Text: "Find out who stopped it, and let it go on.", Command: fmt.Sprintf("kill -CONT %d", max(pid, 1))}}})
		return
	}
	d, err := staticpod.Manifests.Try(j.p, j.p.Node())
	if err != nil || d.Component(j.name) == nil || j.view != nil && j.view.Newest(j.name) != nil {
		return
	}
	j.p.Report(analyze.Finding{Subject: j.name, Severity: j.down(), Message: j.name + " has a manifest and no process",
		Evidence: []analyze.Evidence{analyze.See(ps.Refs[0].At(0, ""), "no such process"), analyze.Expect(d.Component(j.name).File().Ref(), j.name)},
		Fix:      []report.Step{{Text: "See whether the kubelet runs, and read why not.", Command: "systemctl status kubelet; journalctl -u kubelet -n 100 --no-pager"}}})
}
