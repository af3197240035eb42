package words

import (
	"strings"
	"unicode"

	"coldplane/bundle"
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
	return say.T("An earlier incident lasted from %s to %s.", bundle.FormatTime(in.From), bundle.FormatTime(in.To))
}

// Incident says when an incident was.
func (say *Words) Incident(in report.Incident) string {
	from, to := bundle.FormatTime(in.From), bundle.FormatTime(in.To)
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
