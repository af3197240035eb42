package health

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"coldplane/analyze/cri"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
)

// A Run is one process of a component, as the runtime, its log or both show it.
type Run struct {
	Container *cri.Container // nil when the runtime does not report it
	Log       *logs.Run      // nil when its log is not in the evidence
}

// Began is when it started; zero when not known.
func (r Run) Began() (t time.Time) {
	if r.Container != nil {
		t = r.Container.Began()
	}
	if r.Log != nil {
		t = cmp.Or(t, r.Log.From)
	}
	return t
}

// Ended reports whether it is known to have ended.
func (r Run) Ended() bool {
	if r.Container != nil {
		return r.Container.State == cri.Exited
	}
	return r.Log.Ended()
}

// EndedAt is when it ended; zero when not known.
func (r Run) EndedAt() (t time.Time) {
	if r.Container != nil {
		t = r.Container.FinishedAt
	}
	if w := r.Words(); w != nil {
		t = cmp.Or(t, w.Line.Time)
	}
	if r.Log != nil {
		t = cmp.Or(t, r.Log.To)
	}
	return t
}

// ExitCode is its exit code, or -1.
func (r Run) ExitCode() int {
	switch {
	case r.Container != nil && r.Container.ExitCode != nil:
		return *r.Container.ExitCode
	case r.Log != nil && r.Log.ExitCode != nil:
		return *r.Log.ExitCode
	}
	return -1
}

// Attempt is how often the kubelet had restarted its container before, or -1.
func (r Run) Attempt() int {
	if r.Container != nil {
		return r.Container.Attempt
	}
	return r.Log.Stream.Attempt
}

// Pod is the UID of its pod, or "".
func (r Run) Pod() string {
	if r.Container != nil {
		return cmp.Or(r.Container.PodUID, r.Container.Sandbox)
	}
	return r.Log.Stream.PodUID
}

// Words are its last words; nil if it has not ended or left none.
func (r Run) Words() *logs.LastWords {
	switch {
	case r.Log == nil || !r.Ended() || r.Terminated():
		return nil
	case r.gaveUp():
		return r.Log.Exit()
	}
	return r.Log.Words
}

// gaveUp reports a container that exited with an error and was not killed by a signal. klog.Fatal exits with 255.
func (r Run) gaveUp() bool {
	code := r.ExitCode()
	return r.Container != nil && code != 0 && (code < 128 || code == 255) && !r.Terminated()
}

// Terminated reports a container that was ended from outside although its exit code does not say so.
// A Go program without a handler for SIGTERM, such as kube-controller-manager, exits with 2 as a
// container's first process; a panic does too, but leaves its stack. After a power cut the runtime
// gives 255 to what was running.
func (r Run) Terminated() bool {
	switch code := r.ExitCode(); {
	case r.Container == nil:
		return false
	case code == 2 && r.Log != nil && r.Log.Started && !r.Log.Stream.Open && r.Log.Program != signature.Etcd:
		w := r.Log.Words
		return w == nil || w.Reason != reason.Panic && w.Line.Level != 'F' && w.Line.Level != 0 && !w.Line.Usage
	default:
		return code == 255 && r.Container.Reason == "Unknown"
	}
}

// Failed reports whether it ended other than on request.
func (r Run) Failed() bool {
	if !r.Ended() || r.Terminated() {
		return false
	}
	if code := r.ExitCode(); r.Container != nil && (code == 0 || code == 137 || code == 143 || r.Words() == nil) {
		return code != 0
	}
	return r.Log.Failed() || r.Log.Words == nil && r.Words() != nil
}

// Crashed is Failed for a run whose exit code or last words are known.
func (r Run) Crashed() bool {
	return r.Failed() && (r.ExitCode() > 0 || r.Log != nil && r.Log.Failed())
}

// runs pairs the containers of a component with the runs of its logs.
func (e *evidence) runs(name string, by signature.Emitter) (out []Run) {
	var logged []*logs.Run
	if e.logs != nil {
		logged = e.logs.Runs(by)
	}
	if e.runtime != nil {
		for _, c := range e.runtime.Of(name) { // newest first
			if c.State == cri.Unknown || c.State == cri.Created {
				continue
			}
			r := Run{Container: c}
			if i := wrote(c, logged); i >= 0 {
				r.Log = logged[i]
				logged = slices.Delete(logged, i, i+1)
			}
			out = append(out, r)
		}
		slices.Reverse(out)
	}
	listed := len(out)
	var older []Run
	for _, l := range logged {
		if listed == 0 || !l.To.IsZero() && l.To.Before(out[0].Began()) { // the runtime has removed its container
			older = append(older, Run{Log: l})
		}
	}
	return append(older, out...)
}

// wrote finds the run that a container logged: the same ID, or pod and attempt, else the
// latest that may be its own.
func wrote(c *cri.Container, logged []*logs.Run) int {
	found := -1
	for i, r := range slices.Backward(logged) {
		switch s := r.Stream; {
		case s.Container != "" && strings.HasPrefix(c.ID, s.Container), s.PodUID != "" && s.PodUID == c.PodUID && s.Attempt == c.Attempt:
			return i
		case found >= 0:
		case s.Attempt == c.Attempt && (s.PodUID == "" || c.PodUID == "") && s.Container == "", s.Attempt == -1 && (c.State != cri.Running || !r.Ended()):
			found = i
		}
	}
	return found
}

// starting is how long a new run may still end like the one before it.
const starting = 2 * time.Minute

// Latest is the newest run; ok is false if there is none.
func (s *Status) Latest() (r Run, ok bool) {
	if len(s.Runs) == 0 {
		return Run{}, false
	}
	return s.Runs[len(s.Runs)-1], true
}

// LastEnded is the newest run that has ended; ok is false if none has.
func (s *Status) LastEnded() (r Run, ok bool) {
	for _, r := range slices.Backward(s.Runs) {
		if r.Ended() {
			return r, true
		}
	}
	return Run{}, false
}

// FirstFailure is the run with which the latest series of exits began. earlier says that
// the series began before the oldest run in the evidence.
func (s *Status) FirstFailure() (first Run, earlier bool) {
	first, _ = s.LastEnded()
	for i := slices.Index(s.Runs, first); i > 0; i-- {
		// A run that worked for a while separates two series.
		if !s.Runs[i-1].Failed() || !first.Began().IsZero() && first.EndedAt().Sub(first.Began()) > 5*starting {
			return first, false
		}
		first = s.Runs[i-1]
	}
	return first, first.Attempt() > 0 && (first.Began().IsZero() || first.EndedAt().Sub(first.Began()) <= 5*starting)
}

// Restarts is how often it is known to have been restarted.
func (s *Status) Restarts() int {
	r, ok := s.Latest()
	if !ok {
		return 0
	}
	if r.Attempt() >= 0 {
		return r.Attempt()
	}
	return len(s.Runs) - 1
}

// until is the end of the evidence on the clock that a run's times are from.
func (e *evidence) until(r Run) time.Time {
	if r.Container == nil && r.Log.Stream.Result.ZoneAssumed {
		return e.logs.EndLike(r.Log.Stream)
	}
	return e.end
}

// failing finds what shows that a component does not work although its process exists.
func (e *evidence) failing(s *Status) Interval {
	run, ok := s.Latest()
	if !ok || run.Ended() {
		return Interval{}
	}
	in := Interval{State: Failing, From: run.Began(), Source: Logs, Ref: run.ref()}
	age := e.until(run).Sub(run.Began())
	switch {
	case s.Restarting:
		in.Text = "starting again after a failed run"
		return in
	case len(s.Errors) == 0:
	case run.Log.Started && !run.Log.Ready && age > 30*time.Second && !run.Log.Stream.File.Elided && s.awaited(run.Log):
		in.Text = "has not become ready and keeps logging errors"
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
// A standby controller manager never says so: there the errors must show that it cannot use the API.
func (s *Status) awaited(r *logs.Run) bool {
	switch s.Component {
	case component.Etcd, component.APIServer, component.Scheduler:
		return true
	case component.Server:
		return r.Stream.Result.Server == "k3s"
	case component.ControllerManager:
		return reason.ClassOf(logs.Classify(s.Errors[0].Last.Text())) != reason.Unclassified
	}
	return false
}

// repaired reports whether the node's API server answered /readyz, which disproves what the run
// before the latest one ended with: a dependency that did not answer, or its own settings or certificates.
func (e *evidence) repaired(s *Status, prev Run) bool {
	w := prev.Words()
	byItself := w != nil && w.Reason != reason.DiskFull || w == nil && prev.Log != nil && prev.gaveUp()
	if byItself && s.Component == component.APIServer && (!prev.Log.Ready || e.outlived(s, prev)) && e.probed(Interval{}).State == Up {
		return true // it has got further than that run, whatever stopped it
	}
	if w == nil || len(s.Errors) > 0 || e.probed(Interval{}).State != Up {
		return false
	}
	switch class := reason.ClassOf(w.Reason); s.Component {
	case component.APIServer:
		return class.NamesCause() && class != reason.DiskSpace || class == reason.Unavailable || class == reason.Credential
	case component.Etcd:
		return class.NamesCause() && class != reason.DiskSpace
	default:
		run, _ := s.Latest()
		return (lostLease(w) || class.NamesCause()) && run.Log != nil && e.competes(run) || class == reason.Unavailable && !lostLease(w) ||
			class == reason.Credential && run.Log != nil && e.until(run).Sub(run.Began()) > 15*time.Second && e.competes(run)
	}
}

// outlived reports a run that ended within its start, and that the latest one has lasted well beyond.
// An API server logs that it serves before its post-start hooks have run.
func (e *evidence) outlived(s *Status, prev Run) bool {
	const start = 30 * time.Second
	run, _ := s.Latest()
	lasted := prev.EndedAt().Sub(prev.Began())
	return !prev.Began().IsZero() && !run.Began().IsZero() && lasted < start && e.until(run).Sub(run.Began()) > lasted+start
}

// lostLease reports the exit of a leader that could not renew its lease, whatever kept it from that.
func lostLease(w *logs.LastWords) bool {
	return w.Reason == reason.LeaseLost || w.Signature != nil && w.Signature.Reason == reason.LeaseLost
}

// leaseRetry is how soon a client that cannot get at its lease says so again.
const leaseRetry = 5 * time.Second

// competes reports that a client leads, or stands by without an error.
func (e *evidence) competes(run Run) bool {
	end := e.until(run)
	return run.Log.Ready || end.Sub(run.Began()) > leaseRetry && !slices.ContainsFunc(run.Log.Errors, func(t scan.Template) bool {
		return t.Last.Level != 'W' && end.Sub(t.Last.Time) <= leaseRetry
	})
}

// recovered reports whether a run has got past what ended the one before it.
func (e *evidence) recovered(s *Status, run, prev Run) bool {
	if run.Began().IsZero() || e.until(run).IsZero() {
		return run.Container != nil || run.Log.Ready
	}
	age, lasted := e.until(run).Sub(run.Began()), prev.EndedAt().Sub(prev.Began())
	w := prev.Words()
	switch {
	case age > starting, run.Pod() != prev.Pod(): // a changed manifest makes another pod
		return true
	case run.Log != nil && run.Log.Ready:
		return prev.Log == nil || !prev.Log.Ready || w != nil && w.Reason == reason.LeaseLost || lasted > starting || age > lasted+10*time.Second
	case w != nil && w.Reason == reason.LeaseLost: // it exits by design, and waits for the lease again
		return s.Restarts() < 3 || lasted > starting
	}
	// It has outlived its predecessor by far: flags, for one, are checked at once.
	return w != nil && reason.ClassOf(w.Reason) == reason.Config && (prev.Log == nil || !prev.Log.Ready) && age > max(30*time.Second, 3*min(lasted, starting))
}

// ongoing returns the errors that a run keeps logging up to the end of the evidence,
// the most frequent first.
func ongoing(r *logs.Run, end time.Time) (out []scan.Template) {
	if r.Stream.Open || r.Ended() {
		return nil
	}
	for _, t := range r.Errors {
		span := t.Last.Time.Sub(t.First.Time)
		if t.Count < 3 || t.Last.Time.IsZero() || span < 20*time.Second && t.Count < 50 {
			continue
		}
		if pause := span / time.Duration(t.Count-1); end.Sub(t.Last.Time) <= max(30*time.Second, 3*pause) {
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
		in := Interval{State: Up, From: r.Began(), Source: Logs, Text: "ran", Ref: r.ref()}
		if r.Container != nil {
			in.Source = Runtime
		}
		if r.Failed() && !r.Began().IsZero() && r.EndedAt().Sub(r.Began()) <= starting && (r.Log == nil || !r.Log.Ready || r.Attempt() > 0) {
			in.State, in.Text = Failing, "started and failed"
		}
		out = append(out, in, Interval{State: Down, From: r.EndedAt(), Source: in.Source, Text: "exited", Ref: in.Ref})
	}
	return out
}
