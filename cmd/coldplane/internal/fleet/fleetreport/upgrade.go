package fleetreport

import (
	"strings"

	"coldplane/analyze/releases"
	"coldplane/cmd/coldplane/internal/plaintext"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// An UpgradeState says whether a cluster can take the target.
type UpgradeState string

// States of an upgrade. All but NotChecked are outcomes of a report.Plan.
const (
	Blocked    UpgradeState = "blocked"
	Incomplete UpgradeState = "incomplete"
	Ready      UpgradeState = "ready"
	NotChecked UpgradeState = "not-checked"
)

// An Upgrade is the result of a cluster's pre-upgrade audit.
type Upgrade struct {
	State    UpgradeState `json:"state"`
	Target   string       `json:"target,omitempty"`  // that the cluster was analyzed for
	Reached  bool         `json:"reached,omitempty"` // ready, because it runs the target already
	Why      string       `json:"why,omitempty"`
	Blockers int          `json:"blockers,omitempty"` // numbers of findings
	Warnings int          `json:"warnings,omitempty"`
}

func (u Upgrade) label() string {
	if u.Reached {
		return "already upgraded"
	}
	return strings.ReplaceAll(string(u.State), "-", " ")
}

func upgradeOf(r *report.Report, target string) Upgrade {
	p := r.Plan
	if p == nil {
		return Upgrade{State: NotChecked, Why: "Analyzed without --target."}
	}
	audited := short(p.Target)
	if target != "" && !isFor(p, target) {
		return Upgrade{State: NotChecked, Target: audited, Why: "Analyzed for " + audited + "."}
	}
	u := Upgrade{State: UpgradeState(p.Outcome()), Target: audited, Blockers: len(p.Blockers), Warnings: len(p.Warnings)}
	switch {
	case u.State == Blocked:
		u.Why = whyBlocked(r).String()
	case u.State == Incomplete:
		u.Why = whyIncomplete(r)
	case p.Reached:
		u.Reached, u.Why = true, "Already runs "+short(p.From)+"."
	case u.Warnings > 0:
		u.Why = plaintext.Count(u.Warnings, "warning") + "."
	}
	return u
}

// isFor reports whether a plan is that for a target.
func isFor(p *report.Plan, target string) bool {
	from, _ := releases.Parse(p.From)
	to, _ := releases.Parse(p.Target)
	asked, isVersion := releases.Parse(target)
	return p.Target == target || isVersion && to == asked || target == report.NextMinor && to.Minor == from.Minor+1
}

// whyBlocked counts what blocks the upgrade, and states the first finding.
func whyBlocked(r *report.Report) msg.Text {
	var causes []msg.Text
	switch v := r.Verdict; {
	case r.Plan.Incident == "":
	case v.Incident != report.IncidentOngoing && !failing(v.Control) && failing(v.UserPlane): // in the reports of earlier versions
		causes = append(causes, msg.Text("Workloads are not ready"))
	default:
		causes = append(causes, msg.Text("Ongoing incident"))
	}
	ids := r.Plan.Blockers
	if len(ids) > 0 {
		causes = append(causes, msg.Count(len(ids), "%d finding", "%d findings"))
	}
	why := msg.List(causes, 0)
	switch {
	case why == "":
		return msg.Plain(short(r.Plan.Summary))
	case len(ids) == 0 || r.Find(ids[0]) == nil:
		return msg.Sprintf("%s.", why)
	case len(ids) > 1:
		why = msg.Sprintf("%s, the first", why)
	}
	f := r.Find(ids[0])
	return msg.Sprintf("%s: %s", why, tagged(firstSentence(f), short(f.Rule)))
}

// whyIncomplete says what the audit lacked: release data, or evidence.
func whyIncomplete(r *report.Report) string {
	var why []string
	target, isVersion := releases.Parse(r.Plan.Target)
	if !isVersion {
		return "The cluster's version is unknown."
	}
	open, absent := len(r.Plan.Open), r.Plan.Uncollected
	if len(absent) > 0 {
		why = append(why, clip("Not collected: "+strings.Join(absent, ", ")+".", 90))
	}
	if _, known := releases.KubeadmOf(target.Minor); !known || open+len(absent) == 0 {
		why = append(why, "No release data for "+target.MinorString()+".")
	}
	if open > 0 {
		why = append(why, plaintext.Count(open, "check")+" lacked data.")
		if collect := r.Verdict.Collect; len(collect) > 0 {
			why = append(why, clip("Collect "+collect[0].What+".", 90))
		}
	}
	return strings.Join(why, " ")
}

// tagged is a finding's text with its rule, as a report shows it.
func tagged(text, rule string) string {
	if rule == "" {
		return text
	}
	return strings.TrimSuffix(text, ".") + " [" + rule + "]"
}
