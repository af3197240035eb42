package value

import (
	"strings"
	"time"
)

// A Moment is a time, or else a time of day or a duration that is relative to a reference time.
type Moment struct {
	Time time.Time
	Ago  time.Duration

	clock time.Time // a time of day, on any date, in the zone that it was given in
}

// ParseMoment parses what Time and Duration do, and a time of day such as "03:24" or "12:24:05+09:00".
func ParseMoment(s string, now time.Time) (Moment, bool) { return ParseMomentIn(s, now, time.UTC) }

// ParseMomentIn is ParseMoment for a reader in another zone.
func ParseMomentIn(s string, now time.Time, zone *time.Location) (Moment, bool) {
	if t, ok := TimeIn(s, now, zone); ok {
		return Moment{Time: t}, true
	}
	dated := "2000-01-01T" + strings.ToUpper(strings.TrimSpace(s))
	if t, ok := TimeIn(dated, now, zone); ok {
		if !hasZone(dated) {
			t = t.In(zone)
		}
		return Moment{clock: t}, true
	}
	d, ok := Duration(strings.TrimSuffix(strings.TrimPrefix(s, "-"), " ago")) // as journalctl takes them
	return Moment{Ago: d.Abs()}, ok
}

// Relative reports whether m needs a reference time. A nil Moment does not.
func (m *Moment) Relative() bool { return m != nil && m.Time.IsZero() }

// TimeOfDay reports whether m is a time without a date.
func (m *Moment) TimeOfDay() bool { return m != nil && !m.clock.IsZero() }

// At returns the time that m means, or the zero time for nil. A time of day is the latest one up
// to an hour after the reference: of an input from 03:27, 03:30 does not mean yesterday.
func (m *Moment) At(reference time.Time) time.Time {
	switch {
	case m == nil:
		return time.Time{}
	case !m.Time.IsZero():
		return m.Time
	case m.clock.IsZero():
		return reference.Add(-m.Ago)
	}
	return m.latest(reference.Add(time.Hour))
}

// latest returns the last time up to limit that has m's time of day.
func (m *Moment) latest(limit time.Time) time.Time {
	year, month, date := limit.In(m.clock.Location()).Date()
	on := func(date int) time.Time {
		return time.Date(year, month, date, m.clock.Hour(), m.clock.Minute(), m.clock.Second(), m.clock.Nanosecond(), m.clock.Location()).UTC()
	}
	if on(date).After(limit) {
		date--
	}
	return on(date)
}

// Range is At for both ends of a period. A time of day stays within a day of the other end,
// unless that is a duration.
func Range(since, until *Moment, reference time.Time) (from, to time.Time) {
	from, to = since.At(reference), until.At(reference)
	switch {
	case since == nil || until == nil:
	case !until.clock.IsZero() && since.Ago == 0:
		to = until.latest(from.Add(day - 1))
	case !since.clock.IsZero() && !until.Relative():
		from = since.latest(to)
	}
	return from, to
}
