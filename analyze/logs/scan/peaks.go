package scan

import (
	"slices"
	"time"
)

// A Peak is the durations that a text reported in one interval.
type Peak struct {
	Start time.Time
	Count int
	Max   time.Duration
}

const keepPeaks = 720

// peakWidths are the lengths of an interval. Each is a multiple of the one before, and is taken when that makes too many.
var peakWidths = []time.Duration{10 * time.Second, time.Minute, 5 * time.Minute, time.Hour, 6 * time.Hour}

func (s *Stat) addPeak(p Peak) {
	s.PeakWidth = max(s.PeakWidth, peakWidths[0])
	i := len(s.Peaks) - 1
	found := i >= 0 && !p.Start.Before(s.Peaks[i].Start) && p.Start.Sub(s.Peaks[i].Start) < s.PeakWidth
	if !found {
		p.Start = p.Start.Truncate(s.PeakWidth)
		i, found = slices.BinarySearchFunc(s.Peaks, p.Start, func(x Peak, t time.Time) int { return x.Start.Compare(t) })
	}
	if found {
		s.Peaks[i].Count, s.Peaks[i].Max = s.Peaks[i].Count+p.Count, max(s.Peaks[i].Max, p.Max)
		return
	}
	if s.Peaks = slices.Insert(s.Peaks, i, p); len(s.Peaks) <= keepPeaks {
		return
	}
	wider, narrow := slices.Index(peakWidths, s.PeakWidth)+1, s.Peaks
	if wider == len(peakWidths) {
		s.Peaks = s.Peaks[1:]
		return
	}
	s.Peaks, s.PeakWidth = nil, peakWidths[wider]
	for _, p := range narrow {
		s.addPeak(p)
	}
}
