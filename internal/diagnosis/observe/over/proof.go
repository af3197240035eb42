package over

import (
	"slices"
	"time"

	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/internal/diagnosis/observe/streak"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
)

// A Proof is what shows that an error is over.
type Proof int

// The proofs.
const (
	None       Proof = iota // it goes on, as far as the evidence shows
	Phase                   // its program was starting or shutting down, when such errors are normal
	Succeeded               // the same operation succeeded later
	GotFurther              // a later run of its program did without it
	Rebooted                // the machine was restarted, and has run without it
	Measured                // what it complains of was measured and is in order
	Silence                 // its program went on without it
)

// A Verdict is the judgement of one error.
type Verdict struct {
	Proof Proof
	Calm  time.Duration // for how long the evidence goes on without the error
}

// Over reports whether the error has ended.
func (v Verdict) Over() bool { return v.Proof != None }

// Of judges an error.
func (j *Judge) Of(e Error) Verdict {
	v := Verdict{Calm: j.wentOn(e)}
	switch {
	case j.inPhase(e):
		v.Proof = Phase
	case j.succeeded(e):
		v.Proof = Succeeded
	case e.Last.IsZero():
	case j.gotFurther(e):
		v.Proof = GotFurther
	case j.rebooted(e):
		v.Proof = Rebooted
	case j.hasSpace(e), j.runtimeAnswered(e), j.contradicts(e, j.since(e)):
		v.Proof = Measured
	case e.wouldRepeat() && v.Calm > e.patience():
		return Verdict{Silence, v.Calm}
	}
	if v.Over() {
		v.Calm = j.since(e)
	}
	return v
}

// since is for how long the node's evidence goes on after an error.
func (j *Judge) since(e Error) time.Duration {
	if e.Last.IsZero() {
		return 0
	}
	return max(0, j.EndOf(e.Stream).Sub(e.Last))
}

// wentOn is for how long the error's program is known to have gone on after it. The log of one
// that has exited or hangs is silent too.
func (j *Judge) wentOn(e Error) time.Duration {
	r := e.Stream.Result
	switch {
	case e.Last.IsZero():
		return 0
	case e.Program&(signature.Kernel|signature.Systemd) == e.Program && e.Program != 0: // they speak of others
		s := j.Components[e.Component]
		if s == nil || s.Up {
			return j.since(e)
		}
		if run, ok := s.Latest(); ok && run.Log != nil && !s.Broken && !e.Stream.Result.ZoneAssumed {
			return max(0, run.Log.To.Sub(e.Last))
		}
		return 0
	case j.stillWrites(e):
		return j.since(e)
	case e.Stream.Program != 0 || r.Programs == 0 || r.Server != "":
		return r.Last.Sub(e.Last)
	}
	last := e.Last // in a journal of the whole machine
	for _, st := range r.Stats {
		if t := st.Last(); st.Program == e.Program && t.After(last) {
			last = t
		}
	}
	for _, l := range r.Tail {
		if l.Signer&e.Program != 0 && l.Time.After(last) {
			last = l.Time
		}
	}
	return last.Sub(e.Last)
}

// stillWrites reports that the process which logged the error has gone on in silence until the end
// of the evidence. A healthy component may log nothing for hours.
func (j *Judge) stillWrites(e Error) bool {
	s := j.writer(e.Program)
	if s == nil || s.Broken || e.Stream.Open {
		return false
	}
	run, ok := s.Latest()
	if !ok || run.Log == nil || run.Log.Stream != e.Stream {
		return false
	}
	seenRunning := s.Up && s.Observed
	switch in := e.Stream.File.Input; {
	case in.Verification != nil: // the collector took the log to its end
		return seenRunning && j.Serving
	case seenRunning && slices.Contains(savedThroughAPI, in.Format):
		return true
	case seenRunning: // the log may have been copied somewhat earlier
		return j.since(e) > Horizon
	}
	// The failure of an add-on neither ends nor hangs the program that reports it.
	ofOthers := e.Component == component.Extensions || e.Component == component.Workloads
	return ofOthers && !run.Ended() && j.Logs.EndLike(e.Stream).Sub(e.Last) > Horizon
}

// savedThroughAPI are the formats whose tools get each log to its end from a working API server.
var savedThroughAPI = []bundle.Format{bundle.FormatDump, bundle.FormatSupport, bundle.FormatGather, bundle.FormatBundleKit}

// marks returns the lines with which the error's program said that it starts, is ready or stops.
func (j *Judge) marks(e Error, effect signature.Effect) (out []logs.At) {
	key := [3]any{e.Program, e.Stream, effect}
	if e.Program.Known() {
		key[1] = nil
	}
	if j.Marks != nil {
		if found, ok := j.Marks.Load(key); ok {
			return found.([]logs.At)
		}
		defer func() { j.Marks.Store(key, out) }()
	}
	for _, s := range j.Logs.Streams {
		if s.Result == nil || s.SameAs != nil {
			continue
		}
		for _, st := range s.Result.Stats {
			if st.Sig.Effect == effect && st.Program&e.Program != 0 && (e.Program.Known() || s == e.Stream) {
				for _, h := range st.Hits {
					out = append(out, logs.At{Stream: s, Stat: st, Hit: h})
				}
			}
		}
	}
	return out
}

// inPhase reports that a program could not use another while it started, or after it was told to stop.
func (j *Judge) inPhase(e Error) bool {
	if waits := e.blocks() || e.turnedAway(); !waits || e.Effect == signature.Fatal || !e.Program.Known() {
		return false
	}
	starts := j.marks(e, signature.Start)
	sameRun := func(at logs.At) bool {
		from, to := min(at.Line, e.Line), max(at.Line, e.Line)
		return at.Stream == e.Stream && at.Time.Sub(e.Last).Abs() < time.Minute &&
			!slices.ContainsFunc(starts, func(s logs.At) bool { return s.Stream == e.Stream && s.Line > from && s.Line < to })
	}
	brief := e.Last.Sub(e.First) < time.Minute
	return brief && (slices.ContainsFunc(j.marks(e, signature.Ready), func(at logs.At) bool { return sameRun(at) && at.Line > e.Line }) ||
		slices.ContainsFunc(j.marks(e, signature.Stop), func(at logs.At) bool { return sameRun(at) && at.Line < e.Line && !at.Time.After(e.First) }))
}

// AtBoot reports an error that came and went while the machine's programs were waiting for each other.
func (j *Judge) AtBoot(e Error) bool {
	booted := j.Booted
	return !booted.IsZero() && e.Effect != signature.Fatal && !e.First.Before(booted) && e.Last.Sub(booted) < 90*time.Second
}

func (j *Judge) succeeded(e Error) bool {
	at, ok := j.Logs.Last(0, e.Until...)
	return ok && e.precedes(at) || e.Reason == reason.QuotaExceeded && j.wroteAfter(e)
}

// wroteAfter reports that a Lease was acquired or renewed after an error, which takes a write to etcd.
func (j *Judge) wroteAfter(e Error) bool {
	if j.Written != nil && j.Serving && !e.Last.IsZero() && !e.Stream.Result.ZoneAssumed && j.Written().Sub(e.Last) > time.Second {
		return true
	}
	at, ok := j.Logs.LastWrite()
	return ok && !e.Last.IsZero() && at.Stream.Result.ZoneAssumed == e.Stream.Result.ZoneAssumed && e.precedes(at)
}

// gotFurther reports that the program became ready after the error and has not repeated it, or
// that its next container has run for long without it.
func (j *Judge) gotFurther(e Error) bool {
	if e.survivesRestart() && e.Effect != signature.Fatal {
		return false
	}
	if s := j.writer(e.Program); s != nil && s.Repaired && (e.Effect == signature.Fatal || s.endedWith(e)) && s.Started.After(e.Last) {
		return true // also a standby, which never says that it is ready
	}
	long := calm
	if e.sporadic() {
		long = max(LongCalm, e.patience())
	}
	started := slices.ContainsFunc(j.marks(e, signature.Start), e.precedesRun)
	ready := !e.sporadic() && slices.ContainsFunc(j.marks(e, signature.Ready), func(at logs.At) bool {
		restarted := at.Stream != e.Stream || started
		further := restarted || e.blocks()
		survived := j.Serving && e.Effect == signature.Fatal
		settled := survived || j.Logs.Age(at) > max(streak.Settling, min(e.Pause*streak.Turns, calm))
		return e.precedes(at) && further && settled
	})
	if s := j.writer(e.Program); s != nil && s.Up {
		if run, _ := s.Latest(); run.Container != nil && run.Log != nil && e.Stream != run.Log.Stream && run.Log.From.After(e.Last) && run.Log.To.Sub(e.Last) >= long {
			return true
		}
	}
	return ready || e.Stream.Component != "" && slices.ContainsFunc(j.Logs.Of(e.Stream.Program), func(s *logs.Stream) bool {
		r := s.Result
		return s != e.Stream && !s.OnHost && s.Component == e.Stream.Component && r.First.After(e.Last) && r.Last.Sub(r.First) >= long
	})
}

// endedWith reports that the error is what the component last exited with, whatever its signature expects.
func (c *Component) endedWith(e Error) bool {
	run, ok := c.LastEnded()
	return ok && run.Words() != nil && run.Log.Stream == e.Stream && run.Words().Line.Number == e.Line
}

// rebooted reports that the machine was restarted after the error, and that its program has been
// started again.
func (j *Judge) rebooted(e Error) bool {
	tooSoon := j.End.Sub(j.Booted) < minCalm && !j.Serving
	if e.Stream.Result.ZoneAssumed || !j.Booted.After(e.Last) || e.survivesRestart() || tooSoon {
		return false
	}
	s := j.writer(e.Program)
	return s == nil || s.Started.After(j.Booted) || e.Last.Add(j.wentOn(e)).After(j.Booted)
}

// hasSpace reports that a full disk has stopped causing errors, and that df shows room.
func (j *Judge) hasSpace(e Error) bool {
	if reason.ClassOf(e.Reason) != reason.DiskSpace || j.Mounts == nil || !e.Overdue(j.since(e), 20*time.Second) {
		return false
	}
	if e.Path == "" && e.Program&signature.Etcd != 0 { // its data may be anywhere
		return !slices.ContainsFunc(j.Mounts.Items, full) && HasRoom(j.Mounts, "")
	}
	return HasRoom(j.Mounts, e.Path)
}

// runtimeAnswered reports that the kubelet has stopped complaining of a runtime that answered the collector.
// While that is down, the kubelet says so every five seconds.
func (j *Judge) runtimeAnswered(e Error) bool {
	return j.RuntimeReady && e.Reason == reason.RuntimeDown && j.since(e) > 20*time.Second
}

// contradicts reports that the control plane works, which it would not with the error, and that
// the error has stopped. quiet is the time between the error and the measurement.
func (j *Judge) contradicts(e Error, quiet time.Duration) bool {
	if !j.Working || e.sporadic() || e.Component == component.Extensions || e.Component == component.Workloads {
		return false
	}
	// The old process may complain for a moment beside the new one.
	repaired := e.Last.Before(j.Restarted.Add(30 * time.Second))
	stopped := quiet > max(10*time.Second, streak.Turns*e.Usual())
	switch {
	case e.blocks():
		repeats := e.Retried || e.Count >= 3 // one line may announce a state
		ceased, quietSinceRestart := stopped && repeats, repaired && quiet > 5*time.Second
		return ceased || quietSinceRestart
	case e.is(reason.Config, reason.Credential, reason.Authorization, reason.Data, reason.Membership, reason.Quota, reason.Port, reason.Unclassified):
		return stopped && repaired // a restart ends these at once, and nothing else does
	}
	return false
}
