package brief

import (
	"slices"
	"strings"
	"time"

	"coldplane/report"
	"coldplane/report/words"
)

// history adds a line for each of the last incidents that the headline does not explain, with its cause and the change before it.
func (b *Brief) history(r *report.Report, say *words.Words) {
	const most = 8
	all := r.Incidents()
	for i, o := range all {
		change := lastChange(o, say)
		switch {
		case o.To == nil && (o.Cause == nil || o.Cause.Finding != ""), i < len(all)-most:
		case i == len(all)-1 && b.Past: // the rest of it is told
			b.Detail = strings.Join(slices.DeleteFunc([]string{strings.TrimSpace(strings.TrimSuffix(b.Detail, b.repair)), change, b.repair}, func(s string) bool { return s == "" }), " ")
		default:
			cause := o.Summary + " " + say.T("The cause was not found.")
			if o.Cause != nil {
				cause = report.Sentence(o.Cause.Text)
			}
			line := strings.TrimSpace(say.T("Incident at %s: %s", clock(r, say, o.From, "15:04"), cause) + " " + change)
			b.Status, b.Lists = append(b.Status, line), append(b.Lists, line)
		}
	}
	b.lostIncidents(r, say)
}

// lostIncidents adds a line for each bundle that the timer took during a failure, if it is cut off and no incident has its time.
func (b *Brief) lostIncidents(r *report.Report, say *words.Words) {
	const takenFailing = "-failing.tar.zst" // only its name says why it was taken
	for _, in := range r.Inputs {
		if !in.CutOff() || !strings.HasSuffix(in.Path, takenFailing) {
			continue
		}
		if at := *in.CollectedAt; !slices.ContainsFunc(r.Incidents(), func(o report.Outage) bool { return o.Overlaps(at, at) }) {
			line := say.T("Incident at %s: %s", clock(r, say, at, "15:04"), located(in.Node, say.T("A bundle was taken during a failure, but it is cut off and does not show what failed.")))
			b.Status, b.Lists = append(b.Status, line), append(b.Lists, line)
		}
	}
}

// lastChange is a sentence, or "". A change that the cause cites goes before later ones, and then one on the node of the cause.
func lastChange(o report.Outage, say *words.Words) string {
	changes := slices.DeleteFunc(slices.Clone(o.Story), func(m report.Moment) bool { return m.Part != report.PartChange || m.Time.Sub(o.From) >= time.Second })
	if len(changes) == 0 {
		return ""
	}
	best := len(changes) - 1
	for i, m := range slices.Backward(changes) {
		if nearness(o.Cause, m) > nearness(o.Cause, changes[best]) {
			best = i
		}
	}
	what := strings.TrimSuffix(located(changes[best].Node, report.Sentence(changes[best].Text)), ".")
	switch {
	case best == len(changes)-1:
		return say.T("The last change before the failure: %s.", what)
	case nearness(o.Cause, changes[best]) == onItsNode:
		return say.T("The last change on that node before the failure: %s.", what)
	}
	return say.T("The last related change before the failure: %s.", what)
}

const (
	unrelated = iota
	onItsNode
	citedByIt
)

// nearness ranks how much a change has to do with a cause, which may be nil.
func nearness(c *report.Cause, m report.Moment) int {
	cited := func(e report.Evidence) bool {
		x := m.Evidence
		return e.Node == x.Node && e.Path == x.Path && e.Key == x.Key && (x.Line == 0 || x.Line == e.Line)
	}
	switch {
	case c == nil:
		return unrelated
	case m.Evidence != nil && slices.ContainsFunc(c.Evidence, cited):
		return citedByIt
	case m.Node == c.Node:
		return onItsNode
	}
	return unrelated
}
