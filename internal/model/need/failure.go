package need

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/model/component"
	"coldplane/internal/model/episode"
	"coldplane/internal/model/syserr"
)

// A Failure is an error that has not ended: one in a log, or that of a measurement.
type Failure struct {
	syserr.Error
	Text        string
	First, Last time.Time // zero if not known
	Evidence    analyze.Evidence

	pause    time.Duration // between its occurrences
	fatal    bool          // the component exited with it
	measured bool          // by the collector
	starting bool          // the kubelet or the runtime had it while starting the component
}

// Starting reports an error of the kubelet or the runtime at the start of the component.
func (f Failure) Starting() bool { return f.starting }

// Gist is the innermost part of its text.
func (f Failure) Gist() string { return syserr.Gist(f.Text) }

// earlySteps are the steps of a connection or request, in order. A failure at an earlier one says more.
var earlySteps = []syserr.Step{syserr.Proxy, syserr.Resolve, syserr.Route, syserr.Listen, syserr.CRI, syserr.TLS,
	syserr.Authentication, syserr.Fairness, syserr.Authorization, syserr.Admission, syserr.Storage, syserr.Answer, ""}

func (f Failure) tellsMore(than Failure) bool {
	return cmp.Or(cmp.Compare(slices.Index(earlySteps, than.Step), slices.Index(earlySteps, f.Step)), f.Last.Compare(than.Last)) > 0
}

func logged(s *logs.Stream, l scan.Line, text string) Failure {
	return Failure{Error: syserr.Parse(text), Text: text, First: l.Time, Last: l.Time, Evidence: analyze.Evidence{Ref: s.Ref(l.Number, l.Offset), Excerpt: l.Excerpt}}
}

func repeated(s *logs.Stream, t scan.Template) Failure {
	f := logged(s, t.Last, t.Last.Text())
	f.First, f.pause = t.First.Time, episode.Repeated(s, t).Pause
	return f
}

// failures are those of the client's logs, of its starts and of the collector's probes.
func (c client) failures() []Failure {
	return slices.Concat(c.lastWords(), c.currentErrors(), c.failedStarts(), c.failedProbes())
}

// runs returns the logs of the client's latest run and of the last one that ended; either may be nil.
func (c client) runs() (latest, ended *logs.Run) {
	switch {
	case c.status == nil || c.logs == nil:
	case c.name == component.Runtime:
		for _, latest = range c.logs.Runs(signature.Containerd) {
			if latest.Ended() {
				ended = latest
			}
		}
	default:
		l, _ := c.status.Latest()
		e, _ := c.status.LastEnded()
		latest, ended = l.Log, e.Log
	}
	return latest, ended
}

// lastMoments is how long before its exit an error may have to do with it.
const lastMoments = 20 * time.Second

// lastWords are the errors with which a component that does not work ended its last run.
func (c client) lastWords() (out []Failure) {
	latest, run := c.runs()
	if c.status == nil || c.status.Paused != 0 || c.status.Service != nil && c.status.Service.Stopped() {
		return nil
	}
	if c.name == component.Runtime && c.broken() && c.logs != nil {
		if all := c.logs.Fatal(signature.Containerd); len(all) > 0 {
			if l := all[len(all)-1]; run == nil || !l.Time.Before(run.From) {
				out = append(out, fatal(l.Stream, l.Line, l.Text()))
			}
		}
	}
	var words *logs.LastWords
	switch ended, _ := c.status.LastEnded(); {
	case latest != nil && latest.Failed() && (latest != run || !c.broken() && c.end(latest.Stream).Sub(latest.To) < 5*time.Second): // it ended while the node was collected
		run, words = latest, latest.Words
	case run == nil, c.name != component.Runtime && !ended.Failed():
		return out
	case c.broken() && (run == latest || c.status.Restarting || c.name == component.Runtime):
		if words = run.Words; ended.Log == run {
			words = ended.Words()
		}
	case c.end(run.Stream).Sub(run.To) < time.Minute: // a new process waits out the Lease before it is refused too
		return slices.DeleteFunc(lastErrors(run), func(f Failure) bool { return f.Step != syserr.Admission && f.Step != syserr.Fairness })
	default:
		return nil
	}
	if words != nil && !words.Orderly {
		f := fatal(run.Stream, words.Line, words.Text)
		if _, ok := c.status.LastEnded(); ok {
			first, _ := c.status.FirstFailure()
			f.First = first.EndedAt()
		}
		out = append(out, f)
		// Behind a bare timeout, the line before it names what did not answer.
		if l := words.Earlier; l != nil && run.To.Sub(l.Time) <= lastMoments {
			out = append(out, fatal(run.Stream, *l, l.Text()))
		}
	}
	return slices.Concat(out, lastErrors(run), exhausted(run, run.To))
}

func fatal(s *logs.Stream, l scan.Line, text string) Failure {
	f := logged(s, l, text)
	f.fatal = true
	return f
}

// lastErrors are those that a run repeated just before its end.
func lastErrors(run *logs.Run) (out []Failure) {
	for _, t := range run.Errors {
		if run.To.Sub(t.Last.Time) <= lastMoments && t.Count > 1 {
			out = append(out, repeated(run.Stream, t))
		}
	}
	return out
}

// exhausted finds among a run's last lines, whatever their level, that it has run out of something.
func exhausted(run *logs.Run, end time.Time) (out []Failure) {
	for _, l := range slices.Backward(run.Stream.Result.Tail) {
		if l.Time.Before(run.From) || end.Sub(l.Time) > lastMoments || l.Time.After(end) || l.Signer != 0 && l.Signer&run.Program == 0 {
			continue
		}
		if text := l.Text(); syserr.Exhausted(text) {
			return []Failure{logged(run.Stream, l, text)}
		}
	}
	return nil
}

// end is the end of the node's evidence, on the clock of a log.
func (n *node) end(s *logs.Stream) time.Time {
	if s.Result.ZoneAssumed {
		return n.logs.EndLike(s)
	}
	return n.health.End
}

// currentErrors are those that the running process repeats up to the end of the evidence.
func (c client) currentErrors() (out []Failure) {
	run, _ := c.runs()
	if run == nil || run.Ended() || run.Stream.Open || c.status.Paused != 0 {
		return nil
	}
	end := c.end(run.Stream)
	for _, t := range run.Errors {
		e := episode.Repeated(run.Stream, t)
		if t.Count < 2 || e.Last.IsZero() || end.Sub(e.Last) > max(lastMoments, min(e.Pause*5/2, 5*time.Minute)) && !mirrorPod(t.Last.Text()) {
			continue
		}
		f := repeated(run.Stream, t)
		e.Reason, e.Component, e.Retried = f.Reason, c.name, true
		if !c.judge.Of(e).Over() && !(c.name == component.Kubelet && podError.MatchString(syserr.Unquote(f.Text))) {
			out = append(out, f)
		}
	}
	if !end.IsZero() {
		out = append(out, exhausted(run, end)...)
	}
	return out
}

// failedProbes are the collector's probes that failed at an address which the client is configured to dial.
func (c client) failedProbes() (out []Failure) {
	for i, t := range c.probes.Items {
		address := addressOf(t.URL)
		rung := slices.IndexFunc(t.Rungs, func(r hostfacts.Rung) bool { return !r.OK && r.Status == 0 })
		if rung < 0 || !c.dials(t, address) {
			continue
		}
		r := t.Rungs[rung]
		f := Failure{Error: syserr.Parse(r.Error), Text: r.Error, Last: r.At, measured: true,
			Evidence: analyze.Evidence{Ref: c.probes.Refs[i], Excerpt: t.URL + " " + r.Step + ": " + r.Error}}
		if f.Server = address; f.Step == syserr.Answer && r.Step == "tcp" {
			f.Step = syserr.Route
		}
		if f.Step != syserr.TLS { // the collector has credentials of its own
			out = append(out, f)
		}
	}
	return append(out, c.kubeletProbes()...)
}

func (c client) dials(t hostfacts.Target, address string) bool {
	switch t.Name {
	case hostfacts.TargetKubelet:
		return c.name == component.APIServer
	case hostfacts.TargetProbe:
		return c.name == component.Kubelet
	}
	return c.settingFor(address) != nil
}

// kubeletProbes are the probes of the node's static pods that could not connect, by the stored events.
func (c client) kubeletProbes() (out []Failure) {
	unprobed := func(o client) bool { return c.probed(o.probeAddress()) == nil }
	if c.name != component.Kubelet || !c.health.Serving || len(c.sockets.Items) == 0 || !slices.ContainsFunc(c.staticPods(), unprobed) {
		return nil
	}
	set := c.all.objects()
	if set == nil {
		return nil
	}
	for _, e := range set.EventsIn("kube-system").Items {
		if e.Value.Probe == "" || e.Value.Host != c.Name || e.Value.Count < 3 || c.health.End.Sub(e.Value.Last) > lastMoments {
			continue
		}
		f := Failure{Error: syserr.Parse(e.Value.Probe), Text: e.Value.Probe, First: e.Value.First, Last: e.Value.Last, Evidence: analyze.Evidence{Ref: e.Ref, Excerpt: e.Value.Probe}}
		if strings.Contains(f.Text, "while waiting for connection") {
			f.Step = syserr.Route
		}
		if f.Step == syserr.Listen || f.Step == syserr.Route {
			out = append(out, f)
		}
	}
	return out
}
