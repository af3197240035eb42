package story

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/diagnosis/cause"
	"coldplane/internal/diagnosis/state"
	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/internal/model/event"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// How much of each part a story has. With the first failure and the recovery, that is at most 16 moments.
const (
	maxChanges = 4 // before the incident
	maxEffects = 6
	maxRepairs = 4
	// lookBack is how long before an incident a procedure is still part of its story. A single change is so for a third of that.
	lookBack = 30 * time.Minute
)

func moment(at time.Time, part report.Part, node string, text msg.Text, seen analyze.Evidence, e *analyze.Engine) *report.Moment {
	m := &report.Moment{Time: at.UTC(), Part: part, Node: node, Text: e.Render(text)}
	if all := state.Published([]analyze.Evidence{seen}); all != nil {
		m.Evidence = &all[0]
	}
	return m
}

func ofEvent(e report.Event, part report.Part) report.Moment {
	return report.Moment{Time: e.Time, Part: part, Node: e.Node, Text: e.Text, Evidence: e.Ref}
}

// moments tells an incident: what was changed, what failed first and next, what was done, and when all worked again.
func (c *cluster) moments(in state.Incident, o report.Outage, why *explanation) []report.Moment {
	out := slices.Concat(c.changesBefore(in, why), c.failures(in, o, why), c.changesDuring(in, why))
	if back := o.APIReturned(); back != nil {
		out = append(out, *moment(*back, report.PartEffect, "", msg.Text("The API worked again."), analyze.Evidence{}, c.engine))
	}
	if in.Overtaken {
		out = append(out, *moment(in.To, report.PartEffect, "", msg.Text("The next incident began before this one was over."), analyze.Evidence{}, c.engine))
	} else if c.unresolved(in) != nil {
		out = append(out, *moment(in.To, report.PartEffect, "", msg.Text("The log ends. Nothing shows a recovery."), analyze.Evidence{}, c.engine))
	} else if o.EndedLater {
		out = append(out, *moment(in.To, report.PartEffect, "", msg.Text("The logs break off. The failure is over where they go on."), analyze.Evidence{}, c.engine))
	} else if end := endOf(o.Impact); in.Ongoing && !in.Slow && !end.IsZero() {
		out = append(out, *moment(end, report.PartRecovery, "", msg.Text("Everything that had failed was working again. The input does not show that the cause is gone."), analyze.Evidence{}, c.engine))
	} else if !in.Ongoing {
		var last analyze.Evidence
		for _, l := range c.Watched() {
			if next := l.At(in.To); l.Host != nil && next.From.Equal(in.To) && len(next.Evidence) > 0 {
				last = next.Evidence[0]
			}
		}
		out = append(out, *moment(in.To, report.PartRecovery, "", msg.Text("Everything that had failed was working again."), last, c.engine))
	}
	slices.SortStableFunc(out, func(a, b report.Moment) int {
		return a.Time.Truncate(time.Second).Compare(b.Time.Truncate(time.Second))
	})
	return out
}

// endOf returns when the last impact ended; zero if one goes on, or there is none.
func endOf(all []report.Impact) (end time.Time) {
	for _, x := range all {
		if x.To == nil {
			return time.Time{}
		}
		end = state.Latest(end, *x.To)
	}
	return end
}

// changesBefore are the nearest ones. The node's installation and its first start are none.
func (c *cluster) changesBefore(in state.Incident, why *explanation) (out []report.Moment) {
	window := state.Period{From: in.From.Add(-lookBack / 3), To: in.From.Add(change.OnsetError)}
	for _, e := range c.Changes {
		unlikely := in.From.Sub(e.Time) > time.Minute || e.Change.Type == change.Object && !in.Ongoing
		if why != nil && unlikely && !why.concerns(e) {
			continue // the cause is known, and is something else
		}
		first := state.IsBoot(e) && e.Time.Sub(c.From) <= state.Pause && !state.Around(in.From, state.Lag, state.Lag).Has(e.Time)
		if e.Change.Type != change.Installation && !first && window.Has(e.Time) && e.Change.Type != change.Restore {
			out = append(out, ofEvent(e, report.PartChange))
		}
	}
	out = append(out, c.acts(why, report.PartChange)...)
	procedure := c.restore(in)
	return append(out[max(0, len(out)-max(1, maxChanges-len(procedure))):], procedure...)
}

// restore returns the steps of the first restore in an incident: the snapshot, the stop of etcd, and its start on the restored data.
func (c *cluster) restore(in state.Incident) (out []report.Moment) {
	i := slices.IndexFunc(c.Changes, func(e report.Event) bool {
		return e.Change.Type == change.Restore && state.Around(in.From, state.Lag, state.Lag).Has(e.Time)
	})
	if i < 0 {
		return nil
	}
	restored := c.Changes[i]
	for _, n := range c.Hosts {
		if at, ok := n.Logs.LastEvent(signature.Etcd, event.SnapshotSent); ok && state.Around(restored.Time, lookBack, 0).Has(n.At(at.Time)) {
			out = []report.Moment{*moment(n.At(at.Time), report.PartChange, n.Name, msg.Text("A snapshot of etcd was saved."), at.See(), c.engine)}
		}
	}
	for _, l := range c.ComponentLanes(component.Etcd) {
		for _, x := range slices.Backward(l.Processes) {
			if l.Node == restored.Node && !x.Asked.IsZero() && state.Around(restored.Time, lookBack, 0).Has(x.Asked) && x.Asked.Before(in.From) {
				out = append(out, *moment(x.Asked, report.PartChange, l.Node, msg.Text("etcd was stopped."), x.End, c.engine))
				break
			}
		}
	}
	return append(out, ofEvent(restored, report.PartChange))
}

// failures are the start of each impact, and of the grave findings that the verdict links to the cause.
func (c *cluster) failures(in state.Incident, o report.Outage, why *explanation) (out []report.Moment) {
	for _, l := range c.Watched() {
		i := slices.IndexFunc(o.Impact, func(x report.Impact) bool { return x.Subject == l.Subject })
		if i < 0 || l.Function == report.FunctionKubelets {
			continue
		}
		at := o.Impact[i].From
		s := telling(l.Broken(state.Period{From: at, To: state.Earliest(at.Add(5*state.Instant), in.To)}))
		text := msg.Sprintf("%s was failing: %s.", cmp.Or(msg.Plain(string(l.Component)), l.Name()), s.Text)
		if words, known := outages[l.Function]; known {
			text = words[1]
		} else if s.Finding != nil {
			text = msg.Plain(report.Sentence(s.Finding.Message))
		} else if s.State == report.SpanDown {
			text = msg.Sprintf("%s was down: %s.", cmp.Or(msg.Plain(string(l.Component)), l.Name()), s.Text)
		}
		if l.Function != report.FunctionWrites || !c.Failed(report.FunctionAPI, s.Period) {
			out = append(out, *moment(at, report.PartEffect, l.Node, text, cmp.Or(append(s.Evidence, analyze.Evidence{})...), c.engine))
		}
	}
	for _, link := range c.report.Verdict.Chain {
		if f := c.report.Find(link.Finding); in.Ongoing && link.Cause != "" && f.ObservedAt != nil && in.Has(*f.ObservedAt) && f.Severity.AtLeast(report.High) && c.laneOf(f) == nil {
			out = append(out, report.Moment{Time: f.ObservedAt.UTC(), Part: report.PartEffect, Node: f.Node, Text: report.Sentence(f.Message), Evidence: &f.Evidence[0]})
		}
	}
	// Within a second, a component comes before those that depend on it, and before the functions.
	isFunction := func(m report.Moment) int { return 1 - min(len(m.Node), 1) }
	slices.SortStableFunc(out, func(a, b report.Moment) int {
		return cmp.Or(a.Time.Truncate(time.Second).Compare(b.Time.Truncate(time.Second)), isFunction(a)-isFunction(b))
	})
	if root := c.report.HeadlineFinding(); in.Ongoing && root != nil && (len(out) == 0 || out[0].Time.Sub(in.From) > state.Lag) {
		out = slices.Insert(out, 0, report.Moment{Time: in.From, Node: root.Node, Text: report.Sentence(root.Message), Evidence: &root.Evidence[0]})
	}
	alarms := c.AlarmsIn(in.Period) // told in any case, because one may come long after the first failure
	out = out[:min(len(out), max(1, 1+maxEffects-len(alarms)))]
	for _, a := range alarms {
		m := *moment(state.Latest(a.From, in.From), report.PartEffect, "", msg.Sprintf("etcd refused writes because of a %s alarm.", a.Kind), a.First, c.engine)
		out = slices.DeleteFunc(out, func(x report.Moment) bool {
			return state.Around(m.Time, state.Retry, state.Retry).Has(x.Time) && x.Text == c.engine.Render(outages[report.FunctionWrites][1])
		})
		out = slices.Insert(out, sort.Search(len(out), func(i int) bool { return !out[i].Time.Before(m.Time) }), m)
	}
	if len(out) > 0 {
		out[0].Part = report.PartFailure
	}
	return out
}

// telling returns the first span that is not much shorter than the longest.
func telling(spans []state.Span) state.Span {
	longest := slices.MaxFunc(spans, func(a, b state.Span) int { return cmp.Compare(a.Length(), b.Length()) })
	return spans[slices.IndexFunc(spans, func(s state.Span) bool { return 4*s.Length() >= longest.Length() })]
}

func (c *cluster) laneOf(f *report.Finding) *state.Lane {
	for _, l := range c.ComponentLanes(f.Component) {
		if l.Node == f.Node {
			return l
		}
	}
	return nil
}

// changesDuring are the last ones. A repair is one that concerns what had failed, and that the recovery followed.
func (c *cluster) changesDuring(in state.Incident, why *explanation) (out []report.Moment) {
	for _, e := range c.Changes {
		restoreTold := e.Change.Type == change.Restore && e.Time.Sub(in.From) <= state.Lag
		if restoreTold || !(state.Period{From: in.From.Add(change.OnsetError + time.Nanosecond), To: in.To.Add(state.Instant)}).Has(e.Time) {
			continue
		}
		part := report.PartChange
		if !in.Ongoing && !in.Overtaken && c.mends(e, in, why) {
			part = report.PartRepair
		}
		out = append(out, ofEvent(e, part))
	}
	if done := c.acts(why, report.PartRepair); done != nil {
		out = append(out, done...)
	} else if !in.Ongoing && !in.Overtaken {
		out = append(out, c.startedByHand(in)...)
	}
	return out[max(0, len(out)-maxRepairs):]
}

// startedByHand are the starts of services that had stayed down for longer than systemd waits.
func (c *cluster) startedByHand(in state.Incident) (out []report.Moment) {
	for _, l := range c.ComponentLanes("") {
		for i, x := range l.Processes {
			booted := slices.ContainsFunc(l.Host.Boots, in.Has)
			if i > 0 && x.Watched && x.Container == "" && !x.Brief() && !booted && l.Processes[i-1].Ended && x.From.Sub(l.Processes[i-1].To) > 2*state.Shortest && state.Around(in.To, state.Lag, state.Instant).Has(x.From) {
				out = append(out, *moment(x.From, report.PartRepair, l.Node, msg.Sprintf("%s was started.", l.Component), x.Start, c.engine))
			}
		}
	}
	return out
}

// mends reports a change of the thing that the cause names, or of a component that was broken and then was not.
func (c *cluster) mends(e report.Event, in state.Incident, why *explanation) bool {
	const backOff = 5*time.Minute + state.Shortest // the kubelet's longest wait, and a start
	if why != nil && why.concerns(e) {
		return true
	}
	return in.To.Sub(e.Time) <= backOff && slices.ContainsFunc(c.ComponentLanes(""), func(l *state.Lane) bool {
		concerns := l.Node == e.Node && (l.Component == e.Component || e.Component == component.Host)
		return concerns && l.At(e.Time.Add(-state.Instant)).State.Broken()
	})
}

// unknowns says what a reader of the story might take for known.
func (c *cluster) unknowns(in state.Incident, o report.Outage, why *explanation) (out []msg.Text) {
	add := func(holds bool, text msg.Text) {
		if holds {
			out = append(out, text)
		}
	}
	add(why == nil, msg.Text("The cause was not found."))
	add(why != nil && why.leads[0].Basis == cause.Onset, msg.Text("What was changed in the manifest is not in the input, because a file shows only its last version."))
	add(o.EndedLater, msg.Text("The incident may have ended later. The logs have a gap after its last error."))
	add(o.BeganEarlier, msg.Text("The incident may have begun earlier. The input shows nothing working before it."))
	add(!in.Ongoing && !in.Overtaken && o.Repair() == nil, msg.Text("What ended the incident left no trace in the input."))
	var blind []msg.Text
	for _, l := range c.ComponentLanes("") {
		if slices.ContainsFunc(l.Spans, func(s state.Span) bool {
			return s.State == report.SpanUnknown && s.Within(in.Period).Length() >= state.Shortest
		}) {
			blind = append(blind, l.Name())
		}
	}
	add(blind != nil, msg.Sprintf("For a part of that time, the input does not show the state of %s.", msg.List(blind, 3)))
	missing := c.ControlPlaneNodes() - max(len(c.ComponentLanes(component.APIServer)), len(c.ComponentLanes(component.Etcd)))
	add(missing > 0, msg.Count(missing, "%d control plane node is not in the input.", "%d control plane nodes are not in the input."))
	add(!in.Ongoing, msg.Text("The input does not show whether the workloads served their users at that time."))
	return out
}
