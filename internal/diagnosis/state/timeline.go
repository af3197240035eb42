// Package state is the one answer to "was it up?".
//
// A Timeline has a lane for each component and function. Logs and events give its past, and it ends in the
// Present, which packages health and function measure. The status line, the state table, the chart and the
// incidents are views of it. An input without times has only the Present.
package state

import (
	"cmp"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/clocks"
	"coldplane/analyze/cri"
	"coldplane/analyze/logs"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/diagnosis/observe"
	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/internal/model/function"
	"coldplane/internal/model/health"
	"coldplane/report"
)

// A Timeline is what the evidence shows of the time between its first and its last sign.
type Timeline struct {
	Period
	Now       *Present
	voters    int          // of etcd; 0 if not known
	objects   *objects.Set // nil without a database
	needs     []report.Need
	Changes   []report.Event // the oldest first
	Hosts     []*Host
	functions []*Lane
	alarms    []Alarm
}

// A Host is one machine, with the time that its evidence covers.
type Host struct {
	*bundle.Node
	Period
	health    *health.Node
	Logs      *logs.Node // never nil
	runtime   *cri.View  // never nil
	Sandboxes []Sandbox
	clock     *clocks.Offset
	worker    bool
	unjoined  bool // its kubelet has no cluster to call yet, so its exits are normal
	Boots     []time.Time
	Failures  []observe.Failure
	lanes     []*Lane
}

// Programs get lanes. Each comes after what it depends on.
var Programs = []report.ComponentName{component.Runtime, component.Server, component.Kubelet, component.Etcd, component.APIServer, component.ControllerManager, component.Scheduler}

// New makes the lanes of the components of one cluster from its evidence, and from the changes in a report.
func New(e *analyze.Engine, r *report.Report, needs []report.Need, now *Present) *Timeline {
	quorum, _ := report.Fact[report.Quorum](r, report.FactQuorum)
	tl := &Timeline{Now: now, voters: quorum.Voters, needs: needs}
	tl.objects, _ = objects.Cluster.Get(e.Ctx(nil))
	offsets, noOffsets := clocks.Measured.Get(e.Ctx(nil))
	for _, files := range e.Set().All() {
		n := &Host{Node: files, Logs: &logs.Node{Node: files}, runtime: &cri.View{}}
		n.health, _ = health.OnNode.Get(e.Ctx(files))     // always there
		n.worker, _ = function.IsWorker.Get(e.Ctx(files)) // always there
		if l, err := logs.OnNode.Get(e.Ctx(files)); err == nil {
			n.Logs = l
		}
		if v, err := cri.OnNode.Get(e.Ctx(files)); err == nil {
			n.runtime = v
		}
		if noOffsets == nil {
			n.clock = offsets.Of(files)
		}
		if n.measure(r.Timeline); n.From.IsZero() {
			continue
		}
		n.Failures, n.Sandboxes = n.datedFailures(), n.readSandboxes()
		n.unjoined = n.health.NotJoined && !slices.ContainsFunc(n.Failures, func(f observe.Failure) bool { return f.Vital })
		tl.Hosts, tl.Period, tl.Changes = append(tl.Hosts, n), tl.With(n.Period), append(tl.Changes, n.attributeChanges(e)...)
		tl.Changes = append(tl.Changes, n.unloggedRestore(e, r.Timeline)...)
	}
	tl.Changes = append(tl.Changes, slices.DeleteFunc(slices.Clone(r.Timeline), func(x report.Event) bool { return x.Change == nil })...)
	slices.SortStableFunc(tl.Changes, func(a, b report.Event) int { return a.Time.Compare(b.Time) })
	if tl.Length() > 0 {
		tl.paintComponents()
	}
	return tl
}

// Complete adds the lanes of the functions, once the present has noted the findings.
func (tl *Timeline) Complete() {
	if tl.Length() <= 0 {
		return
	}
	if tl.Now.Failing() {
		tl.paintPending()
	}
	tl.paintProbes()
	tl.paintFunctions()
	for _, l := range tl.lanes() {
		l.tidy()
	}
}

// Publish returns the lanes of which something is known, as a report has them.
func (tl *Timeline) Publish(e *analyze.Engine) (out []report.Lane) {
	for _, l := range tl.lanes() {
		out = append(out, l.publish(e, tl.started(l)))
	}
	return out
}

// measure finds the time that the node's evidence covers, and the boots in it.
func (n *Host) measure(timeline []report.Event) {
	for _, s := range n.Logs.Streams {
		if s.Result != nil && !s.Result.First.IsZero() {
			n.Period = n.With(Period{n.At(s.Result.First), n.At(s.Result.Last)})
		}
	}
	if end := n.At(n.health.End); !end.IsZero() {
		n.Period = n.With(Period{end, end})
	}
	for _, e := range timeline {
		if e.Node == n.Name && IsBoot(e) && !e.Time.Before(n.From.Add(-StartUp)) {
			n.Boots, n.From = append(n.Boots, e.Time), Earliest(n.From, e.Time)
		}
	}
}

// attributeChanges are those of files since the node's first start. Earlier ones may be from the making of its disk.
func (n *Host) attributeChanges(e *analyze.Engine) (out []report.Event) {
	for _, x := range change.Attributes(e.Ctx(n.Node)) {
		if at := n.At(x.Time); at.Sub(n.From) > Pause {
			out = append(out, report.Event{Time: at, Node: n.Name, Component: x.Component, Text: e.Render(x.Text()), Change: &x.Changed, Ref: new(analyze.ToEvidence(x.Ref, "", report.RoleContext))})
		}
	}
	return out
}

// At corrects a time of the node's own clock.
func (n *Host) At(t time.Time) time.Time {
	t, _ = n.clock.Right(t)
	return t.UTC()
}

func (n *Host) Lane(of report.ComponentName) *Lane {
	if i := slices.IndexFunc(n.lanes, func(l *Lane) bool { return l.Component == of }); i >= 0 {
		return n.lanes[i]
	}
	return nil
}

// ComponentLanes returns those of a component on the control plane nodes, or of every component for "".
func (tl *Timeline) ComponentLanes(of report.ComponentName) (out []*Lane) {
	for _, n := range tl.Hosts {
		for _, l := range n.lanes {
			if !n.worker && !n.unjoined && l.Component == cmp.Or(of, l.Component) {
				out = append(out, l)
			}
		}
	}
	return out
}

// lanes returns all of which something is known.
func (tl *Timeline) lanes() []*Lane {
	all := slices.Clone(tl.functions)
	for _, n := range tl.Hosts {
		all = append(all, n.lanes...)
	}
	return slices.DeleteFunc(all, func(l *Lane) bool {
		return !slices.ContainsFunc(l.Spans, func(s Span) bool { return s.State != report.SpanUnknown })
	})
}
