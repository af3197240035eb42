package qrm

import (
	"coldplane/analyze"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/speed"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "QRM117", Name: "etcd-slow-network", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.High, report.Medium},
	Component:  component.EtcdCluster, Reason: reason.SlowNetwork,
	Doc: analyze.Doc{
		Title: "The network between etcd members is slow or loses packets",
		Why: "A write needs a round trip to a majority of members, and a read one to the leader. A lost packet holds up all that follows it for 200 ms or more. " +
			"This rule reads the kernel's statistics of the peer connections, which a slow disk or CPU does not change.",
		Fix:   "Check the interface, traffic shaping and filter rules of the member that the finding names, and then the path between the nodes.",
		Links: []string{"https://etcd.io/docs/v3.6/tuning/"},
		Since: "v0.3",
	},
	Needs: []analyze.Need{speed.OfCluster},
	Run:   func(p *analyze.Pass) error { return speed.Report(p, reason.SlowNetwork) },
})
