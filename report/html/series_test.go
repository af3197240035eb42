package html

import (
	"slices"
	"testing"
	"time"

	"coldplane/report"
	"coldplane/report/words"
)

func TestSeriesShareTheirScale(t *testing.T) {
	start := time.Date(2026, 5, 1, 3, 0, 0, 0, time.UTC)
	r := &report.Report{Facts: map[string]any{report.FactSeries: []report.Series{
		{Name: report.SeriesEtcdLatency, Node: "cp1", StepSeconds: 60, Points: []report.Point{{Time: start, Value: 2}}},
		{Name: report.SeriesEtcdLatency, Node: "cp2", StepSeconds: 60, Points: []report.Point{{Time: start.Add(time.Minute), Value: 0.5}}},
	}}}
	bars := slices.DeleteFunc(newSeries(r, words.For("en")).Shapes, func(s shape) bool { return s.Kind != "rect" })
	if len(bars) != 2 || bars[0].H != 4*bars[1].H || bars[1].X != (plotLeft+plotRight)/2 || bars[1].Title != "2026-05-01 03:01:00  500 ms" {
		t.Errorf("the bars are %+v", bars)
	}
}
