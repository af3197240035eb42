package rules

import (
	"fmt"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/report"
)

// How a text tells that what it says goes on.
type going int

const (
	again going = iota + 1 // by any later line with it
	shown                  // by the lines a finding shows: one more election is no churn
	aside                  // as again, and not at all beside other texts: a request is slow now and then
)

// passing are the texts about what happens rather than is: once the programs
// concerned go on without them, it is over. A full disk or damaged data last
// without another word.
var passing = map[string]going{
	"slow-fdatasync": again, "late-heartbeat": again, "slow-apply": aside, // slow syncs, heartbeats, requests
	"raft-became-leader": shown, "raft-elected-leader": shown, "raft-changed-leader": shown, "peer-stream-lost": aside, "peer-inactive": aside, // elections, and what comes before them
	"peer-clock-drift":   again,                                                    // clocks apart
	"swap-not-supported": again,                                                    // the kubelet ended: swap
	"oom-killed-process": again, "oom-kill-constraint": again, "system-oom": again, // killed for lack of memory
	"task-blocked": again, // tasks that hang
}

// rest is how long programs must go on without what they complained of for it to
// be over; it must not have lasted longer than that either.
const rest = time.Hour

// passed lowers by two degrees what logs alone tell of something that happened and
// is over: it was, and is not what is wrong today.
func passed(e *analyze.Engine, fs []report.Finding) {
	lower := map[report.Severity]report.Severity{report.Critical: report.Medium, report.High: report.Low}
	for i := range fs {
		f := &fs[i]
		if lower[f.Severity] == "" {
			continue
		}
		last, calm, ok := calmSince(e, f)
		if !ok || calm <= rest || f.ObservedAt != nil && calm <= last.Sub(*f.ObservedAt) {
			continue
		}
		f.Severity = lower[f.Severity]
		f.Message += fmt.Sprintf("; it is over: the last was at %s, and the logs go on for %s without", bundle.FormatTime(last), bundle.FormatDuration(calm))
	}
}

// calmSince returns when what a finding tells of was seen last, and for how long
// the programs concerned went on without it. ok is false for what does not pass by
// itself, and where nothing shows that they went on.
func calmSince(e *analyze.Engine, f *report.Finding) (last time.Time, calm time.Duration, ok bool) {
	for i, x := range f.Evidence {
		l, at, found := spoken(e, x)
		if !found || at.Time.IsZero() {
			return last, 0, false
		}
		how := passing[at.Stat.Sig.Name]
		if how == 0 {
			return last, 0, false
		}
		if how == aside && i > 0 {
			continue
		}
		if how != shown {
			if newest, _ := l.Last(at.Stat.Program, at.Stat.Sig.Name); newest.Stream == at.Stream {
				at = newest
			} else if newest.Time.After(at.Time) {
				return last, 0, false // told in another zone, maybe
			}
		}
		went := at.Quiet()
		if at.Stat.Program&(signature.Kernel|signature.Systemd) != 0 {
			if by := signature.Named(f.Subject); by != 0 && !works(e, l, f.Subject, by) {
				return last, 0, false
			}
			went = l.Age(at)
		} else if at.Stream.Program != at.Stat.Program { // a journal of the whole machine goes on without it
			went = lastWord(at.Stream, at.Stat.Program).Sub(at.Time)
		}
		if last.IsZero() || went < calm {
			calm = went
		}
		if at.Time.After(last) {
			last = at.Time
		}
	}
	return last, calm, !last.IsZero()
}

// works reports whether a component runs, or wrote into its log in the last hour of
// the node's.
func works(e *analyze.Engine, l *logs.Node, name string, by signature.Emitter) bool {
	if v, err := cri.OnNode.Get(e.Ctx(l.Node)); err == nil && v.Running(name) != nil {
		return true
	}
	end, _ := l.End()
	return slices.ContainsFunc(l.Of(by), func(s *logs.Stream) bool { return !s.Result.ZoneAssumed && end.Sub(s.Result.Last) < rest })
}

// lastWord is when a program wrote the last known text into a log of several.
func lastWord(s *logs.Stream, by signature.Emitter) (last time.Time) {
	for _, st := range s.Result.Stats {
		if t := st.Last(); st.Program == by && t.After(last) {
			last = t
		}
	}
	return last
}

// spoken finds the line that evidence shows, if it holds a known text.
func spoken(e *analyze.Engine, x report.Evidence) (*logs.Node, logs.At, bool) {
	for _, n := range e.Set().All() {
		l, err := logs.OnNode.Get(e.Ctx(n))
		if err != nil {
			continue
		}
		for _, s := range l.Streams {
			if ref := s.File.Ref(); s.Result == nil || ref.Input != x.Input || ref.Path != x.Path {
				continue
			}
			for _, st := range s.Result.Stats {
				if i := slices.IndexFunc(st.Hits, func(h scan.Hit) bool { return h.Line == x.Line }); i >= 0 {
					return l, logs.At{Stream: s, Stat: st, Hit: st.Hits[i]}, true
				}
			}
		}
	}
	return nil, logs.At{}, false
}
