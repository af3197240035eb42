package cap

import (
	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/logs"
	"coldplane/analyze/objects"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "CAP103", Name: "etcd-fragmentation", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.High, report.Medium, report.Low},
	Component:  component.EtcdCluster, Reason: reason.Fragmentation, Latent: true,
	Doc: analyze.Doc{
		Title: "The etcd database is fragmented, or a defragmentation blocked etcd",
		Why: "Compaction frees pages inside the database file but never shrinks it, and the quota applies to the whole file. A database of mostly free pages can " +
			"raise NOSPACE while it holds little data. etcd does not store its free list, so the size in use is counted page by page. During defragmentation a " +
			"member serves no requests, for several seconds per gigabyte.",
		Fix: "Stop the client that filled the database. Defragment one member at a time, the leader last, at a quiet time and with a long command timeout. " +
			"Wait until each member is healthy. On etcd 3.5.5 and older, stop the member and use etcdutl defrag, because a crash during online defragmentation can corrupt it.",
		Links: []string{"https://etcd.io/docs/v3.6/op-guide/maintenance/#defragmentation"},
		Since: "v0.1",
	},
	Params: []analyze.Param{
		{Name: "ratio", Default: 0.5, Unit: "ratio", Source: "etcd-mixin etcdDatabaseHighFragmentationRatio"},
		{Name: "floor", Default: 100 * mib, Unit: "bytes", Source: "etcd-mixin etcdDatabaseHighFragmentationRatio"},
		{Name: "quota", Default: 0.8, Unit: "ratio", Source: "etcd-diagnosis"},
		{Name: "free", Default: 1e9, Unit: "bytes", Source: "enough free space to justify defragmentation at any ratio"},
	},
	Needs:    []analyze.Need{etcddb.OnNode},
	Wants:    []analyze.Need{etcddb.QuotaOf, objects.OnNode, logs.OnNode},
	Run:      fragmentation,
	Fallback: &analyze.Fallback{Needs: reportedNeeds, Run: fragmentationSaid},
})

func fragmented(dbSize, inUse int64) msg.Text {
	return msg.Sprintf("Only %.0f%% of the etcd database is in use (%s of %s). Defragmentation would free about %s.",
		100*ratio(inUse, dbSize), size(inUse), size(dbSize), size(dbSize-inUse))
}

func fragmentation(p *analyze.Pass) error {
	stalled(p)
	for _, m := range whole(p, members(p)) {
		used := ratio(m.s.Pages.InUse, m.s.Pages.DBSize)
		free := m.s.Pages.DBSize - m.s.Pages.InUse
		full := m.fill() >= p.Param("quota")
		var sev report.Severity
		switch {
		case used < p.Param("ratio") && full:
			sev = report.High
		case used < p.Param("ratio") && float64(m.s.Pages.InUse) > p.Param("floor"):
			sev = report.Medium
		case float64(free) > p.Param("free"):
			sev = report.Low
		default:
			continue
		}
		p.Report(analyze.Finding{
			Node: m.node, Subject: m.name(), Severity: sev, Evidence: []analyze.Evidence{analyze.See(m.db.Ref(), m.sizes())},
			Text: msg.Sentences(fragmented(m.s.Pages.DBSize, m.s.Pages.InUse), msg.Sprintf("%d of its %d pages are free.", m.s.Pages.Free, m.s.Pages.HWM)),
		})
	}
	return nil
}
