package story

import (
	"slices"
	"sort"
	"time"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// maxLines is how much evidence a span keeps: its first lines and its last.
const maxLines = 4

// A lane is a report.Lane in the making. What is painted later covers what was painted before.
type lane struct {
	report.Subject
	node  *node  // nil for a function
	lives []life // of a component
	spans []span
}

type span struct {
	period
	state    report.SpanState
	text     msg.Text
	evidence []analyze.Evidence
	// doubted says that the component may have done its work all the same, so its functions are unknown.
	doubted bool
	finding *report.Finding // that the text is from, or nil
}

func newLane(of report.Subject, whole period) *lane {
	return &lane{Subject: of, spans: []span{{period: whole, state: report.SpanUnknown, text: msg.Text("the input shows nothing of this time")}}}
}

// paint covers a period. With some states, it covers only the parts that have one of them.
func (l *lane) paint(s span, over ...report.SpanState) {
	first := sort.Search(len(l.spans), func(i int) bool { return l.spans[i].To.After(s.From) })
	end := first
	var parts []span
	for ; end < len(l.spans) && l.spans[end].From.Before(s.To); end++ {
		old := l.spans[end]
		if over != nil && !slices.Contains(over, old.state) {
			parts = append(parts, old)
			continue
		}
		before, covered, after := old, s, old
		before.To, covered.period, after.From = s.From, s.within(old.period), s.To
		parts = append(parts, before, covered, after)
	}
	if s.length() > 0 {
		l.spans = slices.Replace(l.spans, first, end, slices.DeleteFunc(parts, func(p span) bool { return p.length() <= 0 })...)
	}
}

// at returns the span that a moment is in, or else the nearest.
func (l *lane) at(t time.Time) span {
	i := sort.Search(len(l.spans), func(i int) bool { return l.spans[i].To.After(t) })
	return l.spans[min(i, len(l.spans)-1)]
}

// broken returns the parts of a period in which it was failing or down.
func (l *lane) broken(in period) (out []span) {
	for _, s := range l.spans {
		if s.period = s.within(in); s.state.Broken() && s.length() > 0 {
			out = append(out, s)
		}
	}
	return out
}

// stretches are its broken spans in a period, with the short pauses between them.
func (l *lane) stretches(in period) []period {
	var all []period
	for _, s := range l.broken(in) {
		all = append(all, s.period)
	}
	return joined(all, retry)
}

// tidy joins the neighbours that say the same.
func (l *lane) tidy() {
	var out []span
	for _, s := range l.spans {
		last := len(out) - 1
		if last < 0 || out[last].state != s.state || out[last].text != s.text {
			out = append(out, s)
			continue
		}
		out[last].To, out[last].evidence = s.To, fewLines(out[last].evidence, s.evidence)
	}
	l.spans = out
}

// fewLines joins lists of evidence without repeats.
func fewLines(lists ...[]analyze.Evidence) (out []analyze.Evidence) {
	for _, e := range slices.Concat(lists...) {
		if !e.Ref.IsZero() && !slices.ContainsFunc(out, func(o analyze.Evidence) bool { return o.Ref == e.Ref && o.Excerpt == e.Excerpt }) {
			out = append(out[:min(len(out), maxLines-1)], e)
		}
	}
	return out
}

func (l *lane) publish(e *analyze.Engine, started time.Time) report.Lane {
	l.tidy()
	out := report.Lane{Subject: l.Subject}
	for _, s := range l.spans {
		out.Spans = append(out.Spans, report.Span{From: s.From, To: s.To, State: s.state, Text: e.Render(s.text), Evidence: published(s.evidence),
			Starting: s.state.Broken() && s.From.Before(started) && s.To.Sub(started) < retry})
	}
	return out
}

// cited is the reverse of published.
func cited(all []report.Evidence) (out []analyze.Evidence) {
	for _, x := range all {
		out = append(out, analyze.Evidence{Excerpt: x.Excerpt,
			Ref: bundle.Ref{Input: x.Input, Node: x.Node, Path: x.Path, Line: x.Line, Pointer: x.Pointer, Offset: x.Offset, Key: x.Key, Rev: x.Revision}})
	}
	return out
}

func published(all []analyze.Evidence) (out []report.Evidence) {
	for _, x := range fewLines(all) {
		if e := analyze.ToEvidence(x.Ref, x.Excerpt, report.RoleContext); e.Path != "" || e.Key != "" {
			out = append(out, e)
		}
	}
	return out
}
