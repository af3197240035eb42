package brief

import (
	"strings"

	"coldplane/internal/shellword"
	"coldplane/report"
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
