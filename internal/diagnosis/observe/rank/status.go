package rank

import (
	"slices"
	"time"

	"coldplane/internal/diagnosis/observe/over"
	"coldplane/internal/diagnosis/observe/process"
	"coldplane/internal/diagnosis/observe/streak"
)

// A Status says how an error relates to the present and to the past. Errors are listed in this order.
type Status int

// The statuses.
const (
	New     Status = iota // new, and it is current or a program has exited with it
	Back                  // it had passed in a good run, and now it continues
	Stopped               // new, but it has stopped
	Known                 // good runs or healthy nodes log it too
)

func (s Status) String() string { return [...]string{"new", "back", "stopped", "known"}[s] }

// Current reports an error that goes on and is not normal.
func (s Status) Current() bool { return s <= Back }

const (
	brief   = time.Minute      // a server's restart causes errors for no longer
	chronic = 10 * time.Minute // a run that logs an error for so long can live with it
)

// A standing is what the history of an error on one node shows.
type standing struct {
	Status    Status
	LastWords bool      // the program's latest run exited with it
	Onset     time.Time // of the latest streak, or of the crash loop that has it

	young   bool // its run had only just started
	steady  bool // it repeats, and has not fallen out of its rhythm
	always  bool // since the logs begin
	passing bool // it was brief and is over
	ofStart bool // it came and went while the node's programs were starting together
	silence time.Duration
}

func (h *History) standing(g *Group) standing {
	p, last := h.Program, h.latest()
	log := last.Run.Log
	onset, longest := h.onset()
	age := last.Last.Sub(log.From)
	v := standing{Onset: onset, LastWords: h.isLastWords(g), silence: p.End.Sub(last.Last),
		always: onset.Sub(p.Begin) < streak.Settling, young: age < streak.Settling}

	started, survived := log.Started && !log.From.IsZero(), last.Run == p.current() && !p.crashedLast(last.Run)
	r := over.Rhythm{Latest: last.Streak, Longest: longest.Streak, Period: h.period(), Silence: v.silence,
		UntilCrash: p.crashedLast(last.Run) && log.To.Sub(last.Last) <= max(process.ExitDelay, 2*last.Pause),
		CutOff:     p.Excerpt && survived && !log.Ready,
		Starting:   started && age < over.Startup,
		WithNode:   started && survived && v.young && log.From.Sub(p.Begin) < streak.Settling}
	v.steady, v.ofStart = r.Steady(), r.PassedWithStart()
	current := !r.Stopped() || r.UntilCrash && g.isError()
	v.passing = !current && longest.Beats > 0 && longest.Length() < brief

	switch passed := h.passed(v.steady, longest); {
	case v.LastWords:
		v.Status = New
	case h.tolerated(), passed && !v.steady:
		v.Status = Known
	case passed:
		v.Status = Back
	case !current:
		v.Status = Stopped
	}
	return v
}

// onset goes back through a crash loop, and returns when the error began and its longest spell since.
func (h *History) onset() (first time.Time, longest *Spell) {
	longest = h.latest()
	first = longest.First
	for i := len(h.Spells) - 2; i >= 0; i-- {
		s := &h.Spells[i]
		if s.Run == h.Spells[i+1].Run || h.Program.outlived(s) || first.Sub(s.Last) > chronic {
			break
		}
		if first = s.First; s.Length() > longest.Length() {
			longest = s
		}
	}
	return first, longest
}

// passed reports that an earlier run had the error and went on without it.
func (h *History) passed(steady bool, now *Spell) bool {
	return slices.ContainsFunc(h.Spells, func(s Spell) bool {
		// A short spell, as when the API server restarts, is no precedent for a long one.
		tooShort := steady && s.Beats > 0 && s.Length() < min(brief, now.Length())
		return s.Run != h.Program.current() && h.Program.outlived(&s) && !tooShort
	})
}

// tolerated reports that an earlier run lived with the error from its start to its end.
func (h *History) tolerated() bool {
	p := h.Program
	return slices.ContainsFunc(h.Spells, func(s Spell) bool {
		long := chronic
		if s.First.Sub(p.Begin) < streak.Settling { // no log shows a time without it
			long = brief
		}
		throughout := s.First.Sub(s.Run.Log.From) < brief && !p.outlived(&s)
		return s.Run != p.current() && throughout && s.Length() >= long
	})
}

// period is the interval at which a run repeats the error, if that is even and too long for a streak.
func (h *History) period() time.Duration {
	if len(h.Spells) < 3 {
		return 0
	}
	s := h.Spells[len(h.Spells)-3:]
	before, interval := s[1].First.Sub(s[0].First), s[2].First.Sub(s[1].First)
	if s[0].Run != s[2].Run || (interval-before).Abs() >= interval/10 {
		return 0
	}
	return interval
}

// isLastWords reports whether the program's latest run exited with the error.
func (h *History) isLastWords(g *Group) bool {
	p, s := h.Program, h.latest()
	switch {
	case !p.crashedLast(s.Run):
		return false
	case g.Level == 'F' && s.Run.Log.To.Sub(s.Last) <= process.ExitDelay:
		return true
	}
	livedWith := min(s.Length(), s.Last.Sub(s.Run.Log.From)) >= over.Startup
	return s.Run.Words().Line.Number == h.LastLine && !livedWith
}
