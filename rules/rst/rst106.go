package rst

import (
	"fmt"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objectdiff"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/component"
	"coldplane/internal/reason"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "RST106", Name: "backup-age", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.High, report.Low, report.Info},
	Component:  component.Backup, Reason: reason.NoRecentBackup,
	Latent: true,
	Doc: analyze.Doc{
		Title: "Backups are missing, old, or not to be restored",
		Why:   "Before an upgrade the last backup is the only way back. A snapshot without the PKI, the service-account keys and the encryption configuration is no full backup.",
		Fix: "Schedule etcd snapshots and store them off the node, with the cluster's CA keys and encryption configuration. Test a restore regularly. " +
			"Do not restore the copy inside a bundle, because it is scrubbed.",
		Links: []string{"https://kubernetes.io/docs/tasks/administer-cluster/configure-upgrade-etcd/#backing-up-an-etcd-cluster"},
		Since: "v0.1",
	},
	Params: []analyze.Param{{Name: "age", Default: 24, Unit: "hours", Source: "a day of work at most"},
		{Name: "say", Default: 1, Unit: "0 or 1", Source: "whether a fresh backup is mentioned"}},
	Wants: []analyze.Need{etcddb.OnNode, etcddb.Backups, objectdiff.OfRestore},
	Run:   backupAge,
})

func backupAge(p *analyze.Pass) error {
	now, dated := p.AsOf(nil)
	var newest time.Time
	var at member
	var ref bundle.Ref
	files := append(saved(p), backups(p)...)
	for _, m := range files {
		if m.s == nil || m.s.Lossy {
			continue
		}
		if last, ok := objects.New(m.db).LastWrite(); ok && last.Time.After(newest) {
			newest, at, ref = last.Time, m, m.db.AtKey(last.Key, last.Rev)
		}
	}
	sev := report.Low
	if p.Target() != "" {
		sev = report.High
	}
	if newest.IsZero() {
		for _, m := range members(p) {
			p.Report(analyze.Finding{Node: m.node, Subject: "backup", Severity: sev, Confidence: report.Possible,
				Message:  "no backup was found in the input; backups kept elsewhere are invisible here",
				Evidence: []analyze.Evidence{analyze.See(m.db.Ref(), "the live database, not a backup")}})
			return nil
		}
		if len(files) == 0 {
			p.Unknown(bundle.KindStore, nil, bundle.NotCollected, "no etcd database in the input")
			return nil
		}
		p.Unknown(bundle.KindStore, nil, bundle.Undecided, "no stored timestamp dates the snapshots")
		return nil
	}
	text := "the newest snapshot holds the state of " + bundle.FormatTime(newest)
	if dated {
		text += fmt.Sprintf(", %s before the time of judgement", bundle.FormatDuration(now.Sub(newest)))
	}
	text += ": " + restorable(at.s)
	if !dated || now.Sub(newest).Hours() <= p.Param("age") {
		if p.Param("say") == 0 && restorable(at.s) == "restorable" {
			return nil
		}
		sev = report.Info
	}
	evidence := []analyze.Evidence{analyze.See(ref, "last write "+bundle.FormatTime(newest))}
	if r, err := objectdiff.OfRestore.Try(p, nil); err == nil && r != nil && r.Snapshot == at.db {
		text += fmt.Sprintf("; restoring %s %s", r.Snapshot.File.Path, r)
		evidence = append(evidence, changes(r)...)
	}
	p.Report(analyze.Finding{Node: at.node, Subject: "backup", Severity: sev, Message: text, Evidence: evidence})
	return nil
}

// changes names the first objects that a restore would lose and bring back.
func changes(r *objectdiff.Restore) (out []analyze.Evidence) {
	for _, t := range r.Types {
		for i, k := range append(slices.Clone(t.SamplesA), t.Others...) {
			if i < 2 && len(out) < 6 {
				out = append(out, analyze.Context(r.Now.DB.AtKey(k, 0), "lost by a restore"))
			}
		}
	}
	for _, t := range r.Types {
		for i, k := range t.SamplesB {
			if i < 2 && len(out) < 10 {
				out = append(out, analyze.Context(r.Snapshot.AtKey(k, 0), "back after a restore"))
			}
		}
	}
	return out
}

// restorable says in a word whether a snapshot restores here.
func restorable(s *etcdstore.Store) string {
	switch {
	case s.Trailer == etcdstore.TrailerMismatch:
		return "not restorable, its SHA-256 does not match"
	case !s.Clean():
		return "damaged"
	case len(s.Alarms) > 0:
		return "restorable, and carries an alarm (RST104)"
	case s.Trailer == etcdstore.TrailerNone:
		return "restorable with --skip-hash-check"
	}
	return "restorable"
}
