package scan

import (
	"slices"
	"time"
)

const (
	// ActivityGap is the silence that ends a Span of activity.
	ActivityGap = 30 * time.Second

	// strayGap is how far a few lines must lie ahead of all others to be taken for
	// misdated: more than any pause of a program that runs.
	strayGap = 30 * 24 * time.Hour

	keepSpans = 2000
	keepSteps = 64
)

// times follows when the lines of a stream were written. It counts nanoseconds
// since 1970, because every line comes by.
type times struct {
	any                        bool // a line had a time
	begin, first, latest, last int64
	from, to                   int64 // of the running activity
	activity                   []Span
	horizon                    int64 // no line can be younger; 0 when not known
	within, beyond             int   // lines on either side of it
	latestWithin               int64
	back                       []Step
}

func nanos(ns int64) time.Time { return time.Unix(0, ns).UTC() }

// add notes that a line was written at at, if that is known.
func (t *times) add(at time.Time, line int) {
	if at.IsZero() {
		return
	}
	ns := at.UnixNano()
	if t.horizon != 0 && ns > t.horizon {
		t.beyond++
	} else {
		t.within, t.latestWithin = t.within+1, max(t.latestWithin, ns)
	}
	if !t.any {
		t.any = true
		t.begin, t.first, t.latest, t.last, t.from, t.to = ns, ns, ns, ns, ns, ns
		return
	}
	t.first, t.latest = min(t.first, ns), max(t.latest, ns)
	if ns < t.last-int64(time.Second) && len(t.back) < keepSteps {
		t.back = append(t.back, Step{At: nanos(t.last), By: time.Duration(t.last - ns), Line: line})
	}
	t.last = ns
	switch near := ns > t.from-int64(ActivityGap) && ns < t.to+int64(ActivityGap); {
	case near || len(t.activity) == keepSpans && ns > t.to:
		t.from, t.to = min(t.from, ns), max(t.to, ns)
	case len(t.activity) < keepSpans:
		t.activity = append(t.activity, Span{nanos(t.from), nanos(t.to)})
		t.from, t.to = ns, ns
	}
}

// lastTime is the time of the last line that had one, zero if none had.
func (t *times) lastTime() time.Time {
	if !t.any {
		return time.Time{}
	}
	return nanos(t.last)
}

// finish puts what was seen into the result.
func (t *times) finish(r *Result) {
	if !t.any {
		return
	}
	r.Begin, r.First, r.Last = nanos(t.begin), nanos(t.first), nanos(t.latest)
	r.Activity, r.Back = append(t.activity, Span{nanos(t.from), nanos(t.to)}), t.back
	last := nanos(t.latestWithin)
	goesOn := func(s Span) bool { return s.To.After(last) && s.From.Sub(last) < strayGap }
	if t.beyond > 0 && 10*t.beyond < t.within && !slices.ContainsFunc(r.Activity, goesOn) {
		r.Last, r.Misdated = last, t.beyond
		r.Activity = slices.DeleteFunc(r.Activity, func(s Span) bool { return s.To.After(last) })
	}
}
