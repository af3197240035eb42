package health

import (
	"slices"
	"strings"
	"time"

	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/diagnosis/observe/over"
	"coldplane/internal/diagnosis/observe/process"
	"coldplane/internal/model/component"
)

// runs returns the runs of a component.
func (e *evidence) runs(name string, by signature.Emitter) process.Runs {
	var logged []*logs.Run
	if e.logs != nil {
		logged = e.logs.Runs(by)
	}
	if e.runtime == nil {
		return process.Pair(nil, logged)
	}
	return process.Pair(e.runtime.Of(name), logged)
}

// failing finds what shows that a component does not work although its process exists.
func (e *evidence) failing(s *Status) Interval {
	run, ok := s.Latest()
	if !ok || run.Ended() {
		return Interval{}
	}
	in := Interval{State: Failing, From: run.Began(), Source: Logs, Ref: run.Ref()}
	age := e.judge.Age(run)
	switch {
	case s.Restarting:
		in.Text = "starting again after a failed run"
		return in
	case len(s.Errors) == 0:
	case run.Log.Started && !run.Log.Ready && age > 30*time.Second && !run.Log.Stream.File.Elided && s.awaited(run.Log):
		in.Text = "has not become ready and keeps logging errors"
		if began := errorsBegan(s.Errors); s.standsBy() && began.Sub(in.From) > process.Starting {
			in.From = began
		}
		return in
	case s.Component == component.APIServer:
		if out := e.logs.StoreOutage(); len(out) > 0 && out[len(out)-1].Open && out[len(out)-1].To.Sub(out[len(out)-1].From) > 20*time.Second {
			in.Text, in.From, in.Ref = "cannot use etcd", out[len(out)-1].From, out[len(out)-1].End.Ref()
			return in
		}
	}
	return Interval{}
}

// awaited reports whether a run that works would have said by now that it is ready.
// A standby never says so: there the errors must show that it cannot use the API.
func (s *Status) awaited(r *logs.Run) bool {
	switch s.Component {
	case component.Etcd, component.APIServer:
		return true
	case component.Server:
		return r.Stream.Result.Server == "k3s"
	case component.ControllerManager:
		return slices.ContainsFunc(s.Errors, over.Hinders)
	case component.Scheduler: // it also waits until it has listed every type
		return slices.ContainsFunc(s.Errors, func(t scan.Template) bool { return over.Hinders(t) || strings.HasPrefix(t.Last.Caller, "reflector.go") })
	}
	return false
}

// persistentErrors returns those that the latest run keeps logging, the most frequent first.
func (e *evidence) persistentErrors(s *Status) (out []scan.Template) {
	// A provider's restart causes fewer errors, for less long.
	const several, flood, long = 3, 50, 20 * time.Second
	run, _ := s.Latest()
	if run.Log == nil || run.Ended() {
		return nil
	}
	for _, t := range run.Log.Errors {
		lasting := t.Count >= several && t.Last.Time.Sub(t.First.Time) >= long
		if persists := lasting || t.Count >= flood; persists && e.judge.Repeats(s.Component, run.Log, t) {
			out = append(out, t)
		}
	}
	slices.SortStableFunc(out, func(a, b scan.Template) int { return b.Count - a.Count })
	return out
}

// history is the intervals of the runs that have ended.
func (e *evidence) history(s *Status) (out []Interval) {
	for _, r := range s.Runs {
		if !r.Ended() {
			continue
		}
		in := Interval{State: Up, From: r.Began(), Source: Logs, Text: "ran", Ref: r.Ref()}
		if r.Container != nil {
			in.Source = Runtime
		}
		if r.Failed() && !r.Began().IsZero() && r.EndedAt().Sub(r.Began()) <= process.Starting && (r.Log == nil || !r.Log.Ready || r.Attempt() > 0) {
			in.State, in.Text = Failing, "started and failed"
		}
		out = append(out, in, Interval{State: Down, From: r.EndedAt(), Source: in.Source, Text: "exited", Ref: in.Ref})
	}
	return out
}

// standsBy reports a component that never becomes ready while another one leads, and may have worked until its errors began.
func (s *Status) standsBy() bool {
	return s.Component == component.ControllerManager || s.Component == component.Scheduler
}

// errorsBegan is the start of the longest streak that goes on.
func errorsBegan(errs []scan.Template) (began time.Time) {
	for _, t := range errs {
		if all := t.Streaks(); len(all) > 0 && (began.IsZero() || all[len(all)-1].First.Before(began)) {
			began = all[len(all)-1].First
		}
	}
	return began
}
