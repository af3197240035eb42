package html

import (
	"strings"
	"testing"
	"time"

	"coldplane/report"
	"coldplane/report/words"
)

func TestSeriesShareTheirScale(t *testing.T) {
	start := time.Date(2026, 5, 1, 3, 0, 0, 0, time.UTC)
	all := []report.Series{
		{Name: report.SeriesEtcdLatency, Node: "cp1", StepSeconds: 60, Points: []report.Point{{Time: start, Value: 2}}},
		{Name: report.SeriesEtcdLatency, Node: "cp2", StepSeconds: 60, Points: []report.Point{{Time: start.Add(time.Minute), Value: 0.5}}},
	}
	page := pen{words.For("en")}.series(all, window{start, start.Add(2 * time.Minute)}, func(report.Series) bool { return true }).String()
	for _, want := range []string{`x="0.00%" width="50.00%" y="0.00%" height="100.00%"`, `x="50.00%" width="50.00%" y="75.00%" height="25.00%"><title>2026-05-01 03:01:00  500 ms`} {
		if !strings.Contains(page, want) {
			t.Errorf("no bar has %s:\n%s", want, page)
		}
	}
}

func TestNearestChangesAreMarked(t *testing.T) {
	start := time.Date(2026, 5, 1, 3, 0, 0, 0, time.UTC)
	v := &statesView{incident: &report.Outage{From: start.Add(20 * time.Minute)}, drawn: map[string]bool{}}
	for minute := range 60 {
		v.changes = append(v.changes, report.Event{Time: start.Add(time.Duration(minute) * time.Minute)})
	}
	pen{words.For("en")}.changeRow(v, window{start, start.Add(time.Hour)})
	if len(v.drawn) != maxChanges || !v.drawn["c15"] || !v.drawn["c25"] {
		t.Errorf("marked: %v", v.drawn)
	}
}
