package cap

import (
	"fmt"

	"coldplane/analyze"
	"coldplane/internal/model/component"
	"coldplane/internal/model/kinedb"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "CAP119", Name: "kine-free-pages", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Low},
	Component:  component.EtcdCluster, Reason: reason.Fragmentation, Latent: true,
	Doc: analyze.Doc{
		Title: "Most of the kine database file is free pages",
		Why:   "SQLite reuses the pages of deleted rows but does not return them to the file system. The file stays at the largest size it ever had.",
		Fix:   "If the disk space is needed, stop the server, back up the database and run VACUUM.",
		Links: []string{"https://www.sqlite.org/lang_vacuum.html"},
		Since: "v0.2",
	},
	Params: []analyze.Param{
		{Name: "ratio", Default: 0.5, Unit: "ratio", Source: "as for etcd (CAP103)"},
		{Name: "free", Default: 512 * mib, Unit: "bytes", Source: "less is not worth a restart"},
	},
	Uses: []analyze.Need{kinedb.OnNode},
	Run:  eachKine(kineFreePages),
})

func kineFreePages(p *analyze.Pass, d *kinedb.DB) {
	k := d.Info
	if ratio(k.FreePages, k.Pages) < p.Param("ratio") || float64(k.FreePages*k.PageSize) < p.Param("free") {
		return
	}
	p.Report(analyze.Finding{
		Node: d.File.Node, Subject: "kine database file", Severity: report.Low,
		Text:     msg.Sprintf("Free pages take %s of the kine database's %s.", size(k.FreePages*k.PageSize), size(k.Pages*k.PageSize)),
		Evidence: []analyze.Evidence{analyze.See(d.Ref(), fmt.Sprintf("%d of %d pages are free", k.FreePages, k.Pages))},
		Fix:      offline(vacuum(d)),
	})
}
