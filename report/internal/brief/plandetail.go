package brief

import (
	"strings"

	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/report/words"
)

// PlanDetail is the summary of a plan for a line that already has its versions and its outcome.
func PlanDetail(pl *report.Plan, say *words.Words) string {
	return strings.TrimPrefix(pl.Summary, say.Text(msg.Sprintf("The upgrade to %s is blocked.", pl.To()))+" ")
}
