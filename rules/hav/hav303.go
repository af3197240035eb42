package hav

import (
	"slices"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/function"
	"coldplane/internal/model/need"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "HAV303", Name: "control-plane-function-fails", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Critical, report.High},
	Reason:     reason.DependencyUnavailable,
	Symptom:    true,
	Doc: analyze.Doc{
		Title: "A function of the control plane fails",
		Why: "The API must answer at the address that clients use, etcd must have quorum and accept writes, kube-controller-manager and kube-scheduler " +
			"must have a leader, and the kubelets must run the static pods. This rule reports a failure of one of these that no other finding accounts for.",
		Fix:   "Read the log of the component that fails, and find out what changed just before.",
		Links: []string{"https://kubernetes.io/docs/tasks/debug/debug-cluster/"},
		Since: "v0.3",
	},
	Needs: []analyze.Need{function.OfCluster}, Uses: []analyze.Need{need.OfCluster},
	Run: failingFunctions,
})

func failingFunctions(p *analyze.Pass) error {
	set, _ := function.OfCluster.In(p)
	if !failingInLogs(p, set) && !slices.ContainsFunc(set, func(s function.Status) bool { return s.State != report.FunctionUnknown }) {
		p.Unknown(bundle.KindProbe, nil, bundle.NotCollected, "the input does not show whether the control plane is running")
	}
	for _, s := range set {
		evidence := slices.DeleteFunc(slices.Clone(s.Evidence), func(e analyze.Evidence) bool { return e.Ref.Path == "" })
		if !s.Failing() || len(evidence) == 0 {
			continue
		}
		f := analyze.Finding{Node: s.Node, Subject: s.Name, Component: s.Component(), Severity: report.High, ObservedAt: s.Time,
			Text: msg.Sprintf("The control plane is degraded: %s.", s.Text), Evidence: evidence, Defect: defect.FunctionFails{Name: s.Name, Partial: s.Partial, FromWorker: s.FromWorker}}
		if outage := s.Name == report.FunctionAPI || s.Name == report.FunctionQuorum; outage && !s.Partial {
			f.Severity, f.Text = report.Critical, msg.Sprintf("The control plane is down: %s.", s.Text)
		} else if s.FromWorker {
			f.Text = msg.Sprintf("A worker is cut off from the control plane: %s.", s.Text)
		}
		p.Report(f)
	}
	return nil
}
