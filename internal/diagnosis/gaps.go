package diagnosis

import (
	"slices"

	"coldplane/analyze"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// skippedChecks returns the rules that could have found something critical on a node, and lacked the evidence.
func (d *Diagnosis) skippedChecks(node string) (ids []string) {
	for _, x := range d.Report.Results {
		grave := func(r *analyze.Rule) bool {
			return r.ID == x.Rule && !r.Evidence && slices.Contains(r.Severities, report.Critical)
		}
		if x.Outcome == report.Unknown && x.Subject == node && slices.ContainsFunc(d.Rules, grave) {
			ids = append(ids, x.Rule)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// gapStanding is what the results of the other rules make of the evidence that a node lacks. It weighs only before an upgrade.
func (d *Diagnosis) gapStanding(node, target string) (s standing) {
	if skipped := d.skippedChecks(node); skipped != nil {
		s.note, s.blocksAudit = msg.Sprintf("Skipped because of it: %s.", msg.List(skipped, 8)), target != ""
	}
	return s
}
