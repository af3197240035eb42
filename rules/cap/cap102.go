package cap

import (
	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/space"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "CAP102", Name: "etcd-near-quota", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Critical, report.High, report.Medium},
	Component:  component.EtcdCluster, Reason: reason.NearQuota, Latent: true,
	Doc: analyze.Doc{
		Title: "The etcd database is close to its quota",
		Why: "etcd compares the size of its database, including free pages, with the quota. The first write that would exceed the quota raises the NOSPACE alarm on " +
			"every member, and the cluster stops accepting writes.",
		Fix: "If less than half of the file is in use, compact and defragment one member at a time. Otherwise delete what fills it first. " +
			"Raise the quota last, on every member and to at most 8 GiB.",
		Links: []string{"https://etcd.io/docs/v3.6/op-guide/maintenance/#space-quota"},
		Since: "v0.1",
	},
	Params: []analyze.Param{
		{Name: "critical", Default: 0.95, Unit: "ratio", Source: "etcd-mixin etcdDatabaseQuotaLowSpace"},
		{Name: "high", Default: 0.90, Unit: "ratio", Source: "between the critical and medium thresholds"},
		{Name: "medium", Default: space.NearQuota, Unit: "ratio", Source: "etcd-diagnosis"},
	},
	Needs:    []analyze.Need{etcddb.OnNode},
	Wants:    []analyze.Need{etcddb.QuotaOf, objects.OnNode},
	Run:      nearQuota,
	Fallback: &analyze.Fallback{Needs: reportedNeeds, Run: nearQuotaSaid},
})

// quotaUsage words how full a database is; inUse is negative and f nil when not known.
func quotaUsage(dbSize, inUse int64, q *etcddb.Quota, f *report.Filler) msg.Text {
	text := msg.Sprintf("The etcd database is at %.0f%% of its quota. Its size is %s, and the quota is %s.", 100*fill(dbSize, q), size(dbSize), q.Message())
	if f != nil {
		text = msg.Sprintf("The etcd database is at %.0f%% of its quota, and %d%% of its data is %s (%s). Its size is %s, and the quota is %s.",
			100*fill(dbSize, q), f.Percent, space.What(f), space.Who(f), size(dbSize), q.Message())
	}
	if inUse < 0 {
		return text
	}
	return msg.Sentences(text, msg.Sprintf("%s (%.0f%%) of the database is in use.", size(inUse), 100*ratio(inUse, dbSize)))
}

func nearQuota(p *analyze.Pass) error {
	ms := whole(p, members(p))
	off := 0
	for _, m := range ms {
		if m.quota.Off {
			off++
			continue
		}
		if m.quota.Outgrown(m.s.Pages.DBSize) {
			p.Unknown(bundle.KindManifests, m.node, bundle.Undecided, quotaUnsaid)
			continue
		}
		fill := m.fill()
		var sev report.Severity
		switch {
		case fill >= p.Param("critical"):
			sev = report.Critical
		case fill >= p.Param("high"):
			sev = report.High
		case fill >= p.Param("medium"):
			sev = report.Medium
		default:
			continue
		}
		f := analyze.Finding{
			Node: m.node, Subject: m.name(), Severity: sev, Evidence: m.evidence(),
		}
		if m.quota.Assumed {
			f.Confidence = report.Probable
		}
		var filler *report.Filler
		if 2*m.s.Pages.InUse < m.s.Pages.DBSize {
			f.Defect = defect.NoSpace{Fragmented: true}
		} else {
			full := m.noSpace(p)
			f.Defect, f.Args = full, m.aboutFiller()
			if full.Early { // else the alarm's finding names it
				filler = full.Filler
			}
		}
		f.Text = quotaUsage(m.s.Pages.DBSize, m.s.Pages.InUse, m.quota, filler)
		p.Report(f)
	}
	if len(ms) > 0 && off == len(ms) {
		return p.NotApplicable("the quota is disabled")
	}
	return nil
}
