package report

import "strings"

// States of a Plan.
const (
	PlanReady    = "ready"    // every upgrade check ran, and nothing at medium or above was found
	PlanWarnings = "warnings" // every upgrade check ran, and no finding blocks the upgrade
	PlanBlocked  = "blocked"  // a finding or an ongoing incident blocks the upgrade
	PlanUnknown  = "unknown"  // no blocker was found, but checks were skipped or the target is unknown
)

// NextMinor is the target that stands for the minor version after the cluster's. A report keeps
// it only if the cluster's version is unknown.
const NextMinor = "next"

// A Plan is the ordered checklist of an upgrade to a target.
type Plan struct {
	From     string `json:"from"` // Kubernetes version that runs; "" when unknown
	Target   string `json:"target"`
	State    string `json:"state"`
	Summary  string `json:"summary"`
	Incident string `json:"incident,omitempty"` // what goes on in the cluster and must end first
	Reached  bool   `json:"reached,omitempty"`  // every node runs the target or a later version
	// LatestPatch is set if only the minor version was asked for. The steps install its latest patch.
	LatestPatch bool `json:"latestPatch,omitempty"`
	// Uncollected are the control plane nodes that the cluster has and the input lacks.
	Uncollected []string    `json:"uncollected,omitempty"`
	Blockers    []string    `json:"blockers"` // ids of findings
	Warnings    []string    `json:"warnings"`
	Open        []string    `json:"open"`  // ids of skipped upgrade checks, and of findings about missing input
	First       []Step      `json:"first"` // before anything is touched
	Stages      []PlanStage `json:"stages"`
	Rewrites    []Rewrite   `json:"rewrites"`
}

// Outcome is the word that opens an upgrade audit: "ready", "blocked" or "incomplete".
func (p *Plan) Outcome() string {
	switch p.State {
	case PlanReady, PlanWarnings:
		return "ready"
	case PlanBlocked:
		return "blocked"
	}
	return "incomplete"
}

// To is the target as people call it: without a patch if the latest is meant.
func (p *Plan) To() string {
	if p.LatestPatch {
		return strings.TrimSuffix(p.Target, ".0")
	}
	return p.Target
}

// A PlanStage is one minor of the way.
type PlanStage struct {
	Version string     `json:"version"`
	Etcd    string     `json:"etcd,omitempty"` // image tag the stage brings; "" when unknown or external
	Steps   []PlanStep `json:"steps"`
}

// A PlanStep is one thing to do on one node, in order.
type PlanStep struct {
	Node    string `json:"node,omitempty"`
	Text    string `json:"text"`
	Command string `json:"command,omitempty"`
}

// A Rewrite is one change kubeadm makes to a manifest.
type Rewrite struct {
	Node      string `json:"node"`
	Component string `json:"component"`
	Item      string `json:"item"`
	Have      string `json:"have,omitempty"`
	Want      string `json:"want,omitempty"`
	HandEdit  bool   `json:"handEdit"` // made by hand, not a default of the running minor
	Loses     string `json:"loses,omitempty"`
}

// Text says a rewrite in a line.
func (w Rewrite) Text() string {
	s := w.Node + " " + w.Component + ": " + w.Item
	switch {
	case w.Want == "":
		s += " = " + w.Have + " is removed"
	case w.Have == "":
		s += " = " + w.Want + " is added"
	default:
		s += ": " + w.Have + " → " + w.Want
	}
	if w.HandEdit {
		s += " (manual change"
		if w.Loses != "" {
			s += "; " + w.Loses
		}
		s += ")"
	}
	return s
}

// A Baseline is what changed since an earlier report.
type Baseline struct {
	Note       string    `json:"note,omitempty"`    // what makes the comparison doubtful: another cluster, questions that were not asked then
	Version    string    `json:"version,omitempty"` // of the tool that made it
	New        []string  `json:"new"`               // ids of findings that were not there
	Fixed      []Finding `json:"fixed"`             // findings that are gone
	Unanswered []Finding `json:"unanswered"`        // gone because the question can no longer be answered
	Unchanged  int       `json:"unchanged"`
}
