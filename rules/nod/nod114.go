package nod

import (
	"coldplane/analyze"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/speed"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "NOD114", Name: "control-plane-short-of-cpu", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.High, report.Medium},
	Component:  component.Host, Reason: reason.CPUThrottled,
	Doc: analyze.Doc{
		Title: "etcd or the API server does not get enough CPU time",
		Why: "A process that has used up its CPU quota is paused until the next period, even on an idle machine. Other processes and other virtual machines can take its time too. " +
			"etcd then logs the same warnings as on a slow disk.",
		Fix:   "Remove the CPU limit that the finding names. If the whole machine is busy, move other work away or add processors.",
		Links: []string{"https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/"},
		Since: "v0.3",
	},
	Needs: []analyze.Need{speed.OfCluster},
	Run:   func(p *analyze.Pass) error { return speed.Report(p, reason.CPUThrottled, reason.CPUStarved) },
})
