// Package outcome finds what fails for a cluster's users while every process is up and every probe
// answers: pods, nodes, credentials, cluster DNS and Services.
//
// An outcome fails for the cluster if every replica of a system component fails, if unrelated owners fail
// for one reason and none succeeds, or if the control plane's own configuration explains it. What
// fails for one workload or one worker is theirs.
package outcome

import (
	"cmp"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/host"
	"coldplane/analyze/kubeconfig"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/logs"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/episode"
	"coldplane/internal/model/function"
	"coldplane/internal/model/health"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// patience is how long an outcome may take. Controllers act within seconds, and a pod whose image is there starts as fast.
const patience = 45 * time.Second

// A Set has the outcomes that fail, each as a finding about component.Pods, Nodes, Credentials, DNS or Services.
// It is a fault if its cause was found, and else a symptom.
type Set struct {
	Failures []analyze.Finding
	// Judged says that the input has the cluster's present objects, and that the control plane keeps them up to date.
	Judged bool
	// DNSJudged says that there is a DNS Deployment, and a Node on which it should run.
	DNSJudged bool
}

// OfCluster is always there.
var OfCluster = &analyze.Fact[Set]{
	Name: "outcome.cluster", Scope: analyze.PerCluster, Ambient: true,
	Needs: []analyze.Need{function.OfCluster, function.IsWorker, health.OnNode, episode.OnNode, config.OnNode, change.OnNode, change.InCluster, logs.OnNode, cri.OnNode, host.Ladder, kubelet.File, kubeconfig.Files, objects.Any},
	Compute: func(c *analyze.Ctx) (Set, error) {
		all := gather(c)
		out := Set{Judged: all.objects != nil}
		for _, n := range all.nodes {
			out.Failures = slices.Concat(out.Failures, all.podNetwork(n), all.podsNotStarted(n))
		}
		if out.Judged {
			var dns []analyze.Finding
			dns, out.DNSJudged = all.dns()
			out.Failures = slices.Concat(out.Failures, all.workersNotReady(), all.onlyWorkerNotReady(), all.podRanges(), all.podsNotCreated(), all.podsNotScheduled(),
				all.requestsNotSigned(), all.tokensRefused(), dns, all.kubeProxy(), all.apiServiceEmpty(), all.slicesNotWritten())
		}
		return out, nil
	},
}

type cluster struct {
	nodes   []*node
	objects *objects.Set // nil unless Set.Judged
	changes []change.Change
	now     time.Time // up to which the objects show the cluster
}

// A node is the evidence of one machine. logs, runtime and kubelet may be nil.
type node struct {
	*bundle.Node
	worker      bool
	health      *health.Node
	config      config.Node
	changes     []change.Change
	logs        *logs.Node
	runtime     *cri.View
	kubelet     *kubelet.Config
	kubeconfigs []*kubeconfig.Config
	probes      []hostfacts.Target
}

func optional[T any](f *analyze.Fact[T], c *analyze.Ctx, n *bundle.Node) (none T) {
	if v, err := f.Of(c, n); err == nil {
		return v
	}
	return none
}

// gather returns an empty cluster while a function that all outcomes rest on fails or is starting.
// Their failure would only repeat that.
func gather(c *analyze.Ctx) *cluster {
	all := &cluster{}
	functions, _ := function.OfCluster.Get(c) // always there
	if slices.ContainsFunc(functions, func(s function.Status) bool { return s.Failing() && !s.FromWorker || s.Waiting }) {
		return all
	}
	for _, n := range c.Set().Nodes {
		if !n.StoreOnly {
			all.nodes = append(all.nodes, &node{Node: n, worker: optional(function.IsWorker, c, n), health: optional(health.OnNode, c, n), config: optional(config.OnNode, c, n),
				changes: optional(change.OnNode, c, n), logs: optional(logs.OnNode, c, n), runtime: optional(cri.OnNode, c, n), kubelet: optional(kubelet.File, c, n)})
			if configs := optional(kubeconfig.Files, c, n); configs != nil {
				all.nodes[len(all.nodes)-1].kubeconfigs = configs.Configs
			}
			if ladder := optional(host.Ladder, c, n); ladder != nil {
				all.nodes[len(all.nodes)-1].probes = ladder.Items
			}
		}
	}
	if controllers := functions.Of(report.FunctionControllers); controllers.State == report.FunctionWorking && !controllers.Time.IsZero() {
		if set, err := objects.Any.Get(c); err == nil {
			all.objects, all.now = set, controllers.Time
			all.changes, _ = change.InCluster.Get(c) // always there
		}
	}
	return all
}

// lasted reports that something which began at a time has outlasted patience, and that the control
// plane has been there for that long too.
func (all *cluster) lasted(since time.Time) bool {
	if since.IsZero() || all.now.Sub(since) < patience {
		return false
	}
	return !slices.ContainsFunc(all.nodes, func(n *node) bool { return all.now.Sub(n.health.Booted) < afterBoot })
}

// afterBoot is how long the pods of a machine take to come back.
const afterBoot = 90 * time.Second

// setting returns a setting that a component has on every control plane node in the input, with the first such node.
func (all *cluster) setting(of report.ComponentName, name string) (s *config.Setting, at *node) {
	for _, n := range all.nodes {
		if n.config[of] == nil {
			continue
		}
		own := n.config.Of(of).Last(name)
		if own == nil || !own.Known() || s != nil && own.Value != s.Value {
			return nil, nil
		}
		s, at = cmp.Or(s, own), cmp.Or(at, n)
	}
	return s, at
}

// withoutController returns the flag that turns a controller off in the controller manager that leads, or nil.
func (all *cluster) withoutController(names ...string) (*config.Setting, *node) {
	for _, n := range all.nodes {
		s := n.config.Of(component.ControllerManager).Last("controllers")
		if run, _ := n.health.Of(component.ControllerManager).Latest(); s != nil && s.Known() && !config.RunsController(s.List(), names...) && (run.Log == nil || run.Ready()) {
			return s, n
		}
	}
	return nil, nil
}

func symptom(of report.ComponentName, subject string, why report.Reason, since time.Time, text msg.Text, seen ...analyze.Evidence) analyze.Finding {
	const mostEvidence = 4
	return analyze.Finding{Component: of, Subject: subject, Kind: report.Symptom, Reason: why, Severity: report.High, ObservedAt: since, Text: text, Evidence: seen[:min(len(seen), mostEvidence)]}
}

// because turns a symptom into a fault, whose text and evidence begin with the cause.
func because(f analyze.Finding, grounds report.Grounds, cause msg.Text, broken any, seen ...analyze.Evidence) analyze.Finding {
	for _, e := range f.Evidence {
		seen = append(seen, analyze.Context(e.Ref, e.Excerpt))
	}
	f.Kind, f.Grounds, f.Text, f.Defect, f.Evidence = report.Fault, grounds, msg.Sentences(cause, f.Text), broken, seen
	return f
}

// byFlag is because for a flag of a node.
func byFlag(f analyze.Finding, n *node, s *config.Setting, cause msg.Text, broken any) analyze.Finding {
	f = because(f, report.GroundsNecessary, cause, broken, analyze.See(s.Ref, s.Text()))
	f.Node, f.Args.Flag, f.Text = n.Node, s.Name, msg.Sentences(f.Text, msg.Sprintf("%s is set in %s.", s.Key(), s.Place()))
	return f
}

func errorIs(text string) msg.Text {
	if text == "" {
		return ""
	}
	return msg.Sprintf(`The error is "%s".`, text)
}

func earliest(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}
