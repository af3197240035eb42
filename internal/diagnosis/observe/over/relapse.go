package over

import (
	"slices"
	"time"

	"coldplane/analyze/logs"
)

// Relapsed returns the end of the last whole run of a program that went without an error, or zero. What was logged
// before that run is an earlier incident. hits are all occurrences. A short run proves nothing, and none does for an error that comes and goes.
func (j *Judge) Relapsed(e Error, hits []logs.At) time.Time {
	writer := j.writer(e.Program)
	uncertain := func(h logs.At) bool { return h.Time.IsZero() || h.Stat.Dropped > 0 }
	if writer == nil || e.sporadic() || e.survivesRestart() || slices.ContainsFunc(hits, uncertain) {
		return time.Time{}
	}
	for _, r := range slices.Backward(writer.Runs) {
		if r.Log == nil || r.Log.From.IsZero() || !r.Log.To.Before(e.Last) || r.Log.To.Sub(r.Log.From) < minCalm {
			continue
		}
		if !slices.ContainsFunc(hits, func(h logs.At) bool { return !h.Time.Before(r.Log.From) && !h.Time.After(r.Log.To) }) {
			return r.Log.To
		}
	}
	return time.Time{}
}
