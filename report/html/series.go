package html

import (
	"slices"
	"strconv"
	"strings"
	"time"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"coldplane/report"
)

const (
	maxPlotRows = 9   // of one name
	maxPlotBars = 500 // of one row
)

// series draws one bar chart for each series and node that has points in a window. Those of one name share their scale.
func (p pen) series(all []report.Series, w window, wanted func(report.Series) bool) (groups g.Group) {
	for _, plot := range [][2]string{
		{report.SeriesEtcdLatency, p.say.T("Slowest etcd request")},
		{report.SeriesSyncLatency, p.say.T("Slowest WAL sync")},
		{report.SeriesAPILatency, p.say.T("Slowest API request")},
		{report.SeriesSlowRequests, p.say.T("Slow operations")},
		{report.SeriesAPIRequests, p.say.T("Audited requests")},
		{report.SeriesWrites, p.say.T("Writes to etcd")},
	} {
		var rows []report.Series
		for _, s := range all {
			s.Points = slices.DeleteFunc(slices.Clone(s.Points), func(x report.Point) bool { return x.Value <= 0 || !w.shows(x.Time, x.Time.Add(stepOf(s))) })
			if s.Name == plot[0] && len(s.Points) > 0 && wanted(s) && len(rows) < maxPlotRows {
				rows = append(rows, s)
			}
		}
		if rows != nil {
			groups = append(groups, h.Div(h.Class("lanes series"), h.Role("group"), h.Aria("label", plot[1]), h.B(g.Text(plot[1])), h.Div(g.Map(rows, func(s report.Series) g.Node {
				return row("bars", strings.TrimSpace(s.Node+" "+p.say.T("up to %s", amount(s, peakOf(s)))), p.seriesBars(s, peakOf(rows...), w))
			}))))
		}
	}
	return groups
}

func (p pen) seriesBars(s report.Series, scale float64, w window) g.Node {
	return g.Map(s.Points[:min(len(s.Points), maxPlotBars)], func(point report.Point) g.Node {
		height, left := max(100*point.Value/scale, 6), w.x(point.Time)
		return g.El("rect", percentAt("x", left), percentAt("width", w.x(point.Time.Add(stepOf(s)))-left), percentAt("y", 100-height), percentAt("height", height),
			g.El("title", g.Text(p.say.Local(point.Time).Format(time.DateTime)+"  "+amount(s, point.Value))))
	})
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
