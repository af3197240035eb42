package plan

import (
	"slices"
	"strings"

	"coldplane/analyze/releases"
	"coldplane/bundle"
	"coldplane/internal/model/component"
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
	case "EXT104": // kubeadm refuses an old etcd, but not one without TLS
		return f.Subject == "external etcd version"
	case "UPG503": // the upgrade restarts the kubelet
		return f.Subject == "swap"
	case "UPG102", "UPG302", "UPG501", "UPG502", "UPG504": // kubeadm refuses or aborts
		return high
	case "UPG301", "UPG402", "UPG403", "UPG404", "STA103": // an upgraded component does not start
		return high
	case "DIR102", "STA101", "STA102": // kubeadm takes other data or another manifest than the one in use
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
	for _, x := range results {
		if x.Outcome == report.Errored && !slices.Contains(out, x.Rule) { // any rule can find a blocker
			out = append(out, x.Rule)
		}
	}
	return out
}

// judge sorts the findings into blockers and warnings, and sets the state and the summary.
func (p *planner) judge() {
	pl := p.plan
	if pl.Incident = p.incident(); pl.Reached && pl.Incident == "" && !p.lacksInput() {
		text := msg.Sprintf("The cluster already runs %s, so there is nothing to upgrade.", pl.From)
		if asked, _ := releases.Parse(pl.Target); asked.Minor < p.from.Minor {
			text = msg.Sprintf("The cluster already runs %s: there is nothing to upgrade, and a downgrade to %s is not supported.", pl.From, pl.To())
		}
		pl.State, pl.Summary = report.PlanReady, p.e.Render(text)
		return
	}
	for _, f := range p.r.Findings {
		switch {
		case strings.HasPrefix(f.Rule, "BUN"):
			// Missing input makes the audit incomplete. It is not a fault of the cluster.
			if f.Severity.AtLeast(report.Medium) && !slices.Contains(pl.Open, f.Rule) {
				pl.Open = append(pl.Open, f.Rule)
			}
		case blocks(f) && f.Rule == "UPG102": // other blockers follow from a target that is too far
			pl.Blockers = slices.Insert(pl.Blockers, 0, f.ID)
		case blocks(f):
			pl.Blockers = append(pl.Blockers, f.ID)
		case f.Severity.AtLeast(report.Medium):
			pl.Warnings = append(pl.Warnings, f.ID)
		}
	}
	gaps := p.gaps()
	var lead, current, workloads msg.Text
	if state := p.r.Verdict.UserPlane; state == report.PlaneDown || state == report.PlaneDegraded {
		workloads = msg.Text("Some workloads are not ready, and draining a node may take more of them down.")
	}
	switch to := pl.To(); {
	case pl.Incident != "":
		pl.State, lead = report.PlanBlocked, msg.Sentences(msg.Sprintf("Do not upgrade to %s during an incident.", to), msg.Plain(pl.Incident))
	case len(pl.Blockers) > 0:
		pl.State, lead = report.PlanBlocked, msg.Sentences(msg.Sprintf("The upgrade to %s is blocked.", to), p.whyBlocked())
	case gaps != "":
		pl.State, lead = report.PlanUnknown, msg.Sprintf("The upgrade to %s could not be fully checked.", to)
	case len(pl.Warnings) > 0:
		pl.State, lead = report.PlanWarnings, msg.Sprintf("The cluster can be upgraded to %s, with warnings.", to)
	case workloads != "":
		pl.State, lead = report.PlanWarnings, msg.Sprintf("The cluster can be upgraded to %s.", to)
	default:
		pl.State, lead = report.PlanReady, msg.Sprintf("The cluster can be upgraded to %s.", to)
	}
	if p.target.Compare(p.from) == 0 {
		current = msg.Sprintf("The control plane already runs %s.", pl.From)
	}
	pl.Summary = p.e.Render(msg.Sentences(lead, current, gaps, workloads, p.waived()))
}

// whyBlocked quotes the first blocker, and counts the others.
func (p *planner) whyBlocked() msg.Text {
	first := msg.Plain(report.Sentence(p.r.Find(p.plan.Blockers[0]).Message))
	if more := len(p.plan.Blockers) - 1; more > 0 {
		return msg.Sentences(first, msg.Count(more, "There is %d more blocker.", "There are %d more blockers."))
	}
	return first
}

// rulesOf returns the rules that have made some findings.
func (p *planner) rulesOf(ids []string) (rules []string) {
	for _, id := range ids {
		if rule := p.r.Find(id).Rule; !slices.Contains(rules, rule) {
			rules = append(rules, rule)
		}
	}
	return rules
}

// gaps adds the skipped checks to the plan and describes what the audit could not cover.
// It returns "" for a complete audit.
func (p *planner) gaps() msg.Text {
	var parts []msg.Text
	if _, known := releases.KubeadmOf(p.target.Minor); !known {
		parts = append(parts, msg.Sprintf("This version of coldplane has no release data for Kubernetes 1.%d (its latest is 1.%d).", p.target.Minor, releases.NewestMinor()))
	}
	if absent := p.plan.Uncollected; len(absent) > 0 {
		parts = append(parts, msg.Count(len(absent), "%d control plane node was not collected: %s.", "%d control plane nodes were not collected: %s.", msg.List(absent, 8)))
	}
	skipped := skippedChecks(p.r.Results)
	blocking := p.rulesOf(p.plan.Blockers)
	switch named := slices.DeleteFunc(slices.Clone(skipped), func(rule string) bool { return slices.Contains(blocking, rule) }); {
	case len(named) > 0:
		parts = append(parts, msg.Count(len(named), "%d upgrade check was skipped: %s.", "%d upgrade checks were skipped: %s.", msg.List(named, 4)))
	case slices.Contains(p.plan.Open, "BUN102"):
		parts = append(parts, msg.Text("The inputs are not those of one cluster at one time."))
	case len(p.plan.Open) > 0, p.lacksInput():
		parts = append(parts, msg.Text("Some input is missing or unreadable."))
	}
	p.plan.Open = append(p.plan.Open, skipped...)
	return msg.Sentences(parts...)
}

// lacksInput reports whether an input was named and could not be used.
func (p *planner) lacksInput() bool {
	return slices.ContainsFunc(p.r.Inputs, func(in report.Input) bool { return in.State == "unusable" })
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

// onlyAside reports whether something is failing, but nothing that an upgrade depends on: workloads, or
// a webhook whose rules are known. ADM101 is critical for one that is in the way.
func (p *planner) onlyAside() (failing bool) {
	for _, f := range p.r.Findings {
		if f.Kind == report.Risk || f.EndedAt != nil || !f.Severity.AtLeast(report.High) {
			continue
		}
		if aside := f.Component == component.Workloads || f.Rule == "ADM101" && f.Args.Resource != ""; !aside || blocks(f) {
			return false
		}
		failing = true
	}
	return failing && p.r.Verdict.Control != report.PlaneDown
}

// incident describes the ongoing incident, or returns "". kubeadm's health checks fail
// during one, and the upgrade restarts an etcd member on every node.
func (p *planner) incident() string {
	if p.onlyAside() {
		return ""
	}
	var parts []msg.Text
	switch p.r.Verdict.Control {
	case report.PlaneDown:
		parts = append(parts, msg.Text("The control plane is down."))
	case report.PlaneDegraded:
		parts = append(parts, msg.Text("The control plane is degraded."))
	}
	if in, ok := report.Fact[report.Incident](p.r, report.FactIncident); ok {
		parts = append(parts, msg.Sprintf("The incident began at %s.", bundle.FormatTime(in.From)))
	}
	return p.e.Render(msg.Sentences(parts...))
}
