package propose

import (
	"cmp"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/diagnosis/cause"
	"coldplane/internal/diagnosis/observe"
	"coldplane/internal/diagnosis/observe/over"
	"coldplane/internal/diagnosis/state"
	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/msg"
)

// What the states of both ends of a connection leave as the cause of a past outage.

// otherEnd returns the zero Lead unless the provider ran while a connection to it failed.
func (t outage) otherEnd(f observe.Failure) (l cause.Lead) {
	provider, socket := t.file.Provider(f), strings.HasPrefix(f.Server, "/")
	configured := provider != nil // with that address, even now
	if needed, _ := over.Provider(t.Component); socket {
		provider = t.Host.Lane(component.Runtime)
	} else if !configured && f.Server != "" {
		provider = t.Host.Lane(cmp.Or(needed, component.APIServer))
	}
	if provider == nil {
		return l
	}
	var text msg.Text
	ran, worked := provider.RanThrough(state.During(f).Within(t.Period)), provider.RanThrough(t.Inner()) || provider.Broken(t.Inner()) == nil
	switch elsewhere, seen := t.runtimeSocket(); {
	case configured && ran && f.Step == syserr.Answer:
		return t.hung(provider, f.Evidence)
	case configured && !socket && ran && provider.Host != t.Host && f.Step == syserr.Route:
		text = msg.Sprintf("A packet filter or the network kept %s from reaching %s, where %s ran: %s.", t.Name(), f.Server, provider.Name(), f.Gist())
	case configured && !socket && ran:
		text = msg.Sprintf("A packet filter kept %s from reaching %s, where %s ran: %s.", t.Name(), f.Server, provider.Name(), f.Gist())
	case configured && !socket, !worked:
	case f.Step == syserr.Listen:
		text = msg.Sprintf("Nothing listened at %s, which %s called, while %s ran.", f.Server, t.Name(), provider.Name())
		if socket && elsewhere != "" && strings.TrimPrefix(elsewhere, "/var") != strings.TrimPrefix(f.Server, "/var") {
			return inferred(f.Server, msg.Sentences(text, msg.Sprintf("It listened at %s.", elsewhere)), f.Evidence, seen)
		}
	case t.repairs([]observe.Failure{f}) != nil:
		text = msg.Sprintf("%s could not reach %s through %s, which may be a load balancer: %s.", t.Name(), provider.Name(), f.Server, f.Gist())
	}
	return inferred(f.Server, text, f.Evidence)
}

// runtimeSocket is where the runtime had last said that it listens, or "".
func (t outage) runtimeSocket() (string, analyze.Evidence) {
	for _, at := range slices.Backward(t.Host.Logs.Events(signature.Containerd, event.Listening)) {
		if socket := at.Value("address"); t.Host.At(at.Time).Before(t.Inner().From) && strings.HasSuffix(socket, ".sock") {
			return socket, at.See()
		}
	}
	return "", analyze.Evidence{}
}

// probesFiltered holds if the kubelet could not connect to a process on its own node that ran all the time.
func (t outage) probesFiltered() (l cause.Lead) {
	for _, f := range t.file.ProbeFailures(t.Lane) {
		blocked := f.Step == syserr.Route || f.Step == syserr.Listen && f.Length() >= state.Shortest
		if blocked && t.Has(f.First) && f.Server != "" && t.RanThrough(state.Around(f.First, state.Shortest/2, f.Length())) {
			return inferred(f.Server, msg.Sprintf("A packet filter kept the kubelet's probes from reaching %s, where %s ran: %s.", f.Server, t.Name(), f.Gist()), f.Evidence)
		}
	}
	return l
}

// hung holds if a process that others waited for logged nothing at all, and then went on.
func (t outage) hung(l *state.Lane, seen ...analyze.Evidence) (none cause.Lead) {
	// The kernel still accepts the connections of a frozen server. One that a packet filter cuts off is as silent.
	if l.Component == component.APIServer && !slices.ContainsFunc(slices.Concat(l.Host.Failures, t.file.ProbeFailures(l)), func(f observe.Failure) bool {
		return t.Near(state.During(f), 0) && strings.Contains(f.Text, "TLS handshake timeout") && (f.Server == "" || t.file.Provider(f) == l)
	}) {
		return none
	}
	silent := state.Period{From: t.From.Add(change.OnsetError)}
	if slices.ContainsFunc(l.Processes, func(x state.Process) bool { return x.Pod != "" && x.Has(silent.From) && x.Run.Log == nil }) {
		return none // its log is gone, which is no silence
	}
	for _, s := range l.Host.Logs.Of(state.Emitter(l.Component)) {
		for _, active := range s.Result.Activity {
			if from := l.Host.At(active.From); l.Host.At(active.To).After(silent.From) && (silent.To.IsZero() || from.Before(silent.To)) {
				silent.To = from
			}
		}
	}
	if silent.Length() < state.Shortest*2/3 || !state.Around(t.To, state.Shortest/2, state.Retry).Has(silent.To) || !l.RanThrough(silent.Inner()) {
		return none
	}
	return frozen(l, state.FewLines(seen, l.At(silent.From).Evidence))
}

// blocked holds if the component itself hung. A kubelet that sent its heartbeats ran, so it was waiting for the runtime.
func (t outage) blocked() (none cause.Lead) {
	if t.Component != component.Kubelet || slices.ContainsFunc(t.Broken(t.Period), func(s state.Span) bool { return s.Text == state.NoHeartbeat }) {
		return t.hung(t.Lane)
	}
	runtime, last := t.Host.Lane(component.Runtime), t.At(t.To.Add(-state.Instant))
	if runtime == nil || last.Text != state.WasBlocked || t.Length() <= state.GracePeriod+change.OnsetError {
		return none
	}
	for _, at := range t.Host.Logs.Events(signature.Kubelet, reason.NodeStatusStale) {
		if state.Around(t.To, state.Retry, state.Retry).Has(t.Host.At(at.Time)) && strings.Contains(at.Value("condition")+at.Excerpt(), "container runtime is down") && runtime.RanThrough(t.Period) {
			return frozen(runtime, append([]analyze.Evidence{at.See()}, last.Evidence...))
		}
	}
	return t.hung(runtime, last.Evidence...)
}

func frozen(l *state.Lane, seen []analyze.Evidence) cause.Lead {
	out := inferred("", msg.Sprintf("The process of %s was frozen or blocked. It did not exit, but it did not answer.", l.Name()), seen...)
	out.At = l.Subject
	return out
}
