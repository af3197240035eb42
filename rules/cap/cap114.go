package cap

import (
	"fmt"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/bundle"
	"coldplane/internal/component"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "CAP114", Name: "etcd-growth-forecast", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.High, report.Medium},
	Component:  component.EtcdCluster,
	Latent:     true,
	Doc: analyze.Doc{
		Title: "The database is growing towards its quota",
		Why:   "Two databases of one cluster at different times give the rate at which live data grows, and with the quota the day on which writes stop.",
		Fix:   "Find what grows (CAP105) and stop it before that day; the quota is the last resort.",
		Links: []string{"https://github.com/etcd-io/etcd/tree/main/contrib/mixin"},
		Since: "v0.1",
	},
	Params: []analyze.Param{
		{Name: "high", Default: 7, Unit: "days", Source: "a week to act"},
		{Name: "medium", Default: 30, Unit: "days", Source: "a month"},
		{Name: "apart", Default: 24, Unit: "hours", Source: "closer points measure a deployment, not growth"},
	},
	Needs: []analyze.Need{growth},
	Wants: []analyze.Need{etcddb.QuotaOf},
	Run:   forecast,
})

func forecast(p *analyze.Pass) error {
	g, ok := growth.In(p)
	if !ok {
		return nil
	}
	if 24*g.days() < p.Param("apart") {
		p.Unknown(bundle.KindStore, nil, bundle.Undecided, fmt.Sprintf("the databases are less than %g hours apart", p.Param("apart")))
		return nil
	}
	a, b := g.from.db.Store.LiveRec, g.to.db.Store.LiveRec
	q := quotaFor(p, g.to.db.File.Node)
	if b <= a || q.Off {
		return nil
	}
	if q.Outgrown(g.to.db.Store.Pages.DBSize) {
		p.Unknown(bundle.KindManifests, nil, bundle.Undecided, quotaUnsaid)
		return nil
	}
	perDay := float64(b-a) / g.days()
	days := float64(q.Bytes-b) / perDay
	var sev report.Severity
	switch {
	case days < p.Param("high"):
		sev = report.High
	case days < p.Param("medium"):
		sev = report.Medium
		if p.Target() != "" {
			sev = report.High // an upgrade is no time to run out of room
		}
	default:
		return nil
	}
	p.Report(analyze.Finding{
		Subject: "database growth", Severity: sev, Confidence: report.Probable,
		Message: fmt.Sprintf("live data grew from %s to %s between %s and %s, %s a day: the quota of %s is reached in %.0f days",
			size(a), size(b), bundle.FormatTime(g.from.at), bundle.FormatTime(g.to.at), size(int64(perDay)), q, max(days, 0)),
		Evidence: []analyze.Evidence{analyze.See(g.to.db.Ref(), fmt.Sprintf("%d bytes live", b)), analyze.Expect(g.from.db.Ref(), fmt.Sprintf("%d bytes live", a))},
	})
	return nil
}
