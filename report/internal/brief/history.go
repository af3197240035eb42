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
			b.Detail = strings.TrimSpace(b.Detail + " " + change)
		default:
			cause := o.Summary + " " + say.T("The cause was not found.")
			if o.Cause != nil {
				cause = report.Sentence(o.Cause.Text)
			}
			line := strings.TrimSpace(say.T("Incident at %s: %s", clock(r, say, o.From, "15:04"), cause) + " " + change)
			b.Status, b.Lists = append(b.Status, line), append(b.Lists, line)
		}
	}
}

// lastChange is a sentence, or "".
func lastChange(o report.Outage, say *words.Words) string {
	for _, m := range slices.Backward(o.Story) {
		if m.Part == report.PartChange && m.Time.Sub(o.From) < time.Second {
			return say.T("The last change before the failure: %s.", strings.TrimSuffix(located(m.Node, report.Sentence(m.Text)), "."))
		}
	}
	return ""
}
