package html

import (
	"slices"
	"strconv"
	"time"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"coldplane/report"
	"coldplane/report/words"
)

const (
	plotLeft, plotRight = 150.0, 850.0
	plotRow             = 34.0
	maxPlotRows         = 9   // of one name
	maxPlotBars         = 500 // of one row
)

func (p pen) series(v *picture) g.Node {
	if v == nil {
		return nil
	}
	return p.section("speed", v.Label, p.picture(v),
		h.P(h.Class("note"), p.t("Times are UTC. The rows of a plot have the same scale. Logs hold only slow operations, so no bar means that none was logged.")))
}

// newSeries draws one bar chart for each series and node, on one time axis.
func newSeries(r *report.Report, say *words.Words) *picture {
	all, _ := report.Fact[[]report.Series](r, report.FactSeries)
	var times []time.Time
	for _, s := range all {
		for _, point := range s.Points {
			times = append(times, point.Time, point.Time.Add(stepOf(s)))
		}
	}
	if times == nil {
		return nil
	}
	from, to := slices.MinFunc(times, time.Time.Compare), slices.MaxFunc(times, time.Time.Compare)
	x := func(t time.Time) float64 {
		return plotLeft + (plotRight-plotLeft)*float64(t.Sub(from))/float64(max(to.Sub(from), 1))
	}
	bars, y := &picture{}, 0.0
	for _, plot := range [][2]string{
		{report.SeriesEtcdLatency, say.T("Slowest etcd request")},
		{report.SeriesSyncLatency, say.T("Slowest WAL sync")},
		{report.SeriesAPILatency, say.T("Slowest API request")},
		{report.SeriesSlowRequests, say.T("Slow operations")},
		{report.SeriesAPIRequests, say.T("Audited requests")},
		{report.SeriesWrites, say.T("Writes to etcd")},
	} {
		rows := slices.DeleteFunc(slices.Clone(all), func(s report.Series) bool { return s.Name != plot[0] })
		if len(rows) == 0 {
			continue
		}
		y += 26
		bars.text(0, y-6, "start", "small strong", plot[1])
		for _, s := range rows[:min(len(rows), maxPlotRows)] {
			y += plotRow
			bars.barRow(s, peakOf(rows...), x, y)
			bars.text(plotRight+8, y-4, "start", "small", say.T("up to %s", amount(s, peakOf(s))))
		}
	}
	p := &picture{W: 960, H: int(y) + 22, ID: "series", Label: say.T("Latency and load")}
	p.axis(from, to, x, 26, y)
	p.Shapes = append(p.Shapes, bars.Shapes...)
	return p
}

// barRow draws a series above a base line.
func (p *picture) barRow(s report.Series, scale float64, x func(time.Time) float64, base float64) {
	class := "span unknown"
	if s.IsLatency() {
		class = "span bad"
	}
	p.text(plotLeft-8, base-4, "end", "small", fit(s.Node, plotLeft-14))
	p.line(plotLeft, base, plotRight, base, "grid")
	for _, point := range s.Points[:min(len(s.Points), maxPlotBars)] {
		if point.Value > 0 {
			height, left := max(point.Value/scale*(plotRow-4), 1.5), x(point.Time)
			p.rect(left, base-height, max(x(point.Time.Add(stepOf(s)))-left-1, 1), height, class, point.Time.UTC().Format(time.DateTime)+"  "+amount(s, point.Value))
		}
	}
}

func stepOf(s report.Series) time.Duration { return time.Duration(s.StepSeconds) * time.Second }

func peakOf(all ...report.Series) (peak float64) {
	for _, s := range all {
		for _, point := range s.Points {
			peak = max(peak, point.Value)
		}
	}
	return peak
}

// amount writes a value of a series with its unit.
func amount(s report.Series, v float64) string {
	unit := "/s"
	switch {
	case s.IsLatency() && v < 1:
		v, unit = v*1000, " ms"
	case s.IsLatency():
		unit = " s"
	case v < 1.0/60:
		v, unit = v*3600, "/h"
	case v < 1:
		v, unit = v*60, "/min"
	}
	if v < 10 {
		return strconv.FormatFloat(v, 'f', 1, 64) + unit
	}
	return strconv.FormatFloat(v, 'f', 0, 64) + unit
}
