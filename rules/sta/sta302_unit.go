package sta

import (
	"coldplane/analyze"
	"coldplane/internal/model/health"
	"coldplane/internal/text/msg"
)

// failedUnit reports a service that systemd saw fail, where no log shows its exit.
func (j *judgement) failedUnit(now health.Interval) bool {
	u := j.status.Service
	if u == nil || !u.Failed() {
		return false
	}
	j.p.Report(analyze.Finding{Subject: j.name, Component: j.status.Component, Severity: down(j.status.Component), ObservedAt: now.From,
		Text:     msg.Sprintf("%s has failed (result: %s).", u.Name, u.Result),
		Evidence: []analyze.Evidence{analyze.See(now.Ref, now.Text.String())}})
	return true
}
