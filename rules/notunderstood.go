package rules

import (
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/episode"
	"coldplane/internal/model/function"
	"coldplane/internal/model/logtext"
	"coldplane/report"
)

// listNotUnderstood names the files that were understood only in part and show no fault,
// so that the verdict does not take their silence for health.
func listNotUnderstood(e *analyze.Engine, r *report.Report) {
	for _, n := range e.Set().All() {
		for _, d := range doubts(e.Ctx(n)) {
			in := &r.Inputs[slices.Index(e.Set().Inputs, d.File.Input)]
			listed := slices.ContainsFunc(in.NotRead, func(x report.NotRead) bool { return x.Path == d.File.Path })
			if !listed && (d.Always || !showsFault(r, in.ID, d.File.Path)) {
				d.File.Use() // it is not listed a second time
				in.NotRead = append(in.NotRead, report.NotRead{Path: d.File.Path, Reason: string(bundle.NotUnderstood), Why: d.Why})
			}
		}
	}
}

// doubts weighs the failures in pasted texts by their age. A working control plane ends those from before its collection, and no others.
func doubts(c *analyze.Ctx) (out []logtext.Doubt) {
	n := c.Node()
	cluster, _ := episode.OfCluster.Get(c) // always there
	if cluster.Working {
		for f, lines := range n.Saved() {
			if n.MayBeNewer(f.Origin) && contradictsHealth(c, lines) {
				out = append(out, logtext.Doubt{File: f, Why: logtext.Later})
			}
		}
	}
	l, err := logs.OnNode.Get(c)
	if err != nil {
		return out
	}
	for _, d := range l.Doubts() {
		switch {
		case d.Why != logtext.Unexplained || !cluster.Working:
		case n.IsOlder(d.File.Origin):
			continue
		case n.MayBeNewer(d.File.Origin):
			d.Why = logtext.Later
		}
		out = append(out, d)
	}
	return out
}

// contradictsHealth reports an unhealthy member in etcdctl's output, or a table of crictl in which a static pod of the node does not run.
func contradictsHealth(c *analyze.Ctx, lines []string) bool {
	has := func(words ...string) bool {
		return slices.ContainsFunc(lines, func(line string) bool {
			return !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(line, w) })
		})
	}
	table := has("CONTAINER", "ATTEMPT")
	return has(" is unhealthy: ") || has("Error: unhealthy cluster") || slices.ContainsFunc(component.StaticPods, func(name report.ComponentName) bool {
		cell := " " + string(name) + " "
		return (has(" Exited ", cell) || table && !has("crictl", " --name") && function.MeantToRun(c, name)) && !has(" Running ", cell)
	})
}
