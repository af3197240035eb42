package rules

import (
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/etcdctl"
	"coldplane/analyze/logs"
	"coldplane/bundle"
	"coldplane/internal/diagnosis/observe"
	"coldplane/internal/model/component"
	"coldplane/internal/model/episode"
	"coldplane/internal/model/function"
	"coldplane/internal/model/logtext"
	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

// doubts weighs the failures in pasted texts by their age. A working control plane ends those from before its collection, and no others.
func doubts(c *analyze.Ctx) (out []logtext.Doubt) {
	n := c.Node()
	cluster, _ := episode.OfCluster.Get(c) // always there
	if cluster.Working {
		for f, lines := range n.Saved() {
			if n.MayBeNewer(f.Origin) && (commandFailed(c, f) || contradictsHealth(c, lines)) {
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

// commandFailed reports a command in a file whose failure was dismissed only because of what the collector measured.
func commandFailed(c *analyze.Ctx, f *bundle.File) bool {
	failures, _ := observe.Failures.Get(c) // always there
	return slices.ContainsFunc(failures, func(g observe.Group) bool {
		return g.Source == observe.FromCommand && g.MeasuredWorking() && g.Node == c.Node().Name && g.Evidence.Ref.Origin == f.Origin
	})
}

// failedState matches how kubectl and systemctl show a Node, a pod or a unit of the control plane that does not work.
var failedState = lazyregexp.New(`(?m) NotReady\S* +\S*(?:control-plane|master)` +
	`|^(?:kube-system +)?(?:etcd|kube-apiserver|kube-controller-manager|kube-scheduler)-\S+ +0/\d ` +
	`|^\W*(?:kubelet|containerd|crio|etcd|k3s|rke2-server)\.service - .*\n(?: .*\n)*? +Active: (?:failed|inactive|activating \(auto-restart)`)

// contradictsHealth reports such a state, an unhealthy member in etcdctl's output, or a table of crictl in which a static pod of the node does not run.
func contradictsHealth(c *analyze.Ctx, lines []string) bool {
	has := func(words ...string) bool {
		return slices.ContainsFunc(lines, func(line string) bool {
			return !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(line, w) })
		})
	}
	table := has("CONTAINER", "ATTEMPT")
	unhealthy := has("Error: unhealthy cluster") && !has(" is unhealthy: ") || slices.ContainsFunc(lines, func(line string) bool {
		return strings.Contains(line, " is unhealthy: ") && !etcdctl.Health{Error: line}.LearnerOnly()
	})
	return unhealthy || failedState.MatchString(strings.Join(lines, "\n")) || slices.ContainsFunc(component.StaticPods, func(name report.ComponentName) bool {
		cell := " " + string(name) + " "
		return (has(" Exited ", cell) || table && !has("crictl", " --name") && function.MeantToRun(c, name)) && !has(" Running ", cell)
	})
}
