package health

import (
	"cmp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/host"
	"coldplane/analyze/logs"
	"coldplane/analyze/objects"
	"coldplane/analyze/staticpod"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/diagnosis/observe/over"
	"coldplane/internal/diagnosis/observe/process"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/model/component"
	"coldplane/internal/text/msg"
)

// evidence is what a node shows of its components. What is not there is nil.
type evidence struct {
	c         *analyze.Ctx
	processes *host.List[hostfacts.Process]
	units     *host.List[hostfacts.Unit]
	probes    *host.List[hostfacts.Target]
	runtime   *cri.View
	logs      *logs.Node
	manifests *staticpod.Dir
	end       time.Time
	judge     *over.Judge

	mirrors map[string]*staticpod.Pod // exported mirror pods that stand in for the runtime, by component
	kubelet Interval                  // from its exported Node
}

func optional[T any](f *analyze.Fact[*T], c *analyze.Ctx) *T {
	if v, err := f.Get(c); err == nil {
		return v
	}
	return nil
}

func gather(c *analyze.Ctx) *evidence {
	e := &evidence{c: c, processes: optional(host.Processes, c), units: optional(host.Units, c), probes: optional(host.Ladder, c),
		runtime: optional(cri.OnNode, c), logs: optional(logs.OnNode, c), manifests: optional(staticpod.Manifests, c), end: c.Node().CollectedAt}
	// A collector in a container sees no process but its own.
	if e.processes != nil && !slices.ContainsFunc(e.processes.Items, func(p hostfacts.Process) bool {
		return p.PID == 1 || slices.ContainsFunc(append(staticpod.Components(), "kubelet"), p.Is)
	}) {
		e.processes = nil
	}
	e.dropNamesakes()
	if c.Node().Live || e.end.IsZero() && (e.processes != nil || e.runtime != nil && e.runtime.Listed) {
		e.end = c.AsOf().Time // what was asked of the running node holds then
	}
	if e.logs != nil {
		if t, _ := e.logs.End(); t.After(e.end) {
			e.end = t
		}
	}
	if e.runtime != nil {
		if t, _ := e.runtime.LastTime(); t.After(e.end) {
			e.end = t
		}
	}
	if e.units != nil && c.Node().CollectedAt.IsZero() && !e.end.IsZero() {
		for _, u := range e.units.Items {
			if at := u.StateChangedAt; at != nil && at.After(e.end) {
				e.end = *at
			}
		}
	}
	e.useExport()
	return e
}

// servers are the programs that hold the whole control plane in one process.
var servers = []string{"k3s", "k3s-server", "k0s", "kubelite"}

func (e *evidence) serverProcess() int {
	return slices.IndexFunc(e.processes.Items, func(p hostfacts.Process) bool { return slices.ContainsFunc(servers, p.Is) })
}

// embeds reports whether the state of the server is that of its components too.
// RKE2's run as static pods, which outlive it.
func (e *evidence) embeds(server *Status) bool {
	r, logged := server.Latest()
	if u := server.Service; u != nil && u.Program() == distro.RKE2.Units[0] {
		return false
	}
	return server.Now().State != Unknown && (!logged || r.Log == nil || r.Log.Stream.Result.Server != "rke2" && !slices.ContainsFunc(server.Runs, agent))
}

// sharesLog reports that the latest runs of two components wrote to one log, as k0s and its children do.
func sharesLog(a, b *Status) bool {
	x, _ := a.Latest()
	y, _ := b.Latest()
	return x.Log != nil && y.Log != nil && x.Log.Stream == y.Log.Stream
}

// agent reports a run on a worker, which has no control plane.
func agent(r process.Run) bool { return r.Log != nil && strings.Contains(r.Log.Unit, "agent") }

// fromProcesses outweighs the runtime, which may be down or slow to notice.
func (e *evidence) fromProcesses(s *Status) Interval {
	if e.processes == nil || s.Component == Unidentified || s.Component == component.Endpoint {
		return Interval{}
	}
	ps, name := e.processes, string(s.Component)
	i := hostfacts.Running(ps.Items, name)
	if s.Component == component.Server {
		i = e.serverProcess()
	}
	if i >= 0 {
		in := Interval{State: Up, Source: Processes, Text: "process is running", Ref: ps.Refs[i]}
		if at := ps.Items[i].StartedAt; at != nil {
			in.From = *at
		}
		if s.crashedSince(in.From) {
			return Interval{}
		}
		return in
	}
	if i := hostfacts.Stopped(ps.Items, name); i >= 0 {
		s.Paused = max(ps.Items[i].PID, 1)
		return Interval{State: Down, Source: Processes, Text: "process is stopped by a signal", Ref: ps.Refs[i]}
	}
	// The runtime and systemd know why and since when.
	if s.Component == component.Server || e.serverProcess() >= 0 || e.fromRuntime(s).State == Down || e.fromSystemd(s).State != "" ||
		e.runtime != nil && e.runtime.Running(name) != nil {
		return Interval{}
	}
	return Interval{State: Down, Source: Processes, Text: "no such process", Ref: ps.Refs[0].At(0, "")}
}

// crashedSince reports that the process which started at a time has crashed, and that none runs in its
// place. The process table is read before the logs, and can catch a crash loop between two exits.
func (s *Status) crashedSince(started time.Time) bool {
	const skew = 2 * time.Second // of a start time in /proc, which counts from the second of the boot
	latest, ok := s.Latest()
	return ok && latest.Ended() && slices.ContainsFunc(s.Runs, func(r process.Run) bool {
		created := r.Began()
		if r.Container != nil { // its process exists before a busy runtime calls it started
			created = cmp.Or(r.Container.CreatedAt, created)
		}
		return r.Crashed() && created.Sub(started) <= skew && started.Sub(r.Began()) <= skew && r.EndedAt().After(started)
	})
}

func (e *evidence) fromRuntime(s *Status) Interval {
	if e.runtime == nil {
		return Interval{}
	}
	name := string(s.Component)
	if c := e.runtime.Running(name); c != nil {
		return Interval{State: Up, From: c.Began(), Source: Runtime, Text: msg.Sprintf("container is running, attempt %d", max(c.Attempt, 0)), Ref: c.Where()}
	}
	if r, ok := s.Latest(); ok && r.Container != nil {
		text := msg.Text("container has exited")
		if code := r.ExitCode(); code >= 0 {
			text = msg.Sentences(msg.Sprintf("container exited with code %d", code), msg.Plain(r.Container.Reason))
		}
		return Interval{State: Down, From: r.EndedAt(), Source: Runtime, Text: text, Ref: r.Container.Where()}
	}
	if e.runtime.Listed && e.processes == nil && e.runtime.Newest(name) == nil && e.manifests != nil && e.manifests.Component(name) != nil {
		return Interval{State: Down, Source: Runtime, Text: "the runtime has no such container"}
	}
	return Interval{}
}

// silent is how long a log may end before the rest of the node's evidence and still show
// that its program runs.
const silent = 15 * time.Minute

func (e *evidence) fromLogs(s *Status) Interval {
	r, ok := s.Latest()
	if !ok || r.Log == nil {
		return Interval{}
	}
	in := Interval{State: Unknown, From: r.Log.To, Source: Logs, Text: "last line of its log", Ref: r.Ref()}
	switch {
	case r.Log.Stream.Open:
	case r.Failed():
		in.State, in.From, in.Text = Down, r.EndedAt(), "its log ends with an error"
	case r.Ended():
		in.State, in.From, in.Text = Down, r.EndedAt(), "its log ends with a shutdown"
	case e.manifests != nil && e.manifests.Held(string(s.Component)): // a process that is killed logs no exit
		in.State, in.Text = Down, "a recovery plan has stopped it"
	case e.failing(s).State != "":
		return e.failing(s)
	case e.lacksManifest(string(s.Component)) && r.Log.Stream.PodUID != "" && e.end.Sub(r.Log.To) > time.Minute: // the kubelet may have killed it
	// The kubelet starts a new file for each attempt, however quiet the last one is.
	case !r.Log.To.IsZero() && (r.Log.Ready || r.Log.To.Sub(r.Log.From) >= time.Minute || r.Attempt() >= 0) &&
		(e.judge.Until(r).Sub(r.Log.To) <= silent || r.Log.Stream.PodUID != "" && s.Component != component.Etcd):
		in.State, in.From, in.Text = Up, r.Log.From, "its log shows no exit"
	}
	return in
}

// lacksManifest reports a component that has no file in the kubelet's directory.
func (e *evidence) lacksManifest(name string) bool {
	d := e.manifests
	return d != nil && !d.Mirrored && d.Unseen() == nil && slices.Contains(staticpod.Components(), name) && d.Component(name) == nil && d.Broken(name) == nil
}

// fresh is how old a write may be to show the present: a leader renews its lease every
// 2 s and a kubelet every 10 s.
const fresh = 40 * time.Second

// fromObjects takes a lease that is being renewed, and the Ready mirror pods of a kubelet
// that renews its own.
func (e *evidence) fromObjects(s *Status) Interval {
	node, now := e.c.Node().Name, e.end
	if a := e.c.AsOf(); now.IsZero() && a.Source != "inferred" {
		now = a.Time
	}
	set := optional(objects.Any, e.c)
	if set == nil || now.IsZero() || s.Component == Unidentified {
		return Interval{}
	}
	reports := false
	for _, l := range set.Leases().Items {
		spec := l.Value.Spec
		if spec.RenewTime == nil || spec.HolderIdentity == nil || now.Sub(spec.RenewTime.Time).Abs() > fresh {
			continue
		}
		holder, _, _ := strings.Cut(*spec.HolderIdentity, "_")
		heartbeat := l.Value.Namespace == corev1.NamespaceNodeLease && l.Value.Name == node
		reports = reports || heartbeat
		if heartbeat && s.Component == component.Kubelet || l.Value.Namespace == "kube-system" &&
			(l.Value.Name == string(s.Component) && holder == node ||
				l.Value.Labels["apiserver.kubernetes.io/identity"] == string(s.Component) && l.Value.Labels[corev1.LabelHostname] == node) {
			return Interval{State: Up, Source: Objects, Text: "renews its lease", Ref: l.Ref}
		}
	}
	if !reports || set.Exported() {
		return Interval{}
	}
	for _, p := range set.SystemPodsOn(node).Items {
		if p.Value.Annotations[corev1.MirrorPodAnnotationKey] != "" && p.Value.Name == string(s.Component)+"-"+node &&
			slices.ContainsFunc(p.Value.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue }) {
			return Interval{State: Up, Source: Objects, Text: "its mirror pod is Ready", Ref: p.Ref}
		}
	}
	return Interval{}
}

// probed corrects the state of the API server by what the collector's probe of it found.
func (e *evidence) probed(in Interval) Interval {
	if e.probes == nil {
		return in
	}
	for i, t := range e.probes.Items {
		if t.Name != "local" {
			continue
		}
		probe := Interval{From: in.From, Source: Probe, Ref: e.probes.Refs[i]}
		for _, r := range t.Rungs {
			switch {
			case r.Step == "tcp" && !r.OK && strings.Contains(r.Error, "refused") && in.State != Down:
				probe.State, probe.Text = Down, "its port is closed"
				if in.State == Up && in.Source >= Processes || in.State == Failing {
					probe.State = Failing
				}
			case r.Step == "tcp" && !r.OK && in.State == Up && e.end.Sub(in.From) < process.Starting:
				probe.State, probe.Text = Failing, "has just started and cannot be reached"
			case r.Step == "readyz" && r.OK && in.State != Up:
				probe.State, probe.Text = Up, "/readyz succeeds"
			case r.Step == "readyz" && r.Status >= 500:
				probe.State, probe.Text = Failing, msg.Sprintf("/readyz returns HTTP %d", r.Status)
			}
		}
		if probe.State != "" {
			if (probe.State == Up) != (in.State == Up) {
				probe.From = time.Time{}
			}
			return probe
		}
	}
	return in
}
