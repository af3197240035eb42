package plan

import (
	"slices"
	"strings"

	"coldplane/analyze/releases"
	"coldplane/bundle"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/upg"
)

// blocks reports whether a finding must be fixed before the upgrade can succeed: it is
// critical, or kubeadm upgrade fails on it.
func blocks(f report.Finding) bool {
	if f.Severity == report.Critical {
		return true
	}
	high := f.Severity.AtLeast(report.High)
	switch f.Rule {
	case "UPG103": // kubeadm counts the kubelet of a cordoned node too, which is a low finding
		return true
	case "UPG102", "UPG302", "UPG501", "UPG502", "UPG504": // kubeadm refuses or aborts
		return high
	case "UPG301", "UPG402", "UPG403", "UPG404": // an upgraded component does not start
		return high
	}
	return high && f.Reason == reason.KubeadmRefused
}

// skippedChecks returns the IDs of the upgrade rules that did not run, or ran only in part.
func skippedChecks(results []report.Result) []string {
	undecided := func(g report.Gap) bool { return g.Reason == string(bundle.Undecided) }
	ran, partial := map[string]bool{}, map[string]bool{}
	for _, x := range results {
		ran[x.Rule] = true
		if x.Rule == "UPG206" && x.Outcome == report.Unknown && !x.Flawed() {
			continue // most clusters have no audit log, and only a running API server has metrics
		}
		// A rule with a finding has that outcome even if it could not check everything.
		found := x.Outcome == report.Fail || x.Outcome == report.Suppressed
		if x.Outcome == report.Unknown || x.Outcome == report.Errored || found && (x.Flawed() || slices.ContainsFunc(x.Gaps, undecided)) {
			partial[x.Rule] = true
		}
	}
	var out []string
	for _, r := range upg.Rules.List() {
		if !ran[r.ID] || partial[r.ID] {
			out = append(out, r.ID)
		}
	}
	return out
}

// judge sorts the findings into blockers and warnings, and sets the state and the summary.
func (p *planner) judge() {
	pl := p.plan
	for _, f := range p.r.Findings {
		switch {
		case strings.HasPrefix(f.Rule, "BUN"):
			// Missing input makes the audit incomplete. It is not a fault of the cluster.
			if f.Severity.AtLeast(report.Medium) && !slices.Contains(pl.Open, f.Rule) {
				pl.Open = append(pl.Open, f.Rule)
			}
		case blocks(f):
			pl.Blockers = append(pl.Blockers, f.ID)
		case f.Severity.AtLeast(report.Medium):
			pl.Warnings = append(pl.Warnings, f.ID)
		}
	}
	gaps := p.gaps()
	pl.Incident = p.incident()
	if p.target.Less(p.from) {
		pl.State = report.PlanBlocked
		pl.Summary = p.e.Render(msg.Sprintf("%s is older than the current version %s. Choose a newer target version.", pl.Target, pl.From))
		pl.Blockers, pl.Warnings = ids(p.r.Findings, "UPG102"), []string{}
		return
	}
	var lead, current msg.Text
	switch {
	case pl.Incident != "":
		pl.State, lead = report.PlanBlocked, msg.Sentences(msg.Sprintf("Do not upgrade to %s during an incident.", pl.Target), msg.Plain(pl.Incident))
	case len(pl.Blockers) > 0:
		pl.State, lead = report.PlanBlocked, msg.Count(len(pl.Blockers), "%d finding blocks the upgrade to %s.", "%d findings block the upgrade to %s.", pl.Target)
	case gaps != "":
		pl.State, lead = report.PlanUnknown, msg.Sprintf("The upgrade to %s could not be fully checked.", pl.Target)
		if n := len(pl.Warnings); n > 0 {
			gaps = msg.Sentences(gaps, msg.Count(n, "%d finding needs action before the upgrade.", "%d findings need action before the upgrade."))
		}
	case len(pl.Warnings) > 0:
		pl.State, lead = report.PlanWarnings, msg.Count(len(pl.Warnings), "Fix %d finding first, then upgrade to %s.", "Fix %d findings first, then upgrade to %s.", pl.Target)
	default:
		pl.State, lead = report.PlanReady, msg.Sprintf("The cluster can be upgraded to %s.", pl.Target)
	}
	if p.target.Compare(p.from) == 0 {
		current = msg.Sprintf("The control plane already runs %s.", pl.From)
	}
	pl.Summary = p.e.Render(msg.Sentences(lead, current, gaps, p.waived()))
}

// gaps adds the skipped checks to the plan and describes what the audit could not cover.
// It returns "" for a complete audit.
func (p *planner) gaps() msg.Text {
	var parts []msg.Text
	if _, known := releases.KubeadmOf(p.target.Minor); !known {
		parts = append(parts, msg.Sprintf("This version of coldplane has no release data for Kubernetes 1.%d (its latest is 1.%d).", p.target.Minor, releases.NewestMinor()))
	}
	skipped := skippedChecks(p.r.Results)
	switch {
	case len(skipped) > 0:
		parts = append(parts, msg.Count(len(skipped), "%d upgrade check was skipped.", "%d upgrade checks were skipped."))
	case len(p.plan.Open) > 0:
		parts = append(parts, msg.Text("Some input is missing or unreadable."))
	}
	p.plan.Open = append(p.plan.Open, skipped...)
	return msg.Sentences(parts...)
}

// waived counts the findings that would have affected the state without their waivers.
func (p *planner) waived() msg.Text {
	n := 0
	for _, f := range p.r.Suppressed {
		if f.Severity.AtLeast(report.Medium) || blocks(f) {
			n++
		}
	}
	if n == 0 {
		return ""
	}
	return msg.Count(n, "%d waived finding is not counted.", "%d waived findings are not counted.")
}

// incident describes the ongoing incident, or returns "". kubeadm's health checks fail
// during one, and the upgrade restarts an etcd member on every node.
func (p *planner) incident() string {
	var parts []msg.Text
	switch p.r.Verdict.Control {
	case report.PlaneDown:
		parts = append(parts, msg.Text("The control plane is down."))
	case report.PlaneDegraded:
		parts = append(parts, msg.Text("The control plane is degraded."))
	}
	switch p.r.Verdict.UserPlane {
	case report.PlaneDown:
		parts = append(parts, msg.Text("Workloads are down."))
	case report.PlaneDegraded:
		parts = append(parts, msg.Text("Workloads are degraded."))
	}
	if in, ok := report.Fact[report.Incident](p.r, report.FactIncident); ok {
		parts = append(parts, msg.Sprintf("The incident began at %s.", bundle.FormatTime(in.From)))
	}
	return p.e.Render(msg.Sentences(parts...))
}
