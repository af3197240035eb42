package auditlog

import (
	"strings"

	"coldplane/bundle/redact"
)

// Agents overwrites the secrets in user agents as in a line of a log. It remembers the results,
// because a log repeats a few agents.
type Agents struct {
	// Redactor, if set, knows the secrets of the node's files.
	Redactor *redact.Redactor

	masked map[string]string
}

// Mask returns a user agent without its secrets.
func (a *Agents) Mask(agent string) string {
	const remembered = 1024
	masked, ok := a.masked[agent]
	if !ok {
		if a.masked == nil || len(a.masked) >= remembered {
			a.masked = map[string]string{}
		}
		masked = a.Redactor.String(agent)
		a.masked[strings.Clone(agent)] = masked
	}
	return masked
}
