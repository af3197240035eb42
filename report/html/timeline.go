package html

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"coldplane/bundle"
	"coldplane/report"
	"coldplane/report/words"
)

const (
	maxLanes = 40
	maxMarks = 40
	maxRows  = 20_000 // entries listed; a browser takes no more with pleasure
)

// timelineView is the picture and the entries below it.
type timelineView struct {
	Picture  *picture
	Marks    []markView
	Events   []report.Event
	Hidden   int       // entries not listed
	From, To time.Time // what the picture shows
	Incident *report.Incident
}

// A markView is one numbered entry of the story; what was said again of the
// same node is counted at its first time.
type markView struct {
	N int
	report.Event
	Times int
	Last  time.Time
}

func (p pen) timeline(v *timelineView) g.Node {
	if v == nil {
		return nil
	}
	t := grid{name: p.say.T("Timeline"), id: "events", class: "sortable", heads: p.heads("time", "node", "source", "event", "evidence")}
	all := p.say.T("All events (%d)", len(v.Events))
	if v.Hidden > 0 {
		all += ". " + p.say.T("Earlier events are in the JSON report.")
	}
	return p.section("timeline", t.name, p.incident(v.Incident),
		h.Div(h.ID("zoom"), during(v.From, &v.To), p.zoomControls(), p.picture(v.Picture)),
		h.P(h.Class("note"), p.t("Darker bars have more events. Hatched periods have no logs. The dashed box is the incident. Times are in UTC."), space,
			h.Span(h.Class("js"), g.Attr("hidden"), p.t("Drag to move and Ctrl+scroll to zoom, or use the keys ← → + − 0."))),
		g.If(len(v.Marks) > 0, h.Ol(h.Class("story"), g.Map(v.Marks, p.mark))),
		folded(g.Text(all), p.search(t.id), t.of(g.Map(v.Events, p.event))))
}

// during tells the script the time of an element, in milliseconds. to may be nil.
func during(from time.Time, to *time.Time) g.Node {
	return g.Group{h.Data("from", plain(from.UnixMilli())), g.Iff(to != nil, func() g.Node { return h.Data("to", plain(to.UnixMilli())) })}
}

// zoomControls are the buttons above the picture; the script shows them.
func (p pen) zoomControls() g.Node {
	button := func(action string, label ...g.Node) g.Node {
		return h.Button(h.Type("button"), h.Data("action", action), g.Group(label))
	}
	return h.Div(h.Class("zoom js"), g.Attr("hidden"),
		button("in", p.t("Zoom in")), button("out", p.t("Zoom out")),
		button("left", h.Aria("label", p.say.T("Earlier")), g.Text("←")), button("right", h.Aria("label", p.say.T("Later")), g.Text("→")),
		button("all", p.t("Show all")), button("reset", p.t("Reset")), h.Output(h.ID("range"), h.Class("note")))
}

func (p pen) incident(in *report.Incident) g.Node {
	if in == nil {
		return nil
	}
	return g.Group{
		h.P(h.ID("incident"), during(in.From, &in.To), g.Text(p.say.Incident(*in)), space, p.t("First sign: %s", in.Why)),
		g.Iff(in.Earlier != nil, func() g.Node {
			return h.P(h.Class("note"), g.Text(p.say.Earlier(*in.Earlier)), space, p.t("First sign: %s", in.Earlier.Why))
		}),
	}
}

func (p pen) mark(m markView) g.Node {
	return h.Li(h.Value(strconv.Itoa(m.N)), during(m.Time, nil), stamp(m.Time), p.ownClock(m.NodeTime), space, nodeBefore(m.Node), h.Span(h.Class("what"), g.Text(m.Text)),
		g.Iff(m.Times > 1, func() g.Node {
			return h.Span(h.Class("note"), g.Text(" ("+p.say.T("%d times, until %s", m.Times, bundle.FormatTime(m.Last))+")"))
		}), p.source(m.Ref, m.Node))
}

// event is a row of the table. The script draws the picture from these rows.
func (p pen) event(e report.Event) g.Node {
	return h.Tr(g.If(e.Kind != "", h.Class("ev-"+e.Kind)), during(e.Time, e.Until),
		h.Td(h.Class("t"), g.Text(bundle.FormatTime(e.Time)), g.Iff(e.Until != nil, func() g.Node { return g.Text(" – " + bundle.FormatTime(*e.Until)) }), p.ownClock(e.NodeTime)),
		td(e.Node), td(e.Source), h.Td(h.Class("told"), g.Text(e.Text)), h.Td(h.Class("told"), p.source(e.Ref, e.Node)))
}

// ownClock is what a node's own clock said, where that is known to be wrong.
func (p pen) ownClock(t *time.Time) g.Node {
	if t == nil {
		return nil
	}
	return g.Group{space, h.Strong(h.Class("own"), p.t("node clock: %s", bundle.FormatTime(*t)))}
}

type lane struct{ node, source string }

func newTimeline(r *report.Report, say *words.Words) *timelineView {
	if len(r.Timeline) == 0 {
		return nil
	}
	v := &timelineView{Events: r.Timeline}
	if len(v.Events) > maxRows {
		v.Hidden = len(v.Events) - maxRows
		v.Events = v.Events[v.Hidden:]
	}
	if in, ok := report.Fact[report.Incident](r, report.FactIncident); ok && in.To.After(in.From) {
		v.Incident = &in
	}
	v.Marks = marks(r.Timeline)
	v.draw(r.Timeline, say)
	return v
}

func marks(es []report.Event) []markView {
	var out []markView
	at := map[[2]string]int{}
	for _, e := range es {
		if e.Kind != report.EventMark && e.Kind != report.EventCrash {
			continue
		}
		key := [2]string{e.Node, e.Text}
		i, again := at[key]
		switch {
		case again:
			out[i].Times++
			out[i].Last = e.Time
		case len(out) < maxMarks:
			at[key] = len(out)
			out = append(out, markView{N: len(out) + 1, Event: e, Times: 1, Last: e.Time})
		}
	}
	return out
}

// span is the time the picture shows: the incident with some of what came
// before, or everything.
func (v *timelineView) span(es []report.Event) (from, to time.Time) {
	from, to = es[0].Time, es[0].Time
	for _, e := range es {
		if e.Time.Before(from) {
			from = e.Time
		}
		end := e.Time
		if e.Until != nil {
			end = *e.Until
		}
		if end.After(to) {
			to = end
		}
	}
	if in := v.Incident; in != nil {
		d := in.To.Sub(in.From)
		if a := in.From.Add(-d / 2); a.After(from) {
			from = a
		}
		if b := in.To.Add(d / 4); b.Before(to) {
			to = b
		}
	}
	if v.Incident == nil {
		from = afterLull(es, from, to)
	}
	if !to.After(from) {
		to = from.Add(time.Minute)
	}
	return from, to
}

// afterLull moves the beginning past silences: when less than a quarter of the
// entries lie before one that takes more than half of the whole time, they are
// old history and would squeeze the rest into a line. es is sorted by time.
func afterLull(es []report.Event, from, to time.Time) time.Time {
	for first := 0; ; {
		at, lull := -1, to.Sub(from)/2
		for i := first + 1; i < len(es); i++ {
			if d := es[i].Time.Sub(es[i-1].Time); d > lull {
				at, lull = i, d
			}
		}
		if at < 0 || at*4 > len(es) {
			return from
		}
		first, from = at, es[at].Time
	}
}

// draw makes the picture for readers without JavaScript. The script replaces it with one that zooms.
func (v *timelineView) draw(es []report.Event, say *words.Words) {
	from, to := v.span(es)
	v.From, v.To = from, to
	es = slices.DeleteFunc(slices.Clone(es), func(e report.Event) bool { // so that no lane is empty
		return e.Time.After(to) || e.Time.Before(from) && (e.Until == nil || e.Until.Before(from))
	})
	const left, right, high, bins = 190.0, 950.0, 22.0, 250
	p := &picture{W: 960, ID: "lanes", Label: say.T("Events over time, one row per node and source")}
	x := func(t time.Time) float64 {
		return left + (right-left)*min(max(float64(t.Sub(from))/float64(to.Sub(from)), 0), 1)
	}
	flags, levels := flagsOf(v.Marks, from, to, x)
	top := 22 + 22*float64(levels)
	var lanes []lane
	for _, e := range es {
		l := lane{e.Node, e.Source}
		if !slices.Contains(lanes, l) {
			lanes = append(lanes, l)
		}
		if len(lanes) > maxLanes {
			break
		}
	}
	slices.SortFunc(lanes, func(a, b lane) int {
		if a.node != b.node {
			if a.node < b.node {
				return -1
			}
			return 1
		}
		if a.source < b.source {
			return -1
		}
		return 1
	})
	lanes = lanes[:min(len(lanes), maxLanes)]
	row := map[lane]int{}
	for i, l := range lanes {
		row[l] = i
		y := top + high*float64(i)
		p.rect(left, y, right-left, high-3, "lane", "")
		p.text(left-8, y+15, "end", "small", fit(l.node+" "+l.source, left-12))
	}
	bottom := top + high*float64(len(lanes))
	if in := v.Incident; in != nil {
		p.rect(x(in.From), top-6, x(in.To)-x(in.From), bottom-top+6, "window", say.T("incident")+": "+in.Why)
	}
	counts := map[[2]int]int{}
	for _, e := range es {
		i, ok := row[lane{e.Node, e.Source}]
		y := top + high*float64(i)
		switch {
		case !ok:
		case e.Until != nil && (e.Kind == report.EventGap || e.Kind == report.EventSpan):
			p.rect(x(e.Time), y+2, max(x(*e.Until)-x(e.Time), 2), high-7, e.Kind, e.Text)
		default:
			counts[[2]int{i, int(float64(bins-1) * float64(e.Time.Sub(from)) / float64(to.Sub(from)))}]++
		}
	}
	width := (right - left) / bins
	for i := range lanes {
		for b := range bins {
			if n := counts[[2]int{i, b}]; n > 0 {
				class := fmt.Sprintf("tick k%d", min(int(math.Log2(float64(n))/2), 3))
				p.rect(left+width*float64(b), top+high*float64(i)+3, max(width, 2), high-9, class, say.T("Events: %d", n))
			}
		}
	}
	p.axis(from, to, x, top, bottom)
	y := func(f flag) float64 { return 14 + 22*float64(levels-1-f.level) }
	for _, f := range flags {
		p.line(f.x, y(f)+9, f.x, bottom, "flag")
	}
	for _, f := range flags {
		y := y(f)
		p.circle(f.x, y, 9.5, "flag", f.text)
		p.text(f.x, y+4, "middle", "flag", fmt.Sprint(f.n))
	}
	p.H = int(bottom + 22)
	v.Picture = p
}

// A flag stands over the lanes where an entry of the story is.
type flag struct {
	n, level int
	x        float64
	text     string
}

// flagsOf places the numbers in as many rows as they need, three at most; one
// that would hide another is left to the list.
func flagsOf(ms []markView, from, to time.Time, x func(time.Time) float64) (flags []flag, levels int) {
	taken := [3]float64{-100, -100, -100}
	for _, m := range ms {
		if m.Time.Before(from) || m.Time.After(to) {
			continue
		}
		at := x(m.Time)
		for i, t := range taken {
			if at-t > 20 {
				taken[i] = at
				flags, levels = append(flags, flag{m.N, i, at, m.Text}), max(levels, i+1)
				break
			}
		}
	}
	return flags, levels
}

// axis writes about six round times below the lanes.
func (p *picture) axis(from, to time.Time, x func(time.Time) float64, top, bottom float64) {
	steps := []time.Duration{time.Second, 5 * time.Second, 15 * time.Second, time.Minute, 5 * time.Minute, 15 * time.Minute, time.Hour, 3 * time.Hour, 6 * time.Hour, day, 7 * day, 30 * day, 90 * day, 365 * day}
	i := slices.IndexFunc(steps, func(s time.Duration) bool { return to.Sub(from)/s <= 7 })
	if i < 0 {
		i = len(steps) - 1
	}
	layout := "15:04:05"
	switch {
	case steps[i] >= day:
		layout = time.DateOnly
	case steps[i] >= time.Minute:
		layout = "01-02 15:04"
	}
	n := 0
	for t := from.UTC().Truncate(steps[i]).Add(steps[i]); !t.After(to) && n < 12; t = t.Add(steps[i]) {
		p.line(x(t), top-4, x(t), bottom, "grid")
		p.text(x(t), bottom+15, "middle", "small", t.Format(layout))
		n++
	}
}
