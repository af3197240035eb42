// Package function says whether each thing that a cluster's users notice works: the API, writes,
// quorum, the two leaders, the kubelets and extensions.
//
// It looks at what was measured and stored, and not at why. The state of the control plane
// follows from it, and a failing function is reported even if no rule explains it.
package function

import (
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/host"
	"coldplane/analyze/objects"
	"coldplane/analyze/quorum"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/health"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A Status is the state of one function.
type Status struct {
	Name  string // report.FunctionAPI and so on
	State report.FunctionState
	// Partial says that the state is that of some servers or nodes only.
	Partial bool
	// Answered says that a probe's request succeeded. A working function is otherwise known only by its processes.
	Answered bool
	// Intermittent says that it fails, but that the same probe succeeded from another node.
	Intermittent bool
	// Minor says that it fails, but that nothing is seen to wait for it.
	Minor bool
	// FromWorker says that only a worker saw it fail, which may itself be cut off.
	FromWorker bool
	// Waiting says that it does not work yet, in a phase in which that is normal. Its state is unknown.
	Waiting  bool
	Text     msg.Text     // how the state is known, as a clause
	Time     time.Time    // since when it fails, or when it was seen working; may be zero
	Node     *bundle.Node // where it fails; nil for the cluster
	Evidence []analyze.Evidence

	denied bool // every probe was answered, but its credential was refused
}

// Failing reports whether the function fails.
func (s Status) Failing() bool { return s.State == report.FunctionFailing }

// Component is what provides the function. Whatever is upstream of it can explain its failure.
func (s Status) Component() report.ComponentName { return providers[s.Name] }

var providers = map[string]report.ComponentName{
	report.FunctionAPI: component.Client, report.FunctionWrites: component.Client, report.FunctionQuorum: component.EtcdCluster,
	report.FunctionControllers: component.ControllerManager, report.FunctionScheduler: component.Scheduler,
	report.FunctionKubelets: component.Node, report.FunctionExtensions: component.Extensions, report.FunctionSameData: component.EtcdCluster,
	report.FunctionPods: component.Pods, report.FunctionNodes: component.Nodes, report.FunctionCredentials: component.Credentials,
	report.FunctionDNS: component.DNS, report.FunctionServices: component.Services, report.FunctionProcedure: component.Kubeadm,
}

// A Set has every function once.
type Set []Status

func (s Set) index(name string) int {
	return slices.IndexFunc(s, func(x Status) bool { return x.Name == name })
}

// Of returns the status of a function.
func (s Set) Of(name string) Status { return s[s.index(name)] }

// OfCluster is the state of every function. It is always there: without evidence all are unknown.
var OfCluster = &analyze.Fact[Set]{
	Name: "function.cluster", Scope: analyze.PerCluster,
	Needs: []analyze.Need{health.OnNode, host.Ladder, cri.OnNode, staticpod.Manifests, config.OnNode, etcddb.OnNode, objects.Any, quorum.Joined, quorum.Nodes},
	Compute: func(c *analyze.Ctx) (Set, error) {
		e := gather(c)
		api := e.api()
		controllers := e.leader(report.FunctionControllers, api)
		if api.denied && controllers.State == report.FunctionWorking { // it renews its Lease through the API
			api.Partial, api.Text = true, msg.Text("the API serves the controllers, but refuses the administrator's credential")
		}
		all := Set{
			api, e.writes(), e.quorum(),
			controllers, e.leader(report.FunctionScheduler, api),
			e.kubelets(), {Name: report.FunctionExtensions, State: report.FunctionUnknown, Text: "no webhook or aggregated API is seen to fail"},
		}
		if len(e.nodes) > 0 && !slices.ContainsFunc(e.nodes, func(n node) bool { return !n.health.Booting() }) {
			for i, s := range all {
				if s.Failing() {
					all[i] = Status{Name: s.Name, State: report.FunctionUnknown, Waiting: true, Text: "the machine has just booted"}
				}
			}
		}
		return all, nil
	},
}

// ControlPlane sums the functions up as a state of the matrix: what stops the control plane
// first, then what takes a part of it away.
func (s Set) ControlPlane() (state string, text msg.Text) {
	api := s.Of(report.FunctionAPI)
	switch {
	case s.Of(report.FunctionQuorum).Failing():
		return report.Dead, msg.Text("etcd has no quorum")
	case api.Failing() && !api.Partial:
		return report.Dead, api.Text
	case api.State == report.FunctionUnknown && !api.Partial:
		return report.NotKnown, api.Text
	}
	if i := slices.IndexFunc(s, func(x Status) bool {
		return x.Failing() && !x.Minor && !x.FromWorker && x.Name != report.FunctionProcedure
	}); i >= 0 {
		return report.PlaneDegraded, s[i].Text
	}
	if i := slices.IndexFunc(s, func(x Status) bool { return x.Waiting }); i >= 0 {
		return report.NotKnown, s[i].Text
	}
	switch {
	case api.State == report.FunctionUnknown, api.FromWorker:
		return report.NotKnown, api.Text
	case api.Partial:
		return report.PlaneDegraded, api.Text
	}
	return report.Alive, api.Text
}

// A node is one machine of the evidence.
type node struct {
	*bundle.Node
	health    *health.Node
	manifests *staticpod.Dir // nil if there are none
	settings  config.Node
	worker    bool // its runtime lists containers, and none of them is or was of the control plane
}

// runs returns the status of a static pod, and whether it is meant to run on the node. Without
// manifests or any other word, it may be.
func (n node) runs(c report.ComponentName) (*health.Status, bool) {
	s := n.health.Of(c)
	return s, s.Expected || n.manifests == nil && s.Now().State == health.Unknown && !n.worker
}

// MeantToRun reports whether a static pod belongs on the node of a context, as far as that is known.
func MeantToRun(c *analyze.Ctx, name report.ComponentName) bool {
	_, ok := nodeOf(c, c.Node()).runs(name)
	return ok
}

// IsWorker says whether a node is known to be a worker. It is always there.
var IsWorker = &analyze.Fact[bool]{
	Name:    "function.worker",
	Compute: func(c *analyze.Ctx) (bool, error) { return nodeOf(c, c.Node()).onlyWorker(), nil },
}

// onlyWorker excludes a control plane node whose static pods are long gone. It still has the
// API server's certificate or the administrator's kubeconfig.
func (n node) onlyWorker() bool {
	return n.worker && !slices.ContainsFunc([]string{"/etc/kubernetes/pki/apiserver.crt", "/etc/kubernetes/admin.conf"}, func(file string) bool {
		_, err := n.Stat(file)
		return err == nil
	})
}

func (e *evidence) health() (all []*health.Node) {
	for _, n := range e.nodes {
		all = append(all, n.health)
	}
	return all
}

type evidence struct {
	c       *analyze.Ctx
	nodes   []node
	objects *objects.Set // nil if there are none
}

func gather(c *analyze.Ctx) *evidence {
	e := &evidence{c: c}
	for _, n := range c.Set().Nodes {
		if !n.StoreOnly {
			e.nodes = append(e.nodes, nodeOf(c, n))
		}
	}
	if s, err := objects.Any.Get(c); err == nil {
		e.objects = s
	}
	return e
}

func nodeOf(c *analyze.Ctx, n *bundle.Node) node {
	out := node{Node: n}
	out.health, _ = health.OnNode.Of(c, n)   // always there
	out.settings, _ = config.OnNode.Of(c, n) // always there
	if d, err := staticpod.Manifests.Of(c, n); err == nil {
		out.manifests = d
	}
	if v, err := cri.OnNode.Of(c, n); err == nil && v.Listed && (len(v.Containers) > 0 || joinedAsWorker(n)) {
		out.worker = !slices.ContainsFunc(staticpod.Components(), func(name string) bool { return v.Newest(name) != nil })
	}
	return out
}

// joinedAsWorker reports a node whose kubelet has credentials, and whose API server would have none.
func joinedAsWorker(n *bundle.Node) bool {
	_, kubelet := n.Stat("/etc/kubernetes/kubelet.conf")
	_, api := n.Stat("/etc/kubernetes/pki/apiserver.crt")
	return kubelet == nil && bundle.IsAbsent(api)
}

// instances are the copies of one component on all nodes.
type instances struct {
	up, unknown int
	broken      []analyze.Evidence // one for each
	// Of the broken ones: when the last one broke, and when the evidence of their nodes ends.
	since, end time.Time
	// shutDown counts those of which nothing is known but that their log ends with an orderly shutdown.
	shutDown int
}

// mayBeRestarting reports that all broken instances were shut down too recently for a new log to be expected.
func (all instances) mayBeRestarting() bool {
	return all.shutDown == len(all.broken) && !all.since.IsZero() && all.end.Sub(all.since) <= LeaseStale
}

func (i instances) total() int { return i.up + i.unknown + len(i.broken) }

func (e *evidence) instances(c report.ComponentName) (out instances) {
	for _, n := range e.nodes {
		switch s, meant := n.runs(c); {
		case !meant:
		case s.UpUntilOff(), s.Now().State == health.Up && !s.Observed() && e.outdated(n):
			out.unknown++
		case s.Now().State == health.Up:
			out.up++
		case s.Broken():
			out.broken = append(out.broken, n.see(s))
			out.since, out.end = later(out.since, s.Now().From), later(out.end, n.health.End)
			if run, ok := s.Latest(); ok && s.Now().Source == health.Logs && run.Ended() && !run.Failed() {
				out.shutDown++
			}
		default:
			out.unknown++
		}
	}
	return out
}

// outdated reports that a node's evidence ends well before the reference time.
func (e *evidence) outdated(n node) bool {
	now := e.c.AsOf().Time
	return !now.IsZero() && !n.health.End.IsZero() && now.Sub(n.health.End) > time.Hour
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// see points at what the state of a component rests on, or at its manifest if that is an absence.
func (n node) see(s *health.Status) analyze.Evidence {
	now := s.Now()
	if now.Ref.Path == "" && n.manifests != nil {
		if pod := n.manifests.Component(string(s.Component)); pod != nil {
			now.Ref = pod.Ref("")
		}
	}
	return analyze.Evidence{Ref: now.Ref, Excerpt: string(s.Component) + ": " + now.Text.String()}
}

// stayedDown reports that the log which shows a component's end goes on for longer than a restart takes.
func (n node) stayedDown(s *health.Status) bool {
	run, ok := s.Latest()
	return ok && run.Log != nil && !s.Now().From.IsZero() && run.Log.Stream.Result.Last.Sub(s.Now().From) > 5*time.Minute
}

// kubelets fails if the kubelet of a control plane node is stopped or failing.
func (e *evidence) kubelets() Status {
	out := Status{Name: report.FunctionKubelets, State: report.FunctionUnknown, Text: "the evidence does not show its state"}
	up := 0
	for _, n := range e.nodes {
		s := n.health.Of(component.Kubelet)
		hostsPods := n.manifests != nil && n.manifests.ControlPlane() || n.manifests == nil && n.health.Of(component.APIServer).Expected
		switch now := s.Now(); {
		case s.UpUntilOff():
		case now.State == health.Up:
			up++
		case s.Broken() && s.Expected && hostsPods && (s.Observed() || now.State == health.Failing || n.stayedDown(s)):
			out.State, out.Node, out.Time, out.Evidence = report.FunctionFailing, n.Node, s.Since(), []analyze.Evidence{n.see(s)}
			out.Text, out.Partial = msg.Sprintf("the kubelet on %s does not work (%s)", n.Name, now.Text), len(e.nodes) > 1
			return out
		}
	}
	if up > 0 {
		out.State, out.Text = report.FunctionWorking, msg.Sprintf("%d of %d kubelets running", up, len(e.nodes))
	}
	return out
}
