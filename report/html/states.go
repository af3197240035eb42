package html

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"coldplane/report"
	"coldplane/report/internal/brief"
)

const (
	maxChanges = 12  // marked in one picture
	maxSpans   = 120 // drawn in one lane
	maxNodes   = 5   // in the first screen's picture
)

// A window is the time that a picture shows.
type window struct{ from, to time.Time }

// x is the place of a time, in percent of the picture's width.
func (w window) x(t time.Time) float64 {
	return 100 * min(max(float64(t.Sub(w.from))/float64(max(w.to.Sub(w.from), 1)), 0), 1)
}

func (w window) shows(from, to time.Time) bool { return !from.After(w.to) && !to.Before(w.from) }

func percentAt(name string, x float64) g.Node {
	return g.Attr(name, strconv.FormatFloat(x, 'f', 2, 64)+"%")
}

// statesView is the lanes of a report, with what shares their axis.
type statesView struct {
	lanes    []report.Lane
	changes  []report.Event
	series   []report.Series
	incident *report.Outage // the latest; nil if there is none
	whole    window

	details g.Group         // of the spans and changes that were drawn
	drawn   map[string]bool // their IDs
}

func newStates(r *report.Report) *statesView {
	v := &statesView{incident: brief.LastIncident(r), drawn: map[string]bool{}}
	v.lanes, _ = report.Fact[[]report.Lane](r, report.FactStates)
	v.lanes = slices.DeleteFunc(slices.Clone(v.lanes), func(l report.Lane) bool { return len(l.Spans) == 0 })
	v.series, _ = report.Fact[[]report.Series](r, report.FactSeries)
	var times []time.Time
	for _, l := range v.lanes {
		times = append(times, l.Spans[0].From, l.Spans[len(l.Spans)-1].To)
	}
	for _, s := range v.series {
		if len(v.lanes) == 0 && len(s.Points) > 0 {
			times = append(times, s.Points[0].Time, s.Points[len(s.Points)-1].Time.Add(stepOf(s)))
		}
	}
	if times == nil {
		return nil
	}
	v.whole = window{slices.MinFunc(times, time.Time.Compare), slices.MaxFunc(times, time.Time.Compare)}
	v.changes = slices.DeleteFunc(slices.Clone(r.Timeline), func(e report.Event) bool { return e.Change == nil || e.Until != nil })
	return v
}

// focus is the incident with some of the time around it, or else the last day.
func (v *statesView) focus() window {
	w := window{v.whole.to.Add(-day), v.whole.to}
	if in := v.incident; in != nil {
		end := *cmp.Or(in.To, &v.whole.to)
		margin := max(end.Sub(in.From)/2, 45*time.Second)
		w = window{in.From.Add(-margin), end.Add(margin / 2)}
	}
	if w.from.Before(v.whole.from) || !w.from.Before(v.whole.to) {
		w.from = v.whole.from
	}
	if w.to.After(v.whole.to) {
		w.to = v.whole.to
	}
	return w
}

func brokenIn(l report.Lane, w window) bool {
	return slices.ContainsFunc(l.Spans, func(s report.Span) bool { return s.State.Broken() && !s.Starting && w.shows(s.From, s.To) })
}

// nodes returns those that have lanes. Of too many, it takes the control plane's and then those on which something broke.
func (v *statesView) nodes(w window, most int) (out []string) {
	weight := map[string]int{}
	for _, l := range v.lanes {
		if l.Node != "" && !slices.Contains(out, l.Node) {
			out = append(out, l.Node)
		}
		if weight[l.Node] += 2; brokenIn(l, w) {
			weight[l.Node]++
		}
	}
	chosen := slices.SortedStableFunc(slices.Values(out), func(a, b string) int { return weight[b] - weight[a] })
	return slices.DeleteFunc(out, func(node string) bool { return slices.Index(chosen, node) >= most })
}

// states draws one lane for each function and for each component of each node. A click on a span shows its evidence.
func (p pen) states(v *statesView, id string, w window, most int, series g.Node) g.Node {
	group := func(name, node string) g.Node {
		var rows g.Group
		for i, l := range v.lanes {
			if l.Node == node {
				rows = append(rows, p.lane(v, i, w))
			}
		}
		return g.If(rows != nil, h.Div(h.Class("lanes"), h.Role("group"), h.Aria("label", name), h.B(h.TitleAttr(name), g.Text(name)), h.Div(rows)))
	}
	all := v.nodes(w, len(v.lanes))
	return h.Figure(h.ID(id), h.Class("states"),
		h.FigCaption(g.Text(p.say.Local(w.from).Format(time.DateTime)+" – "+p.sameDay(w.to, w.from)+" "+p.say.Zone(w.to)), p.legend()),
		h.Div(h.Class("plot"), h.Div(p.axisRow(w), p.changeRow(v, w), group(p.say.T("cluster"), ""),
			g.Map(v.nodes(w, most), func(node string) g.Node { return group(node, node) }), series)),
		g.If(len(all) > most, h.P(h.Class("note"), h.A(h.Href("#timeline"), p.t("and %d more", len(all)-most)))))
}

func (p pen) sameDay(t, as time.Time) string {
	return strings.TrimPrefix(p.say.Local(t).Format(time.DateTime), p.say.Local(as).Format(time.DateOnly+" "))
}

func (p pen) legend() g.Node {
	return h.Span(h.Class("legend"), g.Map([]report.SpanState{report.SpanWorking, report.SpanFailing, report.SpanDown, report.SpanUnknown}, func(s report.SpanState) g.Node {
		return h.Span(h.SVG(h.Aria("hidden", "true"), bar(s, 0, 100)), p.word(s))
	}), h.Span(h.SVG(h.Aria("hidden", "true"), bar(report.SpanFailing, 0, 100, h.Data("starting", ""))), p.t("first start")),
		h.Span(h.SVG(h.Aria("hidden", "true"), edge(50)), p.t("incident")))
}

// spanClass is the class of a known state.
func spanClass(s report.SpanState) string {
	if s == report.SpanWorking || s.Broken() {
		return string(s)
	}
	return string(report.SpanUnknown)
}

// bar is thin for what works and thinner for what is unknown, so that no state is told by its colour alone.
func bar(s report.SpanState, from, to float64, more ...g.Node) g.Node {
	height := map[report.SpanState]float64{report.SpanWorking: 36, report.SpanFailing: 72, report.SpanDown: 100}[s]
	height = cmp.Or(height, 10)
	return g.El("rect", h.Class(spanClass(s)), percentAt("x", from), percentAt("width", to-from), percentAt("y", (100-height)/2), percentAt("height", height), g.Group(more))
}

func row(class, name string, shapes ...g.Node) g.Node {
	return h.Div(h.Class("lane "+class), h.Span(h.TitleAttr(name), g.Text(name)), h.SVG(h.Role("group"), h.Aria("label", name), g.Group(shapes)))
}

func (p pen) lane(v *statesView, index int, w window) g.Node {
	l := v.lanes[index]
	var shown []int
	for i, s := range l.Spans {
		if w.shows(s.From, s.To) && w.x(s.To) > w.x(s.From) {
			shown = append(shown, i)
		}
	}
	class := ""
	if brokenIn(l, w) {
		class = "broken"
	}
	return row(class, cmp.Or(string(l.Component), brief.Name(l.Function, p.say)), v.incidentLines(w), g.Map(shown[max(0, len(shown)-maxSpans):], func(i int) g.Node {
		s, id := l.Spans[i], fmt.Sprintf("s%d-%d", index, i)
		title := fmt.Sprintf("%s: %s, %s – %s (%s)", l.Subject, brief.Token(string(s.State), p.say), p.sameDay(s.From, w.from), p.sameDay(s.To, w.from), p.say.Duration(report.Lasted(s.From, s.To)))
		p.detail(v, id, title, s.Text, s.Evidence, l.Node)
		from, to := w.x(s.From), w.x(s.To)
		return h.A(h.Href("#"+id), g.El("title", g.Text(title)),
			g.El("rect", h.Class("hit"), percentAt("x", from), percentAt("width", to-from), h.Height("100%")), bar(s.State, from, to, g.If(s.Starting, h.Data("starting", ""))))
	}))
}

// incidentLines mark its start and its end.
func (v *statesView) incidentLines(w window) (lines g.Group) {
	if v.incident == nil {
		return nil
	}
	for _, t := range []*time.Time{&v.incident.From, v.incident.To} {
		if t != nil && w.shows(*t, *t) {
			lines = append(lines, edge(w.x(*t)))
		}
	}
	return lines
}

func edge(x float64) g.Node {
	return g.El("line", h.Class("edge"), percentAt("x1", x), percentAt("x2", x), g.Attr("y1", "-3"), g.Attr("y2", "100%"))
}

// detail adds the panel that a link to an ID opens. It needs no script.
func (p pen) detail(v *statesView, id, title, text string, evidence []report.Evidence, node string) {
	if v.drawn[id] {
		return
	}
	v.drawn[id] = true
	v.details = append(v.details, h.Aside(h.ID(id), h.Class("detail"), h.TabIndex("-1"), h.Aria("label", title),
		h.A(h.Class("close"), h.Href("#states"), p.t("Close")), h.Strong(g.Text(title)), h.P(g.Text(text)),
		g.Map(evidence, func(e report.Evidence) g.Node {
			return h.P(h.Code(h.Class("place"), g.Text(brief.Place(e, node))), g.If(e.Excerpt != "", h.Code(h.Class("quote"), g.Text(brief.Quote(e.Excerpt)))))
		})))
}

// changeRow marks the changes, or of many those that are nearest to the incident.
func (p pen) changeRow(v *statesView, w window) g.Node {
	var shown []int
	for i, e := range v.changes {
		if w.shows(e.Time, e.Time) {
			shown = append(shown, i)
		}
	}
	onset := w.to
	if v.incident != nil {
		onset = v.incident.From
	}
	slices.SortStableFunc(shown, func(a, b int) int {
		return cmp.Compare(v.changes[a].Time.Sub(onset).Abs(), v.changes[b].Time.Sub(onset).Abs())
	})
	shown = shown[:min(len(shown), maxChanges)]
	slices.Sort(shown)
	return g.If(len(shown) > 0, ungrouped(row("changes", p.say.T("changes"), g.Map(shown, func(i int) g.Node {
		e, id := v.changes[i], fmt.Sprintf("c%d", i)
		var seen []report.Evidence
		if e.Ref != nil {
			seen = append(seen, *e.Ref)
		}
		title := p.sameDay(e.Time, w.from) + " " + e.Node
		p.detail(v, id, title, e.Text, seen, e.Node)
		return h.A(h.Href("#"+id), g.El("title", g.Text(title+" "+e.Text)), g.El("circle", percentAt("cx", min(max(w.x(e.Time), 1.5), 98.5)), g.Attr("cy", "50%"), g.Attr("r", "5")))
	}))))
}

func ungrouped(rows ...g.Node) g.Node { return h.Div(h.Class("lanes"), h.B(), h.Div(rows...)) }

// axisRow writes a few round times. Every second one gives way on a narrow page.
func (p pen) axisRow(w window) g.Node {
	const most = 6
	steps := []time.Duration{5 * time.Second, 15 * time.Second, 30 * time.Second, time.Minute, 2 * time.Minute, 5 * time.Minute, 15 * time.Minute, 30 * time.Minute,
		time.Hour, 3 * time.Hour, 6 * time.Hour, day, 7 * day, 30 * day, 365 * day}
	step := steps[len(steps)-1]
	if i := slices.IndexFunc(steps, func(s time.Duration) bool { return w.to.Sub(w.from)/s < most }); i >= 0 {
		step = steps[i]
	}
	layout := time.TimeOnly
	if step >= day {
		layout = time.DateOnly
	} else if step >= time.Minute {
		layout = "15:04"
	}
	var labels g.Group
	_, seconds := p.say.Local(w.from).Zone()
	offset := time.Duration(seconds) * time.Second
	for t := p.say.Local(w.from).Add(offset).Truncate(step).Add(step - offset); t.Before(w.to) && len(labels) < most; t = t.Add(step) {
		if x := w.x(t); x > 7 && x < 93 {
			labels = append(labels, g.El("text", percentAt("x", x), g.Attr("y", "11"), g.Text(t.Format(layout))))
		}
	}
	return ungrouped(row("axis", p.say.Zone(w.from), labels))
}
