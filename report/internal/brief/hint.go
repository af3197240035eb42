package brief

import (
	"cmp"
	"strings"
	"time"

	"coldplane/internal/shellword"
	"coldplane/report"
	"coldplane/report/words"
)

// Hint suggests another command of coldplane on the inputs of a report.
func Hint(r *report.Report, text, command string, flags ...string) report.Step {
	words := []string{"coldplane", command}
	for _, input := range r.Arguments {
		words = append(words, shellword.Quote(input))
	}
	if len(r.Arguments) == 0 {
		words = append(words, "INPUT")
	}
	return report.Step{Text: text, Command: strings.Join(append(words, flags...), " ")}
}

// inWords adds the language and the zone of a report to a hint.
func inWords(hint report.Step, say *words.Words) report.Step {
	if say.Lang() != "en" {
		hint.Command += " --lang " + say.Lang()
	}
	if at := say.Local(time.Time{}); at.Location() != time.UTC && !strings.HasPrefix(hint.Command, "coldplane certs") {
		zone := cmp.Or(at.Location().String(), at.Format("-07:00"))
		hint.Command += " --timezone=" + zone
	}
	return hint
}
