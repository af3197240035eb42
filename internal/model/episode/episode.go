// Package episode decides whether an error in a log is still going on.
//
// An error is over when something later shows so: the same operation succeeding, a run that got
// further, a new boot, a measurement that contradicts it, or a log that goes on without it for much
// longer than it used to repeat. Damage that it left is not over.
package episode

import (
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/objects"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/model/health"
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

// A Judge holds what one node shows of the time after an error.
type Judge struct {
	logs    *logs.Node
	health  *health.Node
	mounts  *host.List[hostfacts.Mount] // nil if not known
	cluster *Cluster
}

// OnNode is the judge of the errors in a node's logs. It is missing where there are no logs.
var OnNode = &analyze.Fact[*Judge]{
	Name: "episode.judge", Ambient: true,
	Needs: []analyze.Need{logs.OnNode, health.OnNode, host.Mounts, OfCluster},
	Compute: func(c *analyze.Ctx) (j *Judge, err error) {
		j = &Judge{}
		if j.logs, err = logs.OnNode.Get(c); err != nil {
			return nil, err
		}
		j.health, _ = health.OnNode.Get(c) // always there
		j.cluster, _ = OfCluster.Get(c)    // always there
		j.mounts, _ = host.Mounts.Get(c)
		return j, nil
	},
}

// Lasts reports whether an error of an operation that is retried still goes on. The error must be
// a sign of what the rule is about.
func Lasts(p *analyze.Pass, at logs.At) bool {
	e := Logged(at)
	e.Retried, e.Reason, e.Component = true, p.Rule().Reason, p.Rule().Component
	j, err := OnNode.Try(p, at.Stream.File.Node)
	return !at.Stream.Open && (err != nil || !j.Of(e).Over())
}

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
	case j.hasSpace(e) || j.cluster.contradicts(e, j.since(e)):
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
	end := j.health.End
	if e.Stream.Result.ZoneAssumed {
		end = j.logs.EndLike(e.Stream)
	}
	if e.Last.IsZero() {
		return 0
	}
	return max(0, end.Sub(e.Last))
}

// wentOn is for how long the error's program is known to have gone on after it. The log of one
// that has exited or hangs is silent too.
func (j *Judge) wentOn(e Error) time.Duration {
	r := e.Stream.Result
	switch {
	case e.Last.IsZero():
		return 0
	case e.Program&(signature.Kernel|signature.Systemd) == e.Program && e.Program != 0: // they speak of others
		s := j.health.Of(e.Component)
		if s == nil || s.Now().State == health.Up {
			return j.since(e)
		}
		if run, ok := s.Latest(); ok && run.Log != nil && !s.Broken() && !e.Stream.Result.ZoneAssumed {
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

// stillWrites reports that the collector saw the process that logged the error, and took its log
// to the end. A healthy component may log nothing for hours.
func (j *Judge) stillWrites(e Error) bool {
	s := j.health.Writer(e.Program)
	if s == nil || s.Now().State != health.Up || s.Now().Source < health.Processes || e.Stream.Open || !j.health.Serving {
		return false
	}
	run, ok := s.Latest()
	return ok && run.Log != nil && run.Log.Stream == e.Stream && e.Stream.File.Input.Verification != nil
}

// marks returns the lines with which the error's program said that it starts, is ready or stops.
func (j *Judge) marks(e Error, effect signature.Effect) (out []logs.At) {
	for _, s := range j.logs.Streams {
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
	if !e.blocks() && !e.turnedAway() || e.Effect == signature.Fatal || !e.Program.Known() {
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
	booted := j.health.Booted
	return !booted.IsZero() && e.Effect != signature.Fatal && !e.First.Before(booted) && e.Last.Sub(booted) < 90*time.Second
}

func (j *Judge) succeeded(e Error) bool {
	at, ok := j.logs.Last(0, e.Until...)
	return ok && e.precedes(at)
}

// gotFurther reports that the program became ready after the error and has not repeated it, or
// that its next container has run for long without it.
func (j *Judge) gotFurther(e Error) bool {
	if e.survivesRestart() && e.Effect != signature.Fatal {
		return false
	}
	if s := j.health.Writer(e.Program); s != nil && s.Repaired && e.Effect == signature.Fatal && s.Started().After(e.Last) {
		return true // also a standby, which never says that it is ready
	}
	long := calm
	if e.sporadic() {
		long = max(LongCalm, e.patience())
	}
	const settled = 30 * time.Second
	starts := j.marks(e, signature.Start)
	ready := !e.sporadic() && slices.ContainsFunc(j.marks(e, signature.Ready), func(at logs.At) bool {
		restarted := at.Stream != e.Stream || slices.ContainsFunc(starts, e.precedes)
		return e.precedes(at) && (restarted || e.blocks()) && (j.health.Serving && e.Effect == signature.Fatal || j.logs.Age(at) > max(settled, min(e.Pause*repeats, calm)))
	})
	return ready || e.Stream.Component != "" && slices.ContainsFunc(j.logs.Of(e.Stream.Program), func(s *logs.Stream) bool {
		r := s.Result
		return s != e.Stream && !s.OnHost && s.Component == e.Stream.Component && r.First.After(e.Last) && r.Last.Sub(r.First) >= long
	})
}

// rebooted reports that the machine was restarted after the error, and that its program has been
// started again.
func (j *Judge) rebooted(e Error) bool {
	h := j.health
	if e.Stream.Result.ZoneAssumed || !h.Booted.After(e.Last) || e.survivesRestart() || h.End.Sub(h.Booted) < minCalm && !h.Serving {
		return false
	}
	s := h.Writer(e.Program)
	return s == nil || s.Started().After(h.Booted) || e.Last.Add(j.wentOn(e)).After(h.Booted)
}

// hasSpace reports that a full disk has stopped causing errors, and that df shows room everywhere.
func (j *Judge) hasSpace(e Error) bool {
	if reason.ClassOf(e.Reason) != reason.DiskSpace || j.mounts == nil || j.since(e) <= max(20*time.Second, e.Pause*repeats) {
		return false
	}
	_, _, root := host.Covering(j.mounts, "/var/lib")
	return root && !slices.ContainsFunc(j.mounts.Items, func(m hostfacts.Mount) bool {
		image := m.FSType == "squashfs" || m.FSType == "iso9660"
		return !image && (m.Available < m.Size/10 || m.InodesFree < m.Inodes/20)
	})
}

// Outdated reports that a node's logs end more than a day before its database was last written,
// which is more than a wrong time zone can make. Nobody knows whether their errors went on.
func Outdated(c *analyze.Ctx, logsEnd time.Time) (written time.Time, ok bool) {
	fact := objects.OnNode
	if c.Node() == nil {
		fact = objects.Cluster
	}
	set, err := fact.Get(c)
	if err != nil || logsEnd.IsZero() {
		return written, false
	}
	last, _ := set.LastWrite()
	return last.Time, last.Time.Sub(logsEnd) >= 24*time.Hour
}
