package propose

import (
	"path"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/internal/diagnosis/cause"
	"coldplane/internal/diagnosis/observe"
	"coldplane/internal/diagnosis/state"
	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/internal/model/event"
	"coldplane/internal/model/oom"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// Who stopped or replaced the process of a past outage, and what ended it.

func (t outage) ofProcesses() []cause.Lead {
	all := []cause.Lead{t.probesFiltered(), t.blocked()}
	if t.absent() {
		all = append(all, t.killed(), t.stopped())
	}
	return slices.DeleteFunc(all, func(l cause.Lead) bool { return l.Text == "" })
}

// killed holds if systemd killed the process, or the kernel did when its outage began.
func (t outage) killed() (l cause.Lead) {
	var seen []analyze.Evidence
	onset := state.Around(t.From, change.OnsetError, change.OnsetError)
	for _, x := range t.Processes {
		if x.Run.Log != nil && x.Run.Log.Result == "oom-kill" && x.Ended && onset.Has(x.To) {
			seen = append(seen, x.End)
		} else if x.Run.Log != nil && (x.Run.Log.Result == "watchdog" || x.Run.Log.Result == "timeout" && x.Asked.IsZero()) && t.Has(x.To) {
			l = measured(msg.Sprintf("systemd killed %s, with the result %q.", t.Name(), x.Run.Log.Result), published(x.End)...)
		}
	}
	kills, _ := oom.OnNode.Get(t.file.Engine.Ctx(t.Host.Node)) // always there
	for _, at := range kills.Of(state.Emitter(t.Component).String()) {
		if at.Says(event.OOMKilled) && onset.Has(t.Host.At(at.Time)) {
			seen = append(seen, at.See())
		}
	}
	if seen != nil {
		l = measured(msg.Sprintf("The kernel killed %s, because it had reached its memory limit or the node had no memory left (OOM).", t.Name()), published(seen...)...)
		l.Basis = cause.Cited
	}
	return l
}

// stopped holds if a component was told to stop, and nothing tried to start it.
func (t outage) stopped() (none cause.Lead) {
	i := slices.IndexFunc(t.Processes, func(x state.Process) bool {
		return (x.Watched || x.Pod == "") && x.Ended && !x.Asked.IsZero() && state.Around(t.From, state.Lag, state.Lag).Has(x.To)
	})
	if i < 0 || i+1 == len(t.Processes) || t.Processes[i+1].Since.After(t.Processes[i].To) || t.Processes[i+1].From.Sub(t.Processes[i].To) < t.Length()/2 {
		return none
	}
	x, next := t.Processes[i], t.Processes[i+1]
	l := measured(msg.Sprintf("The service of %s was stopped.", t.Name()), published(x.End)...)
	l.Acts = []cause.Act{{At: x.Asked, Part: report.PartChange, Text: msg.Sprintf("%s was told to stop.", t.Component), Evidence: x.End},
		{At: next.From, Part: report.PartRepair, Text: msg.Sprintf("%s was started.", t.Component), Evidence: next.Start}}
	tried := func(f observe.Failure) bool {
		return f.Starting() && f.Component == t.Component && state.During(f).Near(state.Period{From: x.To, To: next.From}, 0)
	}
	written, known := t.manifestWritten()
	switch {
	case x.Pod != "" && slices.ContainsFunc(t.Host.Failures, tried):
		return none
	case known && x.Pod != next.Pod && state.Around(x.Asked, state.Retry, state.Instant).Has(written.Time) && t.endedWith(next):
		l.Text = msg.Sprintf("%s on %s was changed, and the kubelet took %s to restart %s.", t.manifest(), t.Node, msg.Duration(next.From.Sub(x.Asked)), t.Component)
		l.Things, l.Acts = []string{t.manifest()}, l.Acts[1:]
	case x.Pod != "" && !(known && t.spans(written)) && !t.leftStopped(x, next):
		return none
	case x.Pod != "": // the kubelet stops a static pod without a successor only if it has no manifest for it
		l.Text = msg.Sprintf("The kubelet stopped %s, because its manifest was missing or invalid.", t.Name())
		l.Acts[0].Text = msg.Sprintf("%s was removed or made invalid.", t.manifest())
		if known && t.spans(written) { // that is the repair
			l.Acts = l.Acts[:1]
		}
		if errs := t.newErrors(func(f observe.Failure) bool { return strings.Contains(f.Evidence.Excerpt, t.manifest()) }); errs != nil {
			l.Text, l.Evidence = msg.Sentences(l.Text, msg.Sprintf(`The error was "%s".`, errs[0].Gist())), published(errs[0].Evidence, x.End)
		}
	case !x.Watched || x.Container != "": // nothing says that a service runs it
		l.Text = msg.Sprintf("The process of %s was told to stop.", t.Name())
	}
	return l
}

func (t outage) manifest() string { return string(t.Component) + ".yaml" }

// manifestWritten returns the last write of the component's manifest.
func (t outage) manifestWritten() (report.Event, bool) {
	for _, e := range slices.Backward(t.file.Changes) {
		if isEdit(e) && e.Change.Type == change.Manifest && e.Change.Action != "deleted" && e.Node == t.Node && e.Component == t.Component {
			return e, true
		}
	}
	return report.Event{}, false
}

// endedWith reports that the start of a process was all that the incident waited for.
func (t outage) endedWith(x state.Process) bool {
	return !x.Brief() && t.Length() <= providerDelay && t.incident.To.Sub(x.From) <= providerDelay
}

// leftStopped reports that a kubelet and a runtime which ran left a pod stopped, and then started the same version
// in a new sandbox. A manifest that is moved away and back keeps its time, so this is its only trace.
func (t outage) leftStopped(x, next state.Process) bool {
	ran := func(of report.ComponentName) bool {
		l := t.Host.Lane(of)
		return l != nil && l.RanThrough(state.Around(x.Asked, state.Instant, state.Shortest))
	}
	return x.Pod == next.Pod && ran(component.Kubelet) && ran(component.Runtime) &&
		slices.ContainsFunc(t.Host.Sandboxes, func(s state.Sandbox) bool {
			return s.UID == x.Pod && state.Around(next.From, state.Retry, 0).Has(s.Started)
		})
}

// editedPod returns the new version of a static pod with which the outage began.
func (t outage) editedPod() (edited state.Sandbox, ok bool) {
	all := slices.DeleteFunc(slices.Clone(t.Host.Sandboxes), func(s state.Sandbox) bool { return !s.Runs(t.Component) })
	first := slices.IndexFunc(all, func(s state.Sandbox) bool { return !s.Started.Before(t.From.Add(-2 * state.Instant)) })
	stoppedFirst := slices.ContainsFunc(t.Processes, func(x state.Process) bool { return state.Around(t.From, state.Instant, state.Instant).Has(x.Asked) })
	if first < 0 || !t.Has(all[first].Started.Add(2*state.Instant)) || all[first].Started.Sub(t.From) > state.Lag && !stoppedFirst {
		return edited, false
	}
	edited, before := all[first], t.PodAt(t.From.Add(-2*state.Instant))
	return edited, before != "" && edited.UID != "" && before != edited.UID
}

// manifestReplaced holds if another version of a static pod ran for just the time of the outage.
func (t outage) manifestReplaced() []cause.Lead {
	edited, ok := t.editedPod()
	if !ok || t.PodAt(t.To.Add(state.Instant)) == edited.UID || t.mendedElsewhere() {
		return nil
	}
	file := t.manifest()
	l := cause.Lead{IsChange: true, Basis: cause.Onset, Grounds: report.GroundsOnset, Things: []string{file}, Evidence: published(edited.Evidence),
		Text: msg.Sprintf("%s on %s was changed, and %s did not work until it was changed again.", file, t.Node, t.Component),
		Acts: []cause.Act{{At: t.From, Part: report.PartChange, Text: msg.Sprintf("The kubelet replaced %s, because its manifest had changed.", t.Component), Evidence: edited.Evidence}}}
	probes := slices.DeleteFunc(t.file.ProbeFailures(t.Lane), func(f observe.Failure) bool {
		return strings.HasPrefix(f.Text, "Readiness") || f.Count <= 2 || !t.Near(state.During(f), 0)
	})
	restarted := func(x state.Process) bool {
		return x.Pod == edited.UID && x.Brief() && !x.Asked.IsZero() && x.To.Before(t.To.Add(-state.Shortest))
	}
	if len(probes) > 0 && slices.ContainsFunc(t.Processes, restarted) {
		probe := slices.MaxFunc(probes, func(a, b observe.Failure) int { return a.Count - b.Count })
		l.Text, l.Evidence = msg.Sentences(l.Text, msg.Sprintf("The kubelet kept restarting it: %s.", probe.Summary())), published(edited.Evidence, probe.Evidence)
	}
	return []cause.Lead{l}
}

// mendedElsewhere reports that another file of the component was changed at the end of the outage. Its manifest
// may then have been written only to restart it.
func (t outage) mendedElsewhere() bool {
	errs := t.lastWords()
	written, known := t.manifestWritten()
	for _, e := range t.repairs(errs) {
		if slices.ContainsFunc(errs, func(f observe.Failure) bool { return slices.Contains(e.Change.Names, f.Path) }) { // its own error names that file
			return true
		}
		if known && e.Component == t.Component && e.Time.Sub(written.Time).Abs() <= state.Shortest { // either may have helped
			return true
		}
	}
	return false
}

// rivalRepair returns the write of an edited manifest, if nothing tells whether that or another change ended the outage.
func (t outage) rivalRepair() []report.Event {
	written, known := t.manifestWritten()
	if _, edited := t.editedPod(); !edited || !known || !t.spans(written) || !t.mendedElsewhere() {
		return nil
	}
	return []report.Event{written}
}

// spans reports a change during the outage that was not its start.
func (t outage) spans(e report.Event) bool {
	return e.Time.Sub(t.From) > change.OnsetError && (e.Time.Sub(t.To) <= change.OnsetError || e.Change.Type == change.Object) && e.Time.Sub(t.incident.To) <= state.Instant
}

// gates are the components of the objects that can refuse a request at each step.
var gates = map[syserr.Step]components{
	syserr.Authorization: {component.RBAC}, syserr.Fairness: {component.APIServer}, syserr.Admission: {component.Extensions, component.Cluster},
}

// repairs returns the changes during the outage to the component, to what starts it, and to the objects that can give its errors.
// People also touch a manifest only to restart its pod.
func (t outage) repairs(errs []observe.Failure) (out []report.Event) {
	tried := errs != nil || slices.ContainsFunc(t.Processes, func(x state.Process) bool { return x.Brief() && t.Has(x.From) })
	for _, e := range slices.Concat(t.file.Changes, t.file.Machine) {
		if !isEdit(e) || !t.spans(e) || e.Change.Type == change.Manifest || e.Change.Type == change.Restore {
			continue
		}
		promptly := t.To.Sub(e.Time) <= state.Retry
		starter := (e.Component == component.Kubelet || e.Component == component.Runtime) && (t.Component == component.Kubelet || t.absent())
		fits := e.Node == t.Node && (e.Component == t.Component || e.Component == "" && tried || starter || e.Component == component.Host && promptly)
		if e.Change.Type == change.Object {
			fits = slices.ContainsFunc(errs, func(f observe.Failure) bool { return slices.Contains(gates[f.Step], e.Component) }) ||
				t.Host == nil && promptly && !t.file.Failed(report.FunctionAPI, t.Period)
		}
		if fits && t.To.Sub(e.Time) <= ownDelay+state.Shortest {
			out = append(out, e)
		}
	}
	return out
}

// untilRepaired holds if the outage ended with the changes of one moment.
func (t outage) untilRepaired(r cause.Root) (out []cause.Lead) {
	var errs []observe.Failure
	var rival []report.Event
	who := component.Provides(r.Component)
	if t.Host != nil {
		who, errs, rival = t.Name(), append(t.lastWords(), t.lastingErrors()...), t.rivalRepair()
	}
	all := append(t.repairs(errs), rival...)
	if reason.ClassOf(r.Reason) == reason.Quota || len(errs) > 0 && errs[0].Step == syserr.Storage { // no change of a client makes room
		all = slices.DeleteFunc(all, func(e report.Event) bool { return e.Component != component.Etcd })
	}
	if len(all) == 0 || len(errs) > 0 && errs[0].Unanswered() && t.To.Sub(all[len(all)-1].Time) > state.Lag {
		return nil
	}
	l := cause.Lead{IsChange: true, Basis: cause.Repair, Grounds: report.GroundsOnset}
	var texts []msg.Text
	for _, e := range all {
		if all[len(all)-1].Time.Sub(e.Time) <= state.Shortest && len(texts) < 3 { // earlier ones did not help
			what := msg.Plain(e.Text)
			if e.Change.Fields != nil && e.Change.Names != nil { // its fields show it as repaired
				what = msg.Sprintf("%s written", e.Change.Names[0])
			}
			texts, l.Things, l.Evidence = append(texts, what), append(l.Things, e.Change.Names...), append(l.Evidence, *e.Ref)
		}
	}
	l.Text, l.Detail = msg.Sprintf("The failure of %s lasted until this change: %s.", who, msg.Join(texts, "; ")), msg.Sprintf("That ended with this change: %s.", msg.Join(texts, "; "))
	if certs := slices.DeleteFunc(slices.Clone(l.Things), func(name string) bool { return path.Ext(name) != ".crt" }); len(certs) > 2 {
		l.Text = msg.Sprintf("The failure of %s lasted until %d certificates were replaced, such as %s.", who, len(certs), certs[0])
		l.Detail = msg.Sprintf("That ended when %d certificates were replaced, such as %s.", len(certs), certs[0])
	}
	if len(errs) > 0 {
		l.Text, l.Evidence = msg.Sentences(l.Text, msg.Sprintf(`The error was "%s".`, errs[0].Gist())), append(published(errs[0].Evidence), l.Evidence...)
	}
	return []cause.Lead{l}
}
