package cap

import (
	"fmt"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/episode"
	"coldplane/internal/model/event"
	"coldplane/internal/model/kinedb"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "CAP117", Name: "kine-compaction-stalled", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.High, report.Medium},
	Component:  component.EtcdCluster, Reason: reason.HistoryNotCompacted, Latent: true,
	Doc: analyze.Doc{
		Title: "Compaction of the kine database has stalled",
		Why: "kine deletes old revisions every 5 minutes, in transactions that time out after a few seconds. Once the table is too large for that, " +
			"every compaction fails. The database then grows without limit and API requests become slow.",
		Fix:   "Stop the server, back up the database, delete the superseded rows with sqlite3 and run VACUUM. Then find the client that writes the most.",
		Links: []string{"https://github.com/k3s-io/kine"},
		Since: "v0.2",
	},
	Params: []analyze.Param{
		{Name: "revisions", Default: 10000, Unit: "revisions", Source: "kine always keeps the last 1000"},
		{Name: "minutes", Default: 60, Unit: "minutes", Source: "twelve compaction intervals"},
		{Name: "undated", Default: 200000, Unit: "revisions", Source: "over 300 writes per second for two intervals"},
		{Name: "high", Default: gib, Unit: "bytes", Source: "a healthy small cluster needs tens of MiB"},
	},
	Uses: []analyze.Need{kinedb.OnNode, logs.OnNode},
	Run:  kineCompaction,
})

const compactionSubject = "kine compaction"

var deleteSuperseded = report.Step{Text: "Delete the superseded and deleted rows of the kine table with sqlite3. Keep the newest row of each key, the last 1000 revisions and compact_rev_key."}

// kineCompaction asks the log and the database. A compaction that fails twice in a row has stalled, and
// is an incident once queries are slow.
func kineCompaction(p *analyze.Pass) error {
	for _, n := range p.All() {
		l, err := logs.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		lines, err := said.Lines(p.Rule().ID, "failing")
		if err != nil {
			return err
		}
		for _, failing := range lines {
			failing.Fix = offline(deleteSuperseded, report.Step{Text: "Run VACUUM. This needs free disk space of twice the data that remains."})
			if slow, ok := l.LastEvent(0, event.SlowSQL); ok && episode.Lasts(p, slow) {
				failing.Severity, failing.Says = report.High, "kine's compaction keeps failing, so its table grows and SQL queries are slow."
			}
			failing.Look(p, n, l)
		}
	}
	return eachKine(kineNotCompacted)(p)
}

func kineNotCompacted(p *analyze.Pass, d *kinedb.DB) {
	k := d.Info
	if k.Revision == 0 && d.Err != nil {
		p.UnknownErr(bundle.KindStore, d.File.Node, d.Err)
		return
	}
	behind := k.Revision - k.Compacted
	var span time.Duration
	dated := false
	if d.Store != nil {
		span, dated = objects.New(d.DB).History()
	}
	stalled := float64(behind) >= p.Param("undated")
	if dated {
		stalled = float64(behind) >= p.Param("revisions") && span.Minutes() >= p.Param("minutes")
	}
	if !stalled {
		return
	}
	f := analyze.Finding{
		Node: d.File.Node, Subject: compactionSubject, Severity: report.Medium, Confidence: report.Probable,
		Text:     msg.Sprintf("kine's compaction is %d revisions behind, and the database has grown to %s.", behind, size(k.Pages*k.PageSize)),
		Evidence: []analyze.Evidence{analyze.See(d.AtKey("compact_rev_key", 0), fmt.Sprintf("compacted at revision %d of %d", k.Compacted, k.Revision))},
		Fix:      offline(deleteSuperseded, vacuum(d)),
	}
	if dated {
		f.Text = msg.Sentences(f.Text, msg.Sprintf("It holds %s of history.", msg.Duration(span)))
	}
	if d.Store != nil && len(d.Store.Fattest) > 0 {
		key := d.Store.Fattest[0]
		f.Evidence = append(f.Evidence, analyze.Context(d.AtKey(key.Key, key.Rev.Main), fmt.Sprintf("%s: %d revisions, %s", key.Key, key.Records, size(key.RecBytes))))
	}
	if float64(k.Pages*k.PageSize) >= p.Param("high") {
		f.Severity = report.High
	}
	p.Report(f)
}
