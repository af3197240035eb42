// Package health says whether each component of a node works, and since when.
//
// It is the one place that weighs the process table, the container runtime, systemd,
// logs, probes and stored objects against each other. Rules, the state table and the
// quorum all ask it.
package health

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"sync"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/host"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/objects"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/diagnosis/observe/over"
	"coldplane/internal/diagnosis/observe/process"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/disks"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A State is how a component is doing.
type State string

// The states.
const (
	Unknown State = "unknown"
	Up      State = "up"
	Failing State = "failing" // its process exists, but keeps exiting or does not serve
	Down    State = "down"
)

// A Source is the kind of evidence that a state rests on.
type Source int

// The sources. Those from Processes on observed the process itself when the node was collected.
const (
	None Source = iota
	Objects
	Logs
	Processes
	Runtime
	Systemd
	Probe
)

// An Interval is a stretch of time in one state.
type Interval struct {
	State  State
	From   time.Time // zero when not known; it lasts until the next interval
	Source Source
	Text   msg.Text
	Ref    bundle.Ref
}

// A Status is the health of one component on one node.
type Status struct {
	Component report.ComponentName
	// Expected says that something shows that it is meant to run on this node.
	Expected bool
	// Runs are its processes, oldest first.
	process.Runs
	// Intervals are its history, oldest first. The last is its state at the end of the evidence.
	Intervals []Interval
	// Restarting says that its latest run has not yet got past what ended the one before.
	Restarting bool
	// Repaired says that what ended the run before was seen to be gone.
	Repaired bool
	// Errors are those that its latest run keeps logging up to the end of the evidence, the most frequent first.
	Errors []scan.Template
	// Paused is the process ID when a signal such as SIGSTOP holds it, else 0.
	Paused int
	// Service is its unit; nil if it has none, or that is not known.
	Service *Service
	// Absent says that the runtime's list of containers has none of it that runs.
	Absent bool

	off bool // its machine was read from its disk
}

// Running returns its container that runs, or nil.
func (s *Status) Running() *cri.Container {
	for _, r := range slices.Backward(s.Runs) {
		if c := r.Container; c != nil && c.State == cri.Running {
			return c
		}
	}
	return nil
}

// Exited returns its latest container if none runs, or nil.
func (s *Status) Exited() *cri.Container {
	if r, ok := s.Latest(); ok && s.Absent {
		return r.Container
	}
	return nil
}

// Started is when its latest process began; zero when not known.
func (s *Status) Started() time.Time {
	r, ok := s.Latest()
	if now := s.Now(); now.State == Up && !now.From.IsZero() {
		return now.From
	} else if !ok {
		return time.Time{}
	}
	return r.Began()
}

// Observed reports that its state was seen at collection, and not inferred from logs or objects.
func (s *Status) Observed() bool { return s.Now().Source >= Processes }

// UpUntilOff reports that it was up when its machine last ran, which says nothing of the present.
func (s *Status) UpUntilOff() bool { return s.off && s.Now().State == Up && !s.Observed() }

// Now is the state at the end of the evidence.
func (s *Status) Now() Interval { return s.Intervals[len(s.Intervals)-1] }

// Broken reports whether it is down or failing.
func (s *Status) Broken() bool { return s.Now().State == Down || s.Now().State == Failing }

// Since is when it last changed between working and not working; zero when not known.
func (s *Status) Since() (t time.Time) {
	for _, in := range slices.Backward(s.Intervals) {
		if (in.State == Down || in.State == Failing) != s.Broken() {
			break
		}
		t = cmp.Or(in.From, t)
	}
	return t
}

// A Node is the health of the components of one node.
type Node struct {
	// End is when the node's evidence ends; zero when nothing tells.
	End time.Time
	// Serving says that its API server was ready when the collector probed it.
	Serving bool
	// Booted is when the machine was last started; zero when not known.
	Booted time.Time
	// NotJoined says that the machine is not part of a cluster yet.
	NotJoined bool
	// JoinStopped says that kubeadm has failed on it, and has not written the files of its later phases.
	JoinStopped bool
	// Judge knows what this node shows. The one of package episode knows the whole cluster too.
	Judge *over.Judge

	settings  config.Node
	off       bool      // see disks.Off
	collected bool      // End is the time of a collection
	written   time.Time // see lastWrite
	by        map[report.ComponentName]*Status
}

// Of returns the status of the container runtime or of one of Programs, and nil for any other component.
func (n *Node) Of(c report.ComponentName) *Status { return n.by[c] }

// All yields every status, in no order.
func (n *Node) All() iter.Seq[*Status] { return maps.Values(n.by) }

// Of returns the status of a component on a node, for a rule.
func Of[Name ~string](p *analyze.Pass, n *bundle.Node, c Name) *Status {
	h, _ := OnNode.Try(p, n) // always there
	return h.Of(report.ComponentName(c))
}

// OfAll returns the health of every node, for a rule.
func OfAll(p *analyze.Pass) (all []*Node) {
	for _, n := range p.Nodes() {
		h, _ := OnNode.Try(p, n) // always there
		all = append(all, h)
	}
	return all
}

// Dependency returns the status of what a component calls on its own node; nil if it calls nothing.
func (n *Node) Dependency(c report.ComponentName) *Status {
	if provider, ok := over.Provider(c); ok {
		return n.Of(provider)
	}
	return nil
}

// Unidentified stands for the program of a log that nothing identifies.
const Unidentified report.ComponentName = ""

// A Program is a component that runs as a process, with the writer of its log.
type Program struct {
	Component report.ComponentName
	By        signature.Emitter
}

// Programs are those of the control plane. Each comes after what it depends on.
var Programs = []Program{
	{component.Server, logs.Server},
	{component.Etcd, signature.Etcd}, {component.APIServer, signature.APIServer},
	{component.ControllerManager, signature.ControllerManager}, {component.Scheduler, signature.Scheduler},
	{component.Kubelet, signature.Kubelet}, {component.Endpoint, signature.VIP}, {Unidentified, 0},
}

// OnNode is the health of a node. It is always there: without evidence every state is unknown.
var OnNode = &analyze.Fact[*Node]{
	Name: "health.node", Ambient: true,
	Needs: []analyze.Need{cri.OnNode, logs.OnNode, host.Machine, host.Mounts, host.Processes, host.Sockets, host.Units, host.Ladder, staticpod.Manifests, objects.Any, objects.OnNode},
	Compute: func(c *analyze.Ctx) (*Node, error) {
		e := gather(c)
		n := &Node{End: e.end, Serving: e.probed(Interval{}).State == Up, Booted: e.booted(), NotJoined: e.notJoined(), JoinStopped: e.joinStopped(),
			written: e.lastWrite(), collected: c.Node().Live || !c.Node().CollectedAt.IsZero(), by: map[report.ComponentName]*Status{}}
		n.settings, _ = config.OnNode.Get(c) // always there
		n.off = disks.Off(c.Node())
		n.Judge = &over.Judge{Marks: new(sync.Map), Logs: e.logs, End: n.End, Booted: n.Booted, Serving: n.Serving, RuntimeReady: e.runtimeAnswered(), Mounts: optional(host.Mounts, c),
			Written: e.acceptedWrite(), Components: map[report.ComponentName]*over.Component{}}
		e.judge = n.Judge
		n.add(e.runtimeStatus(), 0) // its shims log under its name, and outlive its runs
		for _, p := range Programs {
			n.add(e.status(p.Component, p.By, n), p.By)
		}
		return n, nil
	},
}

// add tells the judge of a component too, which then weighs the errors of its clients.
func (n *Node) add(s *Status, by signature.Emitter) {
	n.by[s.Component], s.off = s, n.off
	n.Judge.Components[s.Component] = &over.Component{Runs: s.Runs, By: by, Up: s.Now().State == Up, Broken: s.Broken(),
		Observed: s.Observed(), Repaired: s.Repaired, Started: s.Started(), Since: s.Since()}
}

// status weighs the evidence about one component: the first source that knows decides
// whether a process exists, and the runs and probes whether it works.
func (e *evidence) status(c report.ComponentName, by signature.Emitter, n *Node) *Status {
	server := n.Of(component.Server)
	s := &Status{Component: c, Runs: e.runs(string(c), by), Service: e.service(c)}
	s.Absent = e.runtime != nil && e.runtime.Listed && e.runtime.Running(string(c)) == nil
	s.Expected = len(s.Runs) > 0 || s.Service != nil || e.manifests != nil && e.manifests.Component(string(c)) != nil
	s.Errors = e.persistentErrors(s)
	crash := e.judge.OfCrash(c, s.Runs, slices.ContainsFunc(s.Errors, over.Hinders))
	s.Repaired, s.Restarting = crash == over.Repaired, crash == over.Pending && !e.ready(s)
	s.Repaired = s.Repaired || !n.collected && s.runsSinceCrash()
	now := Interval{State: Unknown, Text: "no process, container or log of it in the evidence"}
	for _, source := range []func(*Status) Interval{e.fromLaterPaste, e.fromProcesses, e.fromExport, e.fromRuntime, e.fromSystemd, e.fromLogs, e.fromObjects} {
		in := source(s)
		if in.State == Unknown {
			now = in // it says what was seen last
		} else if in.State != "" {
			now = in
			break
		}
	}
	endedWithServer := server != nil && server.Now().State == Down && now.State == Up && now.Source == Logs && sharesLog(s, server)
	// The children of k0s come up one by one, so its own state says nothing of those that wait for a broken one.
	waitsForChild := server != nil && !server.Broken() && slices.ContainsFunc(slices.Collect(n.All()), func(o *Status) bool { return o.Broken() && sharesLog(o, server) })
	if server != nil && !waitsForChild && (now.State == Unknown || now.State == Down && !s.Expected && server.Broken() || endedWithServer) && slices.Contains(staticpod.Components(), string(c)) && e.embeds(server) {
		now, s.Expected = server.Now(), true
	}
	if now.State == Up {
		now = cmp.Or(e.failing(s), now)
	}
	if c == component.APIServer {
		now = e.probed(now)
	}
	s.Expected = s.Expected || now.State == Up || now.State == Failing || s.Paused != 0
	s.Intervals = append(e.history(s), now)
	return s
}
