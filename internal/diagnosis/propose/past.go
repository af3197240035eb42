package propose

import (
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/internal/diagnosis/cause"
	"coldplane/internal/diagnosis/observe"
	"coldplane/internal/diagnosis/state"
	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/internal/model/function"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// An outage is the time in which one component was broken during an incident that is over. The files have changed
// since, so only logs, events and the times of changes tell of it.
type outage struct {
	file *CaseFile
	*state.Lane
	state.Period
	incident state.Period
}

// Past returns the case of an incident that is over, and what failed in it.
func (c *CaseFile) Past(in state.Period) (out cause.Case, proposed []cause.Hypothesis) {
	out.Trace = c.Trace
	failed := c.outages(in, min(state.Shortest, in.Length()/2))
	if failed == nil { // a leader gives up, and the next candidate begins to fail only later
		failed = c.outages(in, state.Shortest/2)
	}
	for _, t := range failed {
		proposed = append(proposed, t.symptom(in))
	}
	for _, l := range c.Watched() {
		if long := slices.ContainsFunc(l.Stretches(in), func(p state.Period) bool { return p.Length() >= in.Length()/2 }); long && l.Host == nil {
			out.Functions = append(out.Functions, report.Function{Name: l.Function, State: report.FunctionFailing})
			if h := cause.OfFunction(l.Function); failed == nil {
				h.Source, h.ObservedAt = outage{c, l, in, in}, &in.From
				proposed = append(proposed, h)
			}
		}
	}
	return out, append(proposed, c.recorded(in)...)
}

// outages returns those that began with an incident, and that lasted for some time.
func (c *CaseFile) outages(in state.Period, least time.Duration) (out []outage) {
	for _, l := range c.ComponentLanes("") {
		for _, p := range l.Stretches(in) {
			if p.From.Sub(in.From) <= state.Lag && p.Length() >= least {
				out = append(out, outage{c, l, p, in})
			}
		}
	}
	return out
}

// symptom is how it failed: it waited for another, did not run, or had errors of its own.
func (t outage) symptom(in state.Period) cause.Hypothesis {
	h := cause.Hypothesis{Node: t.Node, Component: t.Component, Kind: report.Symptom, Reason: reason.DependencyUnavailable, Impact: cause.Breaking,
		Origin: cause.Observer, Proposer: "states", ObservedAt: &t.From, Source: t}
	errs := append(t.lastWords(), t.lastingErrors()...)
	lostLease := slices.ContainsFunc(t.Processes, func(x state.Process) bool { return x.Run.LostLease() && t.Near(x.Period, 0) })
	switch {
	case !t.absent() && slices.ContainsFunc(errs, func(f observe.Failure) bool { return f.Vital && f.Unanswered() }):
	case len(errs) > 0 && errs[0].Concrete():
		h.Reason = reason.RepeatedErrors
	case t.absent() && !lostLease && (len(errs) == 0 || !errs[0].Unanswered()):
		h.Reason = reason.NotRunning
	}
	// A restart at the beginning of a much longer incident may have been an attempt at repair.
	if t.Length() >= in.Length()/2 {
		h.Impact = cause.Total
	}
	return h
}

// absent reports that its process did not run for most of the time, or kept exiting.
func (t outage) absent() bool {
	var ran time.Duration
	for _, x := range t.Processes {
		if x.Brief() {
			continue
		} else if !x.Ended && !x.Vanished {
			x.To = t.To
		}
		if t.Component == component.Etcd || t.Component == component.APIServer {
			x.From = state.Earliest(state.Latest(x.From, x.Ready), x.To)
		}
		if part := x.Within(t.Period); part.Length() > 0 {
			ran += part.Length()
		}
	}
	return (len(t.Processes) > 0 || t.At(t.From).Text == state.NotStarting) && ran < t.Length()/2
}

// recorded returns the faults that the states themselves show: a boot, a restore, an alarm, an extension that was down.
func (c *CaseFile) recorded(in state.Period) (out []cause.Hypothesis) {
	add := func(node string, of report.ComponentName, why report.Reason, l cause.Lead, stops ...report.ComponentName) {
		h := cause.Hypothesis{Node: node, Component: of, Kind: report.Fault, Reason: why, Confidence: report.Certain, Impact: cause.Total,
			Grounds: l.Grounds, Evidence: l.Evidence, ObservedAt: &in.From, Fixed: true, Condition: &l}
		h.Predicts.Stops, h.Function = stops, function.BrokenBy(&report.Finding{Component: of, Reason: why})
		out = append(out, h)
	}
	for _, e := range c.Changes {
		switch {
		case e.Ref == nil || !in.Has(e.Time):
		case state.IsBoot(e) && c.onlyRebooted(e, in):
			add(e.Node, component.Host, reason.Stopped, measured(c.whyBooted(e), *e.Ref), state.Programs...)
		case e.Change.Type == change.Restore && c.stoppedFor(e, in):
			text := msg.Sprintf("etcd on %s was stopped, and restored from a snapshot.", e.Node)
			if slices.ContainsFunc(c.ComponentLanes(component.APIServer), func(l *state.Lane) bool { return l.RanThrough(state.Around(e.Time, state.Shortest, state.Shortest)) }) {
				text = msg.Sentences(text, msg.Text("kube-apiserver was not restarted with it, and kept its old cache."))
			}
			add(e.Node, component.Etcd, reason.StaleAfterRestore, measured(text, *e.Ref), component.StaticPods...)
		}
	}
	for _, a := range c.AlarmsIn(in) {
		if disarmed := !a.Disarmed.Ref.IsZero(); a.Kind == "NOSPACE" && a.From.Sub(in.From) <= state.Lag && (disarmed || a.Within(in).Length() >= in.Length()/2) {
			l := stated("etcd.yaml", msg.Text("The etcd database reached its quota, and etcd raised a NOSPACE alarm."), a.First, a.Disarmed)
			if disarmed {
				l.Acts = []cause.Act{{At: a.To, Part: report.PartRepair, Text: msg.Text("The alarm was disarmed."), Evidence: a.Disarmed}}
			}
			add("", component.EtcdCluster, reason.NoSpaceAlarm, l)
		}
	}
	for _, b := range c.ExtensionOutages() {
		if service := state.Extension(b.Main()); b.Within(in).Length() >= in.Length()/2 && c.Failed(report.FunctionExtensions, in) && c.outages(in, state.Shortest) == nil {
			add("", component.Extensions, reason.APIServiceUnavailable, stated(service, msg.Sprintf("The aggregated API %s was unavailable.", service), b.Evidence()...))
		}
	}
	return out
}

func (c *CaseFile) whyBooted(boot report.Event) msg.Text {
	for _, n := range c.Hosts {
		changes, _ := change.OnNode.Get(c.Engine.Ctx(n.Node)) // always there
		if n.Name == boot.Node && slices.ContainsFunc(changes, func(x change.Change) bool { return x.AfterPowerCut() && n.At(x.Time).Sub(boot.Time).Abs() < state.Lag }) {
			return msg.Sprintf("%s lost power or crashed, and booted again.", boot.Node)
		}
	}
	return msg.Sprintf("%s was restarted.", boot.Node)
}

// onlyRebooted reports an incident that began when a machine fell silent before a boot, and that ended by itself.
func (c *CaseFile) onlyRebooted(boot report.Event, in state.Period) bool {
	return in.To.Sub(boot.Time) <= state.StartUp && !c.failedToStartBefore(boot, in) && slices.ContainsFunc(c.ComponentLanes(""), func(l *state.Lane) bool {
		return l.Node == boot.Node && boot.Time.Sub(l.Host.From) > state.Pause && l.Host.LastSignBefore(l.Host.From.Add(state.Pause), boot.Time).Sub(in.From) <= state.Lag
	}) && !slices.ContainsFunc(c.Changes, func(e report.Event) bool {
		return isEdit(e) && e.Node == boot.Node && slices.Contains(state.Programs, e.Component) && e.Change.Type != change.Version && e.Time.Sub(boot.Time) > state.Shortest && in.Has(e.Time)
	})
}

// failedToStartBefore reports an incident that began before a boot, with a program that exited at its start and said why.
func (c *CaseFile) failedToStartBefore(boot report.Event, in state.Period) bool {
	return slices.ContainsFunc(c.ComponentLanes(""), func(l *state.Lane) bool {
		return l.Node == boot.Node && slices.ContainsFunc(l.Processes, func(x state.Process) bool {
			return x.To.Before(boot.Time) && x.To.Sub(in.From).Abs() <= state.Shortest && x.Asked.IsZero() &&
				x.Run.Crashed() && x.Run.Words() != nil && !x.Run.Ready() && !x.Run.LostLease()
		})
	})
}

// stoppedFor reports that an incident began with the orderly stop of the etcd that was then restored, or of an
// API server ahead of it. Otherwise the restore was an attempt at repair.
func (c *CaseFile) stoppedFor(restore report.Event, in state.Period) bool {
	if slices.ContainsFunc(c.ComponentLanes(component.APIServer), func(l *state.Lane) bool { return l.NeverRanFrom(in.From, restore.Time) }) {
		return false
	}
	stops := state.Around(in.From, state.Retry, state.Retry)
	asked := func(x state.Process) bool { return stops.Has(x.Asked) }
	if slices.ContainsFunc(c.ComponentLanes(component.APIServer), func(l *state.Lane) bool {
		i := slices.IndexFunc(l.Processes, asked)
		return i >= 0 && i+1 < len(l.Processes) && restore.Time.Sub(l.Processes[i+1].From) <= state.Retry
	}) {
		stops.To = state.Latest(stops.To, restore.Time)
	}
	return slices.ContainsFunc(c.ComponentLanes(component.Etcd), func(l *state.Lane) bool {
		i := slices.IndexFunc(l.Processes, asked)
		return l.Node == restore.Node && i >= 0 && i+1 < len(l.Processes) && state.Around(restore.Time, state.Retry, state.Retry).Has(l.Processes[i+1].From)
	})
}

func (t outage) leads(r cause.Root) (out []cause.Lead) {
	if t.Host != nil {
		out = slices.Concat(t.ofErrors(), t.ofProcesses(), t.manifestReplaced(), t.untilRepaired(r))
	}
	if t.Host == nil || t.Length() < t.incident.Length()/2 { // its function went on failing while it ran
		out = append(out, outage{t.file, &state.Lane{}, t.incident, t.incident}.untilRepaired(r)...)
	}
	return out
}

// stated is a lead that an error names. Of equal ones the first counts, because a program fails in many words.
func stated(thing string, text msg.Text, seen ...analyze.Evidence) cause.Lead {
	return cause.Lead{Things: []string{thing}, Basis: cause.Named, Grounds: report.GroundsNamed, Joint: true, Text: text, Evidence: published(seen...)}
}

func inferred(thing string, text msg.Text, seen ...analyze.Evidence) cause.Lead {
	l := stated(thing, text, seen...)
	l.Basis, l.Grounds = cause.Inferred, report.GroundsElimination
	return l
}

func measured(text msg.Text, seen ...report.Evidence) cause.Lead {
	return cause.Lead{Basis: cause.Inferred, Grounds: report.GroundsMeasured, Joint: true, Text: text, Evidence: seen}
}

func published(seen ...analyze.Evidence) []report.Evidence { return state.Published(seen) }
