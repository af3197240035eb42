package pro

import (
	"slices"

	"coldplane/analyze"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/procedure"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "PRO101", Name: "procedure-unfinished", Scope: analyze.PerCluster, Kubeadm: true,
	Severities: []report.Severity{report.Critical, report.High, report.Medium, report.Low},
	Component:  component.PKI, Reason: reason.Procedure.General(),
	Doc: analyze.Doc{
		Title: "A reset, a restore or another procedure was not finished",
		Why: "Each step of a procedure leaves something behind, which shows how far it has got. This rule follows the replacement of the cluster CA or the service account key, a restore of etcd, the replacement of a member, " +
			"the reset of a node, a new cluster in the place of an old one, and the removal or renaming of a node. It names the step whose absence does most harm.",
		Fix: "Do the remaining steps on every node. Keep the old data, CA and keys until all nodes work.",
		Links: []string{"https://kubernetes.io/docs/tasks/tls/manual-rotation-of-ca-certificates/", "https://etcd.io/docs/latest/op-guide/recovery/",
			"https://kubernetes.io/docs/reference/setup-tools/kubeadm/kubeadm-reset/"},
		Since: "v0.4",
	},
	Needs: []analyze.Need{procedure.Unfinished},
	Run:   unfinished,
})

func unfinished(p *analyze.Pass) error {
	all, _ := procedure.Unfinished.In(p)
	for _, x := range all {
		first, harms := x.Gravest()
		if !harms {
			continue
		}
		f := analyze.Finding{Node: first.Node, Subject: x.Name, Component: x.Component, Reason: x.Reason, Severity: first.Harm, ObservedAt: first.Begun.Time,
			Text: msg.Sprintf("%s, but %s.", first.Begun.Text, first.Text), Evidence: []analyze.Evidence{first.Evidence, first.Begun.Evidence}}
		if first.Latent {
			f.Kind = report.Risk
		}
		var left defect.Unfinished
		var others []msg.Text
		for _, l := range x.Left {
			step, text := defect.Undone{Step: l.Step, Target: l.Target}, l.Text
			if l.Node != nil {
				step.Node = l.Node.Name
			}
			if l.Node != nil && l.Node == l.Begun.Node && l.Node != first.Node {
				text = msg.Sprintf("on %s, %s", l.Node.Name, l.Text)
			}
			if left.Steps = append(left.Steps, step); text != first.Text && !slices.Contains(others, text) {
				others = append(others, text)
			}
		}
		if f.Defect = left; others != nil {
			f.Text = msg.Sentences(f.Text, msg.Sprintf("Also, %s.", msg.Join(others, "; ")))
		}
		p.Report(f)
	}
	return nil
}
