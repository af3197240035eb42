package cap

import (
	"fmt"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/space"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "CAP114", Name: "etcd-growth-forecast", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.High, report.Medium},
	Component:  component.EtcdCluster,
	Latent:     true,
	Doc: analyze.Doc{
		Title: "The etcd database is growing towards its quota",
		Why: "Two databases of the same cluster from different times show how fast the live data grows. The last writes of one show a client that is filling it now. At that rate the database will reach its quota, and etcd " +
			"will stop accepting writes.",
		Fix:   "Find the resource type that grows and stop its growth before the quota is reached. Raise the quota only as a last resort.",
		Links: []string{"https://github.com/etcd-io/etcd/tree/main/contrib/mixin"},
		Since: "v0.1",
	},
	Params: []analyze.Param{
		{Name: "high", Default: 7, Unit: "days", Source: "a week to respond"},
		{Name: "medium", Default: 30, Unit: "days", Source: "a month"},
		{Name: "apart", Default: 24, Unit: "hours", Source: "a shorter interval shows a rollout, not a trend"},
		{Name: "imminent", Default: 60, Unit: "minutes", Source: "the last writes of one database say little about a longer time"},
	},
	Needs: []analyze.Need{etcddb.OnNode},
	Wants: []analyze.Need{growth, etcddb.QuotaOf},
	Uses:  []analyze.Need{objects.Cluster},
	Run:   forecast,
})

// filling reports a client that was using up the quota when the database was collected.
func filling(p *analyze.Pass) bool {
	set, err := objects.Cluster.Try(p, nil)
	if err != nil || set.DB.Kine || !set.Store.PagesCounted() {
		return false
	}
	m := member{set.DB.File.Node, set.DB, set.Store, quotaFor(p, set.DB.File.Node)}
	last, _ := set.LastWrite()
	if now, _ := p.AsOf(nil); m.fill() == 0 || now.Sub(last.Time) > space.DefaultInterval {
		return false
	}
	inflow, _ := space.Inflow.Try(p, m.node) // always there
	rate, room := inflow(set, m.quota.Bytes), float64(max(0, m.quota.Bytes-m.s.Pages.InUse))
	if rate*60*p.Param("imminent") <= room {
		return false
	}
	d := m.noSpace(p)
	d.Filling, d.Filler = true, d.Usage.Filler
	p.Report(analyze.Finding{
		Subject: "database growth", Severity: report.High, Confidence: report.Probable, Evidence: m.evidence(), Defect: d, Args: m.aboutFiller(),
		Text: msg.Sprintf("etcd will be full in about %s, because more keeps being added to %s (%s). In the last %s it grew by %s. The quota is %s.",
			msg.Duration(time.Duration(room/rate)*time.Second), space.What(d.Filler), space.Who(d.Filler), msg.Duration(space.Window), size(int64(rate*space.Window.Seconds())), m.quota.Message()),
	})
	return true
}

func forecast(p *analyze.Pass) error {
	if filling(p) {
		return nil
	}
	g, err := growth.Try(p, nil)
	if err != nil {
		p.UnknownErr(bundle.KindStore, nil, err)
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
		Text: msg.Sentences(
			msg.Count(int(max(days, 0)+0.5), "The etcd database will reach its quota in %d day.", "The etcd database will reach its quota in %d days."),
			msg.Sprintf("Live data grew from %s to %s between %s and %s, or %s per day. The quota is %s.",
				size(a), size(b), bundle.FormatTime(g.from.at), bundle.FormatTime(g.to.at), size(int64(perDay)), q.Message())),
		Evidence: []analyze.Evidence{analyze.See(g.to.db.Ref(), fmt.Sprintf("%s live", size(b))), analyze.Expect(g.from.db.Ref(), fmt.Sprintf("%s live", size(a)))},
	})
	return nil
}
