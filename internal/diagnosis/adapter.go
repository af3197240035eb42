package diagnosis

import (
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/internal/diagnosis/cause"
	"coldplane/internal/diagnosis/fault"
	"coldplane/internal/diagnosis/propose"
	"coldplane/internal/model/blame"
	"coldplane/internal/model/component"
	"coldplane/internal/model/function"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A draft is what a rule has reported, with what the rest of the evidence makes of it.
type draft struct {
	report.Finding
	standing
	expiredWaiver msg.Text
	blamed        blame.Proposal
}

func draftOf(h *cause.Hypothesis) *draft { return h.Source.(*draft) }

// origins are the rules that pass on what the general mechanisms have found.
var origins = map[string]cause.Origin{"HAV303": cause.FailingFunction, "STA304": cause.OpenFailure, "DEP106": cause.Relation}

// hypotheses has one for each draft, of built-in and custom rules alike.
func (d *Diagnosis) hypotheses() (out []cause.Hypothesis) {
	for _, f := range d.Report.Findings {
		x := &draft{Finding: f}
		if d.Engine != nil {
			d.judge(x)
		}
		h := Hypothesis(x.Finding, d.Rules)
		h.Source, h.Cluster, h.Waived = x, d.clusterOf(f), x.Waiver != nil && d.Engine != nil
		h.Fixed = d.Engine == nil || !d.BuiltIn(f.Rule) || f.Reason == reason.EvidenceIncomplete && f.Kind != report.Risk
		if x.ceiling != "" {
			h.Impact = min(h.Impact, cause.Impact(x.ceiling.Rank()))
		} else if x.blocksAudit {
			h.Impact = cause.Minor
		}
		if blamed, ok := f.Defect.(blame.Proposal); ok {
			x.blamed, x.Defect, h.Settings = blamed, blamed.Defect, propose.Settings(h, blamed.Culprits)
		}
		out = append(out, h)
	}
	return out
}

// Hypothesis is the adapter. A rule states by a finding's severity how much that breaks.
func Hypothesis(f report.Finding, rules []*analyze.Rule) cause.Hypothesis {
	h := cause.Hypothesis{ID: f.ID, Node: f.Node, Subject: f.Subject, Component: f.Component, Kind: f.Kind, Reason: f.Reason, Confidence: f.Confidence,
		Grounds: f.Grounds, Args: f.Args, Evidence: f.Evidence, ObservedAt: f.ObservedAt, EndedAt: f.EndedAt, BeganEarlier: f.BeganEarlier, Reported: f.Reported,
		Origin: origins[f.Rule], Proposer: f.Rule, Topic: strings.TrimRight(f.Rule, "0123456789"), Impact: cause.Impact(f.Severity.Rank()), Function: function.BrokenBy(&f)}
	if h.Origin == cause.FailingFunction {
		h.Function = f.Subject
	} else if h.Origin == cause.Detector && slices.ContainsFunc(rules, func(r *analyze.Rule) bool { return r.ID == f.Rule && r.Symptom }) {
		h.Origin = cause.Observer
	}
	switch h.Predicts, _ = f.Defect.(fault.Kind); {
	case f.Rule == "CAP117": // unlike in etcd, each query of kine passes over the history
		h.Predicts.Effects = []fault.Effect{fault.InLog.Of(reason.SlowDisk)}
	case h.Impact == cause.Total && (f.Reason == reason.ControlPlaneReset || f.Reason == reason.ManifestInvalid && f.Component == component.Kubelet):
		h.Predicts.Stops = component.StaticPods // none of them has a manifest
	case f.Component == component.Kubeadm && reason.ClassOf(f.Reason) == reason.Procedure && f.Reason != reason.SetUpAlready:
		h.Predicts.Stops = []report.ComponentName{} // no command is waiting
	case f.Component == component.PKI && f.Reported && fault.Users(f.Component, f.Reason, f.Subject) == nil:
		h.Predicts.Stops = []report.ComponentName{component.Kubeadm} // a log does not say which certificate it is, but kubeadm uses them all
	}
	return h
}

// clusterOf relies on the subject of a finding about a whole cluster to end in its name, in parentheses.
func (d *Diagnosis) clusterOf(f report.Finding) string {
	for node, name := range d.Clusters {
		if f.Node == node || f.Node == "" && strings.HasSuffix(f.Subject, "("+name+")") {
			return name
		}
	}
	return ""
}
