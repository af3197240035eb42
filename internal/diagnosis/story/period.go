package story

import (
	"slices"
	"time"
)

// A period is a stretch of time. The zero period is empty.
type period struct{ From, To time.Time }

func (p period) length() time.Duration { return p.To.Sub(p.From) }

func (p period) has(t time.Time) bool { return !t.Before(p.From) && !t.After(p.To) }

// near reports that two periods overlap, or are at most some time apart.
func (p period) near(other period, apart time.Duration) bool {
	return p.From.Sub(other.To) <= apart && other.From.Sub(p.To) <= apart
}

// with returns the shortest period that covers both.
func (p period) with(other period) period {
	if p.From.IsZero() {
		return other
	}
	return period{earliest(p.From, other.From), latest(p.To, other.To)}
}

// within returns the part that lies in another. Its length is negative if there is none.
func (p period) within(other period) period {
	return period{latest(p.From, other.From), earliest(p.To, other.To)}
}

// inner leaves out the ends, at which something may have been restarted to make a change or to undo it.
func (p period) inner() period {
	margin := min(5*time.Second, p.length()/4)
	return period{p.From.Add(margin), p.To.Add(-margin)}
}

// around returns the time from a little before a moment to a little after it.
func around(t time.Time, before, after time.Duration) period {
	return period{t.Add(-before), t.Add(after)}
}

// joined merges the periods that are at most some time apart.
func joined(all []period, apart time.Duration) (out []period) {
	for _, p := range slices.SortedFunc(slices.Values(all), func(a, b period) int { return a.From.Compare(b.From) }) {
		if last := len(out) - 1; last >= 0 && out[last].near(p, apart) {
			out[last] = out[last].with(p)
		} else {
			out = append(out, p)
		}
	}
	return out
}

func earliest(times ...time.Time) time.Time { return slices.MinFunc(times, time.Time.Compare) }

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }
