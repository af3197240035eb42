package over

import (
	"testing"
	"time"

	"coldplane/internal/diagnosis/observe/streak"
)

func TestRhythm(t *testing.T) {
	begin := time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)
	once, often := streak.At(begin), streak.Even(begin, begin.Add(time.Minute), 13)
	for name, c := range map[string]struct {
		Rhythm
		stopped bool
	}{
		"just logged":               {Rhythm{Latest: once, Silence: 10 * time.Second}, false},
		"overdue":                   {Rhythm{Latest: often, Longest: often, Silence: time.Minute}, true},
		"silent because it crashed": {Rhythm{Latest: often, Longest: often, Silence: time.Hour, UntilCrash: true}, false},
		"not yet due":               {Rhythm{Latest: once, Period: time.Hour, Silence: 50 * time.Minute}, false},
		"of a start":                {Rhythm{Latest: once, Starting: true}, true},
		"at the end of an excerpt":  {Rhythm{Latest: once, Starting: true, CutOff: true}, false},
		"of a boot":                 {Rhythm{Latest: often, Longest: often, Silence: 12 * time.Second, WithNode: true}, true},
	} {
		if got := c.Stopped(); got != c.stopped {
			t.Errorf("%s: stopped is %t", name, got)
		}
	}
}
