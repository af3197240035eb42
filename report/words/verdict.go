package words

import (
	"strings"
	"unicode"

	"coldplane/internal/text/msg"
	"coldplane/report"
)

// First splits a verdict's sentence before the act it ends with.
func (say *Words) First(summary string) (why, act string) {
	i := strings.LastIndex(summary, " "+say.T("First:")+" ")
	if i < 0 {
		return summary, ""
	}
	return summary[:i], summary[i+1:]
}

// Earlier says when an incident was that ended before the one at hand.
func (say *Words) Earlier(in report.Incident) string {
	return say.T("An earlier incident lasted from %s to %s.", say.Time(in.From), say.Time(in.To))
}

// Incident says when an incident was.
func (say *Words) Incident(in report.Incident) string {
	from, to := say.Time(in.From), say.Time(in.To)
	if from == to {
		return say.T("Incident at %s.", from)
	}
	return say.T("Incident from %s to %s.", from, to)
}

// Speaks reports whether all of a finding's steps are in the language, so that
// the rule's advice need not be given beside them. It looks for Hangul.
func (w *Words) Speaks(steps []report.Step) bool {
	for _, s := range steps {
		if !strings.ContainsFunc(s.Text, func(r rune) bool { return unicode.Is(unicode.Hangul, r) }) {
			return false
		}
	}
	return true
}

var grounds = map[report.Grounds]msg.Text{
	report.GroundsNamed:       msg.Text("A program's own error names it."),
	report.GroundsMeasured:    msg.Text("The system log or the cluster's own records show it."),
	report.GroundsNecessary:   msg.Text("The component cannot work with this fault."),
	report.GroundsElimination: msg.Text("No error names it. It is inferred from the other evidence."),
	report.GroundsOnset:       msg.Text("No error names it. The failure began or ended with this change."),
}

// Grounds says how a cause is known; "" for a report that does not say.
func (w *Words) Grounds(g report.Grounds) string { return w.Text(grounds[g]) }
