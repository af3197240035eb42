package state

import (
	"cmp"
	"iter"
	"slices"
	"time"

	"coldplane/internal/diagnosis/observe"
	"coldplane/internal/model/change"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

const (
	// Shortest is how long a function must be broken for an incident. A change of leader takes less.
	Shortest = 30 * time.Second
	// restart is how long a component may be broken without one. An API server takes 30 seconds to stop.
	restart = 50 * time.Second
	// Pause is how long everything must work to end an incident. A program that keeps crashing runs for a while each time.
	Pause = 45 * time.Second
	// Lag is how long after the start of an incident its origin may first show. Clients notice before a crash or a timeout does.
	Lag = 45 * time.Second
	// StartUp is how long a control plane may take to start after its machine has.
	StartUp = 3 * time.Minute
)

// An Incident is a time in which the control plane, or a part of it, did not work.
type Incident struct {
	Period
	Ongoing bool
	// Overtaken says that it had not ended when the change was made that causes the next one.
	Overtaken bool
	// Slow says that it is slowness, which breaks no lane.
	Slow bool
	// Nested are other incidents that began and ended during it.
	Nested []Incident
}

// IsBoot reports the start of a machine.
func IsBoot(e report.Event) bool { return e.Change != nil && e.Change.Type == change.Boot }

// Watched are the lanes that make incidents. The trouble of a worker is its own.
func (tl *Timeline) Watched() []*Lane { return slices.Concat(tl.functions, tl.ComponentLanes("")) }

// Incidents yields them all, and the one that a report's verdict is about last. If that keeps no lane broken, as slowness
// does not, others can lie within it. These are yielded before its findings are painted.
func (tl *Timeline) Incidents(r *report.Report) iter.Seq[Incident] {
	if r.Verdict.Incident != report.IncidentOngoing || r.Verdict.Claim == report.ClaimWillFail {
		return slices.Values(tl.findIncidents(time.Time{}))
	}
	root, onset := r.HeadlineFinding(), tl.onset(r)
	tl.backdate(onset)
	slow := root != nil && (root.Reason == reason.SlowRequests || root.Reason == reason.SlowDisk || reason.ClassOf(root.Reason) == reason.Speed)
	if !slow && slices.ContainsFunc(tl.Watched(), func(l *Lane) bool { return l.At(tl.To).State.Broken() }) {
		tl.paintFindings(r.Findings, onset)
		return slices.Values(tl.splitAtCause(tl.findIncidents(onset), root))
	}
	return func(yield func(Incident) bool) {
		last := Incident{Period: Period{onset, tl.To}, Ongoing: true, Slow: slow}
		for _, in := range tl.findIncidents(time.Time{}) {
			if !slow && in.Near(Period{last.From, last.From}, Lag) { // it leads to the last
				last.From = Earliest(last.From, in.From)
			} else if last.Nested = append(last.Nested, in); !yield(in) {
				return
			}
		}
		tl.paintFindings(r.Findings, onset)
		yield(last)
	}
}

// splitAtCause parts the ongoing incident at the change that the verdict blames, which explains nothing before that.
func (tl *Timeline) splitAtCause(all []Incident, root *report.Finding) []Incident {
	last := len(all) - 1
	changed := tl.blamedChange(root, all[last].From.Add(Lag))
	if root != nil && root.Reason == reason.NoSpaceAlarm {
		changed = cmp.Or(changed, tl.filledUp(all[last].Period))
	}
	return append(all[:last:last], tl.split(all[last], changed)...)
}

// filledUp is when etcd raised a NOSPACE alarm in an incident that had begun otherwise, and after writes had worked again. It is zero if it did not.
func (tl *Timeline) filledUp(in Period) time.Time {
	for _, a := range tl.AlarmsIn(in) {
		if a.Kind == "NOSPACE" && a.From.Sub(in.From) > Lag && a.From.Before(in.To) && !tl.Failed(report.FunctionWrites, Around(a.From, Retry, -Instant)) {
			return a.From
		}
	}
	return time.Time{}
}

// split parts an incident at a time, unless that is zero.
func (tl *Timeline) split(in Incident, changed time.Time) []Incident {
	if changed.IsZero() {
		return []Incident{in}
	}
	before := Period{in.From, in.From}
	for _, l := range tl.Watched() {
		for _, s := range l.Broken(Period{before.From, changed}) {
			before = before.With(s.Period)
		}
	}
	in.From = changed
	return []Incident{{Period: before, Overtaken: before.To.Equal(changed)}, in}
}

// findIncidents takes what was broken for long, and adds the short failures that touch it. Two are one if little lies between them,
// unless an edit began the second.
// onset is that of the incident that goes on, or zero.
func (tl *Timeline) findIncidents(onset time.Time) (out []Incident) {
	ongoing := !onset.IsZero()
	const touch = 10 * time.Second
	var long, all []Period
	for _, l := range tl.Watched() {
		for _, p := range l.Stretches(Period{tl.started(l), tl.To}) {
			if !ongoing && !p.To.Before(tl.To) { // the verdict takes it for none, so it must not prolong one
				continue
			}
			if all = append(all, p); p.Length() >= restart || p.Length() >= Shortest && !l.restarted(p) {
				long = append(long, p)
			}
		}
	}
	if ongoing {
		p := Period{onset, tl.To}
		long, all = append(long, p), append(all, p)
	}
	all = slices.DeleteFunc(Joined(all, touch), func(p Period) bool { return !slices.ContainsFunc(long, func(l Period) bool { return p.Has(l.From) }) })
	var joined []Period
	for _, p := range all {
		if last := len(joined) - 1; last >= 0 && joined[last].Near(p, Shortest) && !tl.brokenByEdit(p.From) {
			joined[last].To = p.To
		} else {
			joined = append(joined, p)
		}
	}
	for _, p := range joined {
		p.From = tl.afterHarmlessRestart(p)
		if in := (Incident{Period: p, Ongoing: !p.To.Before(tl.To)}); in.Ongoing {
			out = append(out, in)
		} else {
			out = append(out, tl.split(in, tl.filledUp(p))...)
		}
	}
	return out
}

// afterHarmlessRestart is the start of an incident without a restart of a service after which all worked until it was stopped again.
func (tl *Timeline) afterHarmlessRestart(in Period) time.Time {
	const noticeable = 5 * time.Second // a broken service logs its first errors sooner
	for _, l := range tl.ComponentLanes("") {
		i := slices.IndexFunc(l.Processes, func(x Process) bool { return x.Pod == "" && Around(in.From, Instant, Instant).Has(x.Asked) })
		if i < 0 || i+1 == len(l.Processes) {
			continue
		}
		next := l.Processes[i+1]
		if next.From.Sub(in.From) > Retry || !in.Has(next.Asked) { // the restart was an outage, or is all that was done
			continue
		}
		if calm := (Period{next.From.Add(Instant), next.Asked}); calm.Length() >= noticeable && tl.calmIn(calm, l) {
			return next.Asked
		}
	}
	return in.From
}

// calmIn reports that nothing failed in a period. For a restarted component its errors decide, because its lane
// joins those that it logs at each start.
func (tl *Timeline) calmIn(p Period, restarted *Lane) bool {
	if slices.ContainsFunc(tl.ComponentLanes(""), func(l *Lane) bool { return l != restarted && l.Broken(p) != nil }) {
		return false
	}
	return !slices.ContainsFunc(restarted.Host.Failures, func(f observe.Failure) bool {
		return f.Vital && (p.Has(f.First) || p.Has(f.Last) || f.Beats > 1 && During(f).Near(p, 0))
	})
}

// brokenByEdit reports that a static pod which worked was stopped at a time, for another version that kept exiting.
func (tl *Timeline) brokenByEdit(at time.Time) bool {
	return slices.ContainsFunc(tl.ComponentLanes(""), func(l *Lane) bool {
		i := slices.IndexFunc(l.Processes, func(x Process) bool { return !x.Brief() && Around(at, Instant, change.OnsetError).Has(x.Asked) })
		return i >= 0 && i+1 < len(l.Processes) && l.Processes[i+1].Pod != l.Processes[i].Pod && l.loops(i+1)
	})
}

// NeverRanFrom reports a version of the pod that was first started between two times, and exited at every start.
func (l *Lane) NeverRanFrom(from, to time.Time) bool {
	for i, x := range l.Processes {
		if x.Pod == "" || !(Period{from, to}).Has(x.From) || !l.loops(i) || i > 0 && l.Processes[i-1].Pod == x.Pod {
			continue
		}
		return !slices.ContainsFunc(l.Processes[i:], func(later Process) bool { return later.Pod == x.Pod && !later.Brief() })
	}
	return false
}

// restarted reports that a component's trouble may be no more than the restart of something on its node.
func (l *Lane) restarted(in Period) bool {
	if l.Host == nil {
		return l.Function == report.FunctionKubelets // their own lanes decide
	}
	return slices.ContainsFunc(l.Host.lanes, func(o *Lane) bool {
		return slices.ContainsFunc(o.Processes, func(x Process) bool { return in.Has(x.From) })
	})
}

// started is when the first start in the evidence was over, for the cluster and for a lane's node. Nothing had
// worked before it, so nothing broke. What does not come up in time is broken from then on.
func (tl *Timeline) started(l *Lane) time.Time {
	up := func(begin time.Time, lanes []*Lane) time.Time {
		last := begin
		for _, x := range lanes {
			if i := slices.IndexFunc(x.Spans, func(s Span) bool { return Working(s.State) }); i >= 0 && x.Spans[i].From.Sub(begin) <= StartUp && len(x.Broken(Period{begin, x.Spans[i].From})) > 0 {
				last = Latest(last, x.Spans[i].From)
			}
		}
		return last
	}
	if l.Host == nil {
		return up(tl.From, tl.functions)
	}
	return Latest(up(tl.From, tl.functions), up(l.Host.From, l.Host.lanes))
}
