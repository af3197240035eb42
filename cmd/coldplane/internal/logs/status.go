package logs

import (
	"time"
)

// A status says how an error relates to the present and to the past. Errors are listed in this order.
type status int

const (
	statusNew     status = iota // new, and it is current or a program has exited with it
	statusBack                  // it had passed in a good run, and now it continues
	statusStopped               // new, but it has stopped
	statusKnown                 // good runs or healthy nodes log it too
)

var statusNames = [...]string{"new", "back", "stopped", "known"}

const (
	startup   = 5 * time.Second  // in which a process complains of what is not there yet
	settling  = 30 * time.Second // a run that is younger, or a silence that is shorter, proves nothing
	chronic   = 10 * time.Minute // a run that logs an error for so long can live with it
	exitDelay = time.Second      // between a process's last words and its exit
)

// A verdict is what the history of an error on one node shows.
type verdict struct {
	status
	lastWords bool
	young     bool      // its run had only just started
	steady    bool      // it repeats, and has not fallen out of its rhythm
	onset     time.Time // of the latest streak, or of the crash loop that has it
	always    bool      // since the logs begin
	passing   bool      // it was over within a minute, as when a server restarts
	silence   time.Duration
}

func (h *history) judge(l level) (v verdict) {
	p, last := h.program, &h.streaks[len(h.streaks)-1]
	v.onset, v.silence, v.lastWords = last.first, p.end.Sub(last.last), h.isLastWords(l)
	longest := last
	for i := len(h.streaks) - 2; i >= 0; i-- { // back through a crash loop
		s := &h.streaks[i]
		if s.run == h.streaks[i+1].run || p.outlived(s) || v.onset.Sub(s.last) > chronic {
			break
		}
		if v.onset = s.first; s.length() > longest.length() {
			longest = s
		}
	}
	v.always = v.onset.Sub(p.begin) < settling
	r := last.run
	v.young = last.last.Sub(r.start) < settling
	toTheEnd := p.isLatest(r) && p.crashed(r) && r.end.Sub(last.last) <= max(exitDelay, 2*last.pause)
	v.steady = longest.beats >= 2 && longest.length() >= startup && (toTheEnd || v.silence <= startup+2*longest.pause) || h.recurs()
	starting := last.last.Sub(r.start) < startup && !r.start.IsZero() && (r.pid != 0 || r.attempt >= 0)
	current := v.steady || toTheEnd && l >= levelError || !starting && v.silence <= max(settling, 2*last.pause)

	v.passing = !current && longest.beats > 0 && longest.length() < 2*settling

	passed, tolerated := false, false
	for i := range h.streaks {
		s := &h.streaks[i]
		if s.run == p.current() {
			continue
		}
		// A short spell, as when the API server restarts, is no precedent for a long one.
		passed = passed || p.outlived(s) && !(v.steady && s.length() < 2*settling && longest.length() > s.length() && s.beats > 0)
		throughout := s.first.Sub(s.run.start) < 2*settling && !p.outlived(s)
		tolerated = tolerated || throughout && (s.length() >= chronic || s.length() >= 2*settling && s.first.Sub(p.begin) < settling)
	}
	switch {
	case v.lastWords:
		v.status = statusNew
	case tolerated || passed && !v.steady:
		v.status = statusKnown
	case passed:
		v.status = statusBack
	case !current:
		v.status = statusStopped
	}
	return v
}

// recurs reports whether a run repeats the error at even intervals that are too long for a streak.
func (h *history) recurs() bool {
	if len(h.streaks) < 3 {
		return false
	}
	s := h.streaks[len(h.streaks)-3:]
	before, interval := s[1].first.Sub(s[0].first), s[2].first.Sub(s[1].first)
	return s[0].run == s[2].run && (interval-before).Abs() < interval/10 && h.program.end.Sub(s[2].last) <= interval+startup
}

// isLastWords reports whether the program's latest run exited with the error.
func (h *history) isLastWords(l level) bool {
	p := h.program
	s := &h.streaks[len(h.streaks)-1]
	r := s.run
	if !p.isLatest(r) || !p.crashed(r) || r.end.Sub(s.last) > exitDelay {
		return false
	}
	return l == levelFatal || r.words.history == h && s.length() < startup
}
