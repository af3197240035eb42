package adm

import (
	"coldplane/analyze"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/speed"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "ADM407", Name: "client-overloads-api-server", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.High, report.Medium},
	Component:  component.APIServer, Reason: reason.ClientLoad,
	Doc: analyze.Doc{
		Title: "One client overloads the API server",
		Why: "To list all objects of a type, the API server encodes each of them and may hold all in memory. A client that does so in a loop, or from every node, slows all others and can get the server OOM-killed. " +
			"The client is taken from the requests in flight, the audit log or the API server's Trace lines.",
		Fix:   "Stop the client, or throttle it with a FlowSchema. Then change it to list once and watch.",
		Links: []string{"https://kubernetes.io/docs/concepts/cluster-administration/flow-control/"},
		Since: "v0.3",
	},
	Needs: []analyze.Need{speed.OfCluster},
	Run:   func(p *analyze.Pass) error { return speed.Report(p, reason.ClientLoad) },
})
