package rules

import (
	"cmp"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// passing are the effects of texts about what happens rather than is: once the programs
// concerned go on without them, it is over. A full disk or damaged data last without another word.
var passing = []signature.Effect{signature.Transient, signature.Event, signature.Routine}

// How long programs must go on without what they complained of for it to be over: rest when
// its onset is not known, else briefRest and longer than it lasted.
const rest, briefRest = time.Hour, 20 * time.Minute

// passed lowers by two degrees what logs alone tell of something that happened and
// is over: it was, and is not what is wrong today.
func passed(e *analyze.Engine, fs []report.Finding) {
	lower := map[report.Severity]report.Severity{report.Critical: report.Medium, report.High: report.Low}
	for i := range fs {
		f := &fs[i]
		if f.EndedAt != nil || f.Kind == report.Risk {
			continue
		}
		last, calm, ok := calmSince(e, f)
		if !ok || f.ObservedAt == nil && calm <= rest || f.ObservedAt != nil && calm <= max(last.Sub(*f.ObservedAt), briefRest) {
			continue
		}
		f.Severity, f.EndedAt = cmp.Or(lower[f.Severity], f.Severity), &last
		f.Message = e.Render(over(f.Message, last, calm))
	}
}

// over adds to a message when its error was last logged, and for how long it has not recurred.
func over(message string, last time.Time, calm time.Duration) msg.Text {
	return msg.Sprintf("%s It was last logged at %s and has not recurred for %s.", message, bundle.FormatTime(last), msg.Duration(calm))
}

// calmEnded ranks every episode that is over below high, and takes its emergency steps away.
func calmEnded(fs []report.Finding) {
	for i := range fs {
		if f := &fs[i]; f.EndedAt != nil && f.Severity.AtLeast(report.High) {
			f.Severity = report.Medium
			f.Fix = []report.Step{{Text: "No action is needed now. If it happens again, see what the rule advises.", Command: "coldplane explain " + f.Rule}}
		}
	}
}

// calmSince returns when what a finding tells of was seen last, and for how long
// the programs concerned went on without it. ok is false for what does not pass by
// itself, and where nothing shows that they went on.
func calmSince(e *analyze.Engine, f *report.Finding) (last time.Time, calm time.Duration, ok bool) {
	for i, x := range f.Evidence {
		l, at, found := spoken(e, x, passing...)
		if !found || at.Time.IsZero() {
			return last, 0, false
		}
		how := at.Stat.Sig.Effect
		if how == signature.Routine && i > 0 {
			continue
		}
		if how != signature.Event {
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

// spoken finds the line that evidence shows, if it holds a known text with one of the effects, or
// with any if none is given.
func spoken(e *analyze.Engine, x report.Evidence, effects ...signature.Effect) (*logs.Node, logs.At, bool) {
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
				if i := slices.IndexFunc(st.Hits, func(h scan.Hit) bool { return h.Line == x.Line }); i >= 0 && slices.Contains(effects, st.Sig.Effect) == (effects != nil) {
					return l, logs.At{Stream: s, Stat: st, Hit: st.Hits[i]}, true
				}
			}
		}
	}
	return nil, logs.At{}, false
}
