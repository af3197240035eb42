package story

import (
	"cmp"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/diagnosis/state"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// Prepend adds the states and incidents of the reports on older bundles, which come the oldest first.
func Prepend(e *analyze.Engine, r *report.Report, earlier []*report.Report) {
	seen := caughtFaults{}
	for _, o := range r.Incidents() {
		if o.To == nil && o.Cause != nil {
			seen[o.Cause] = o.Cause.Finding
		}
	}
	for _, then := range slices.Backward(earlier) {
		seen.prepend(e, r, then)
	}
}

// caughtFaults are the causes that were read from the files while they had the fault, with the IDs of their findings.
type caughtFaults map[*report.Cause]string

func (seen caughtFaults) prepend(e *analyze.Engine, r, earlier *report.Report) {
	now, _ := report.Fact[[]report.Lane](r, report.FactStates)
	then, _ := report.Fact[[]report.Lane](earlier, report.FactStates)
	if len(then) == 0 {
		return
	}
	r.Facts[report.FactStates] = overlay(then, now)
	all := r.Incidents()
	var added []report.Outage
	for _, o := range earlier.Incidents() {
		caught := o.To == nil // its cause was read from the files while they had the fault
		if caught {
			o = cutOff(e, o, extent(then).To)
			if o.Cause != nil {
				seen[o.Cause] = o.Cause.Finding
			}
			// Logs may show only some of its effects, which ended before it did.
			all = slices.DeleteFunc(all, func(x report.Outage) bool { return x.To != nil && x.To.After(o.From) && x.To.Before(*o.To) })
		}
		if o.Cause != nil {
			o.Cause.Finding = ""
		}
		if i := slices.IndexFunc(all, func(x report.Outage) bool { return x.Overlaps(o.From, *o.To) }); i < 0 {
			added = append(added, o)
		} else if seen.differ(all[i], o) && beginAfter(&all[i], *o.To) {
			added = append(added, o)
		} else {
			complete(e, &all[i], o, caught)
		}
	}
	all = append(all, added...)
	end := func(o report.Outage) time.Time {
		return *cmp.Or(o.To, new(state.Latest(extent(now).To, extent(then).To).Add(state.Instant)))
	}
	slices.SortStableFunc(all, func(a, b report.Outage) int { return end(a).Compare(end(b)) })
	if all != nil {
		r.Facts[report.FactIncidents] = all
	}
}

// differ reports two incidents in which bundles have caught different faults. Neither may hide the other.
func (seen caughtFaults) differ(a, b report.Outage) bool {
	return seen[a.Cause] != "" && seen[b.Cause] != "" && seen[a.Cause] != seen[b.Cause]
}

// beginAfter lets an incident begin with its first change or failure after a time, and reports whether it has one.
func beginAfter(o *report.Outage, t time.Time) bool {
	i := slices.IndexFunc(o.Story, func(m report.Moment) bool {
		return m.Time.After(t) && (m.Part == report.PartChange || m.Part == report.PartFailure)
	})
	if i < 0 {
		return false
	}
	if o.From.Before(t) {
		o.From, o.BeganEarlier, o.Story = o.Story[i].Time, false, o.Story[i:]
		o.Impact = slices.DeleteFunc(o.Impact, func(x report.Impact) bool { return x.To != nil && x.To.Before(o.From) })
		for j := range o.Impact {
			o.Impact[j].From = state.Latest(o.Impact[j].From, o.From)
		}
	}
	return true
}

// complete adds to an incident what an earlier collection knew of it.
func complete(e *analyze.Engine, o *report.Outage, earlier report.Outage, caught bool) {
	if o.To != nil && earlier.Cause != nil && (caught || o.Cause == nil) {
		o.Summary, o.Cause, o.Unknown = earlier.Summary, earlier.Cause, earlier.Unknown
	}
	if o.To == nil && o.Cause == nil && earlier.Cause != nil && caught { // it may have been repaired since, and the effects last
		o.Cause = new(*earlier.Cause)
		o.Cause.Text = e.Render(msg.Sprintf("As of the bundle of %s: %s", bundle.FormatTime(*earlier.To), earlier.Cause.Text))
	}
	if (o.BeganEarlier || caught && o.To != nil) && earlier.From.Before(o.From) {
		before := slices.DeleteFunc(slices.Clone(earlier.Story), func(m report.Moment) bool { return !m.Time.Before(o.From) })
		after := slices.DeleteFunc(o.Story, func(m report.Moment) bool {
			return slices.ContainsFunc(before, func(b report.Moment) bool {
				return b.Text == m.Text && b.Node == m.Node && m.Time.Sub(b.Time).Abs() < state.Lag
			})
		})
		o.From, o.BeganEarlier, o.Story = earlier.From, earlier.BeganEarlier, append(before, after...)
	}
	for _, m := range earlier.Story { // the repair has overwritten the time of the edit
		told := func(x report.Moment) bool {
			return x.Part == m.Part && x.Node == m.Node && x.Time.Sub(m.Time).Abs() < time.Second
		}
		if caught && m.Part == report.PartChange && m.Time.Sub(o.From) <= state.Lag && !slices.ContainsFunc(o.Story, told) {
			o.Story = append(o.Story, m)
		}
	}
	slices.SortStableFunc(o.Story, func(a, b report.Moment) int { return a.Time.Compare(b.Time) })
}

// cutOff ends an ongoing incident where its evidence does.
func cutOff(e *analyze.Engine, o report.Outage, at time.Time) report.Outage {
	o.To, o.EndedLater = &at, true
	for i := range o.Impact {
		o.Impact[i].To = cmp.Or(o.Impact[i].To, &at)
	}
	if o.Summary = e.Render(summary(o)); len(o.Impact) == 0 {
		o.Summary = msg.Const("The control plane had a fault.")
	}
	return o
}

// extent is the time that the lanes of a report cover.
func extent(lanes []report.Lane) state.Period {
	if len(lanes) == 0 {
		return state.Period{}
	}
	spans := lanes[0].Spans
	return state.Period{From: spans[0].From, To: spans[len(spans)-1].To}
}

// overlay joins the lanes of two reports. The earlier one knows its own time best.
func overlay(then, now []report.Lane) (out []report.Lane) {
	whole := extent(then)
	if now != nil {
		whole = whole.With(extent(now))
	}
	unknown := report.Span{From: whole.From, To: whole.To, State: report.SpanUnknown, Text: msg.Const("the input shows nothing of this time")}
	for _, l := range slices.Concat(now, then) {
		i := slices.IndexFunc(out, func(o report.Lane) bool { return o.Subject == l.Subject })
		if i < 0 {
			i, out = len(out), append(out, report.Lane{Subject: l.Subject, Spans: []report.Span{unknown}})
		}
		for _, s := range l.Spans {
			if s.State != report.SpanUnknown {
				out[i].Spans = cover(out[i].Spans, s)
			}
		}
	}
	return out
}

func cover(spans []report.Span, with report.Span) []report.Span {
	var before, after []report.Span
	for _, s := range spans {
		if head := s; s.From.Before(with.From) {
			head.To = state.Earliest(s.To, with.From)
			before = append(before, head)
		}
		if s.To.After(with.To) {
			s.From = state.Latest(s.From, with.To)
			after = append(after, s)
		}
	}
	return slices.Concat(before, []report.Span{with}, after)
}
