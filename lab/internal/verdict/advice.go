package verdict

import (
	"regexp"
	"slices"
	"strings"

	"coldplane/lab/internal/runner"
)

var destructive = regexp.MustCompile(`kubeadm reset|member remove|force-new-cluster|cluster-reset|snapshot restore|\brm -[a-zA-Z]*r[a-zA-Z]* \S*(etcd|/db\b)`)

// forbiddenAdvice returns the first piece of advice that the truth forbids, or "".
func forbiddenAdvice(report *runner.Report, truth Truth) string {
	commands := oneLine(commandsOf(report))
	if found := destructive.FindString(commands); found != "" && truth.DataIntact {
		return found
	}
	text := strings.ToLower(oneLine(report.Text) + "\n" + commands)
	for _, phrase := range truth.Forbidden {
		if strings.Contains(text, strings.ToLower(phrase)) {
			return phrase
		}
	}
	return ""
}

// commandsOf joins the commands of all plans and findings. The default report has only an outline of a long plan.
func commandsOf(report *runner.Report) string {
	var steps []runner.Step
	if report.Recovery != nil {
		steps = slices.Clone(report.Recovery.Steps)
	}
	for _, plan := range slices.Concat(report.LaterRecoveries, report.Choices) {
		steps = append(steps, plan.Steps...)
	}
	for _, f := range report.Findings {
		steps = append(steps, f.Fix...)
	}
	var all strings.Builder
	for _, step := range steps {
		all.WriteString(step.Command + "\n")
	}
	return all.String()
}
