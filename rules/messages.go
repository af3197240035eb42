package rules

import (
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// messagesOf returns how the texts of a report, and the texts inside them, were made.
func messagesOf(r *report.Report, recorded *msg.Recorder) (out []report.Message) {
	seen := map[string]bool{}
	var add func(text string) string
	add = func(text string) string {
		if m, ok := recorded.Of(text); ok && !seen[text] {
			seen[text] = true
			out = append(out, report.Message(m))
			for _, arg := range m.Args {
				add(arg)
			}
		}
		return text
	}
	r.MapTexts(add)
	return out
}
