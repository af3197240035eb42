package over

import (
	"time"

	"coldplane/internal/diagnosis/observe/streak"
)

// A Rhythm is when a run logged an error, and what the log has after it. It is all there is to judge by
// where nothing was measured.
type Rhythm struct {
	Latest, Longest streak.Streak // the latter may be from an earlier run of a crash loop
	Period          time.Duration // between its streaks, if they come on a schedule
	Silence         time.Duration // from the last occurrence to the end of the evidence

	UntilCrash bool // the run logged it until it crashed, so it has had no chance to stop
	CutOff     bool // somebody ended the log by hand, before the run was ready
	Starting   bool // it came in the first seconds of the run
	WithNode   bool // it came while all programs of the node were starting, and the run has survived it
}

// Startup is for how long a process complains of what is not there yet.
const Startup = 5 * time.Second

// PassedWithStart reports an error that came and went while the node's programs were starting together.
func (r Rhythm) PassedWithStart() bool { return r.WithNode && r.Silence > r.Latest.Pause+Startup }

// Steady reports an error that repeats, and has not missed its turn.
func (r Rhythm) Steady() bool {
	repeats := r.Longest.Beats >= 2 && r.Longest.Length() >= Startup
	unbroken := repeats && (r.UntilCrash || r.Longest.OnTime(r.Silence))
	onSchedule := r.Period > 0 && r.Silence <= r.Period+Startup
	return (unbroken || onSchedule) && !r.PassedWithStart()
}

// Stopped reports that the log goes on without the error.
func (r Rhythm) Stopped() bool {
	if r.Steady() || r.CutOff && r.Silence < Startup {
		return false
	}
	return r.Starting || r.PassedWithStart() || r.Latest.Overdue(r.Silence, streak.Settling)
}
