package brief

import (
	"strings"
	"time"

	"coldplane/bundle"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/report/words"
)

// Suspects returns a heading, and a line for each change that preceded an unexplained failure.
func Suspects(r *report.Report, say *words.Words) (heading string, lines []string) {
	for _, s := range r.Verdict.Suspects {
		when := say.T("as it began")
		if s.SecondsBefore > 0 {
			when = say.T("%s before", strings.Replace(msg.Duration(time.Duration(s.SecondsBefore)*time.Second).String(), ".0 ", " ", 1))
		}
		lines = append(lines, bundle.FormatTime(s.Time)+" ("+when+") "+located(s.Node, s.Text))
	}
	return say.T("Suspects: the last changes before the failure (they may be unrelated)"), lines
}
