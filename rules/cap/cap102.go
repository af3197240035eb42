package cap

import (
	"fmt"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/component"
	"coldplane/internal/look"
	"coldplane/internal/reason"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "CAP102", Name: "etcd-near-quota", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Critical, report.High, report.Medium},
	Component:  component.EtcdCluster, Reason: reason.NearQuota, Latent: true,
	Doc: analyze.Doc{
		Title: "The database is close to its quota",
		Why: "etcd compares the high water mark of its file, free pages included, with the quota. The first write that would cross it raises the NOSPACE alarm " +
			"on every member, and the cluster stops accepting writes.",
		Fix: "If less than half of the file is in use, compact and defragment one member at a time. Otherwise delete what fills it first (CAP105). " +
			"Raise the quota last, on every member and to at most 8 GiB.",
		Links: []string{"https://etcd.io/docs/v3.6/op-guide/maintenance/#space-quota"},
		Since: "v0.1",
	},
	Params: []analyze.Param{
		{Name: "critical", Default: 0.95, Unit: "ratio", Source: "etcd-mixin etcdDatabaseQuotaLowSpace"},
		{Name: "high", Default: 0.90, Unit: "ratio", Source: "between the two"},
		{Name: "medium", Default: 0.80, Unit: "ratio", Source: "etcd-diagnosis"},
	},
	Needs:    []analyze.Need{etcddb.OnNode},
	Wants:    []analyze.Need{etcddb.QuotaOf, objects.OnNode},
	Run:      nearQuota,
	Fallback: &analyze.Fallback{Needs: reportedNeeds, Run: nearQuotaSaid},
})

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
			Message: fmt.Sprintf("the database is at %.0f %% of its quota: %s of %s; %s in use (%.0f %%)", 100*fill, size(m.s.Pages.DBSize), m.quota,
				size(m.s.Pages.InUse), 100*ratio(m.s.Pages.InUse, m.s.Pages.DBSize)),
		}
		if m.quota.Assumed {
			f.Confidence = report.Probable
		}
		if 2*m.s.Pages.InUse < m.s.Pages.DBSize {
			f.Fix = []report.Step{
				defragment,
				look.Etcdctl("Check the size again before you change the quota. Most of the file is free pages.", look.EndpointStatus),
			}
		} else {
			f.Fix = nospaceFix("")
		}
		p.Report(f)
	}
	if len(ms) > 0 && off == len(ms) {
		return p.NotApplicable("the quota is switched off (CAP108, CAP115)")
	}
	return nil
}
