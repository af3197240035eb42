package scan

import (
	"testing"
	"time"
)

func TestPeaksWiden(t *testing.T) {
	var s Stat
	start := time.Date(2026, 5, 1, 0, 0, 0, 0, time.UTC)
	for i := range 24 * 360 {
		s.addPeak(Peak{start.Add(time.Duration(i) * 10 * time.Second), 1, time.Duration(i)})
	}
	if s.PeakWidth != 5*time.Minute || len(s.Peaks) != 288 {
		t.Fatalf("a day has %d peaks of %s, want 288 of 5m", len(s.Peaks), s.PeakWidth)
	}
	for i, p := range s.Peaks {
		if want := (Peak{start.Add(time.Duration(i) * s.PeakWidth), 30, time.Duration(30*i + 29)}); p != want {
			t.Fatalf("peak %d is %v, want %v", i, p, want)
		}
	}
}
