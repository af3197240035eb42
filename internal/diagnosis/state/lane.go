package state

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// maxLines is how much evidence a span keeps: its first lines and its last.
const maxLines = 4

// A Lane is a report.Lane in the making. What is painted later covers what was painted before.
type Lane struct {
	report.Subject
	Host      *Host     // nil for a function
	Processes []Process // of a component
	Spans     []Span
}

// A Span is a stretch of time in one state.
type Span struct {
	Period
	State    report.SpanState
	Text     msg.Text
	Evidence []analyze.Evidence
	// doubted says that the component may have done its work all the same, so its functions are unknown.
	doubted bool
	undated bool            // it was measured at the end, and may have begun earlier
	Finding *report.Finding // that the text is from, or nil
}

func newLane(of report.Subject, whole Period) *Lane {
	return &Lane{Subject: of, Spans: []Span{{Period: whole, State: report.SpanUnknown, Text: msg.Text("the input shows nothing of this time")}}}
}

// paint covers a period. With some states, it covers only the parts that have one of them.
func (l *Lane) paint(s Span, over ...report.SpanState) {
	first := sort.Search(len(l.Spans), func(i int) bool { return l.Spans[i].To.After(s.From) })
	end := first
	var parts []Span
	for ; end < len(l.Spans) && l.Spans[end].From.Before(s.To); end++ {
		old := l.Spans[end]
		if over != nil && !slices.Contains(over, old.State) {
			parts = append(parts, old)
			continue
		}
		before, covered, after := old, s, old
		before.To, covered.Period, after.From = s.From, s.Within(old.Period), s.To
		parts = append(parts, before, covered, after)
	}
	if s.Length() > 0 {
		l.Spans = slices.Replace(l.Spans, first, end, slices.DeleteFunc(parts, func(p Span) bool { return p.Length() <= 0 })...)
	}
}

// endIn adds what was measured at the end of the evidence, unless the lane shows as much. No log outweighs a measurement.
func (l *Lane) endIn(now Span, since time.Time) {
	last := l.At(now.To.Add(-time.Nanosecond)).State
	if now.State == report.SpanUnknown || last != report.SpanUnknown && last.Broken() == now.State.Broken() {
		return
	}
	now.From, now.undated = now.To.Add(-Instant), now.State.Broken() && since.IsZero()
	l.paint(now)
	if now.State.Broken() && !since.IsZero() {
		now.From = since
		l.paint(now, report.SpanWorking, report.SpanUnknown)
	}
}

// At returns the span that a moment is in, or else the nearest. Of the zero Lane nothing is known.
func (l *Lane) At(t time.Time) Span {
	if len(l.Spans) == 0 {
		return Span{State: report.SpanUnknown}
	}
	i := sort.Search(len(l.Spans), func(i int) bool { return l.Spans[i].To.After(t) })
	return l.Spans[min(i, len(l.Spans)-1)]
}

// Broken returns the parts of a period in which it was failing or down.
func (l *Lane) Broken(in Period) (out []Span) {
	for _, s := range l.Spans {
		if s.Period = s.Within(in); s.State.Broken() && s.Length() > 0 {
			out = append(out, s)
		}
	}
	return out
}

// Stretches are its broken spans in a period, with the short pauses between them.
func (l *Lane) Stretches(in Period) []Period {
	var all []Period
	for _, s := range l.Broken(in) {
		all = append(all, s.Period)
	}
	return Joined(all, Retry)
}

// tidy joins the neighbours that say the same.
func (l *Lane) tidy() {
	var out []Span
	for _, s := range l.Spans {
		last := len(out) - 1
		if last < 0 || out[last].State != s.State || out[last].Text != s.Text {
			out = append(out, s)
			continue
		}
		out[last].To, out[last].Evidence = s.To, FewLines(out[last].Evidence, s.Evidence)
	}
	l.Spans = out
}

// FewLines joins lists of evidence without repeats.
func FewLines(lists ...[]analyze.Evidence) (out []analyze.Evidence) {
	for _, e := range slices.Concat(lists...) {
		if !e.Ref.IsZero() && !slices.ContainsFunc(out, func(o analyze.Evidence) bool { return o.Ref == e.Ref && o.Excerpt == e.Excerpt }) {
			out = append(out[:min(len(out), maxLines-1)], e)
		}
	}
	return out
}

func (l *Lane) publish(e *analyze.Engine, started time.Time) report.Lane {
	l.tidy()
	out := report.Lane{Subject: l.Subject}
	for _, s := range l.Spans {
		out.Spans = append(out.Spans, report.Span{From: s.From, To: s.To, State: s.State, Text: e.Render(s.Text), Evidence: Published(s.Evidence),
			Starting: s.State.Broken() && s.From.Before(started) && s.To.Sub(started) < Retry})
	}
	return out
}

// Cited is the reverse of published.
func Cited(all []report.Evidence) (out []analyze.Evidence) {
	for _, x := range all {
		out = append(out, analyze.Evidence{Excerpt: x.Excerpt,
			Ref: bundle.Ref{Input: x.Input, Node: x.Node, Path: x.Path, Line: x.Line, Pointer: x.Pointer, Offset: x.Offset, Key: x.Key, Rev: x.Revision}})
	}
	return out
}

// Published is evidence as a report has it.
func Published(all []analyze.Evidence) (out []report.Evidence) {
	for _, x := range FewLines(all) {
		if e := analyze.ToEvidence(x.Ref, x.Excerpt, report.RoleContext); e.Path != "" || e.Key != "" {
			out = append(out, e)
		}
	}
	return out
}

// NameOf is a subject in a sentence.
func NameOf(s report.Subject) msg.Text {
	program := msg.Plain(string(s.Component))
	switch s.Component {
	case "":
		return cmp.Or(functionNames[s.Function], msg.Plain(s.Function))
	case component.Runtime:
		program = msg.Text("the container runtime")
	case component.Server:
		program = msg.Text("the server process")
	}
	if s.Node == "" {
		return program
	}
	return msg.Sprintf("%s on %s", program, s.Node)
}

// Name calls a runtime by its service, if the journal tells which it is.
func (l *Lane) Name() msg.Text {
	if i := slices.IndexFunc(l.Processes, func(x Process) bool { return x.unit != "" }); i >= 0 && l.Component == component.Runtime {
		return msg.Sprintf("%s on %s", strings.TrimSuffix(l.Processes[i].unit, ".service"), l.Node)
	}
	return NameOf(l.Subject)
}

var functionNames = map[string]msg.Text{
	report.FunctionAPI: msg.Text("the API"), report.FunctionControllers: msg.Text("the controllers"),
	report.FunctionServices: msg.Text("Service updates"), report.FunctionProcedure: msg.Text("last procedure"),
}
