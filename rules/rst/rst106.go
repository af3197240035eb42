package rst

import (
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/objectdiff"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/evidence/dbcheck"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "RST106", Name: "backup-age", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.High, report.Low, report.Info},
	Component:  component.Backup, Reason: reason.NoRecentBackup,
	Latent: true,
	Doc: analyze.Doc{
		Title: "The etcd backup is missing, old or not restorable",
		Why: "The last backup is the only way to roll back an upgrade. A complete backup also needs the PKI, the service account keys and the " +
			"encryption configuration.",
		Fix: "Schedule etcd snapshots and store them off the node, with the cluster's CA keys and encryption configuration. Test a restore regularly. " +
			"Do not restore the copy inside a bundle, because it is scrubbed.",
		Links: []string{"https://kubernetes.io/docs/tasks/administer-cluster/configure-upgrade-etcd/#backing-up-an-etcd-cluster"},
		Since: "v0.1",
	},
	Params: []analyze.Param{{Name: "age", Default: 24, Unit: "hours", Source: "at most one day of changes is lost"},
		{Name: "say", Default: 1, Unit: "0 or 1", Source: "whether a recent backup is reported"}},
	Wants: []analyze.Need{etcddb.OnNode, etcddb.Backups, objectdiff.OfRestore},
	Uses:  []analyze.Need{etcddb.Restorables},
	Run:   backupAge,
})

func backupAge(p *analyze.Pass) error {
	now, dated := p.AsOf(nil)
	live, files := members(p), []member(nil)
	for _, m := range append(saved(p), backups(p)...) {
		if m.db.Streamed() {
			live = append(live, m)
		} else {
			files = append(files, m)
		}
	}
	at, newest, ref := lastWritten(slices.DeleteFunc(slices.Clone(files), func(m member) bool { return !usable(m) }))
	if newest.IsZero() {
		at, newest, ref = lastWritten(files)
	}
	sev := report.Low
	if p.Target() != "" {
		sev = report.High
	}
	if newest.IsZero() {
		if listedBackup(p, sev) {
			return nil
		}
		for _, m := range live {
			p.Report(analyze.Finding{Node: m.node, Subject: "backup", Severity: sev, Confidence: report.Possible,
				Text:     "No etcd backup was found in the input. Backups that are stored elsewhere were not checked.",
				Evidence: []analyze.Evidence{analyze.See(m.db.Ref(), "the live database, not a backup")}})
			return nil
		}
		if len(files) == 0 {
			p.Unknown(bundle.KindStore, nil, bundle.NotCollected, "no etcd database in the input")
			return nil
		}
		p.Unknown(bundle.KindStore, nil, bundle.Undecided, "the snapshots are damaged, or contain no timestamp that shows their age")
		return nil
	}
	text := msg.Sprintf("The newest etcd snapshot contains data up to %s.", bundle.FormatTime(newest))
	if dated {
		text = msg.Sprintf("The newest etcd snapshot is %s old, with data up to %s.", msg.Duration(max(0, now.Sub(newest))), bundle.FormatTime(newest))
	}
	state, flawless := restorable(at.db)
	text = msg.Sentences(text, state)
	if recent := !dated || now.Sub(newest).Hours() <= p.Param("age"); recent && usable(at) {
		if p.Param("say") == 0 && flawless {
			return nil
		}
		sev = report.Info
	}
	evidence := []analyze.Evidence{analyze.See(ref, "last write "+bundle.FormatTime(newest))}
	if r, err := objectdiff.OfRestore.Try(p, nil); err == nil && r != nil && r.Snapshot == at.db {
		text = msg.Sentences(text, msg.Sprintf("Restoring %s %s.", r.Snapshot.File.Path, r.Message()))
		evidence = append(evidence, changes(r)...)
	}
	f := analyze.Finding{Node: at.node, Subject: "backup", Severity: sev, Text: text, Evidence: evidence}
	if usable(at) {
		f.Args.BackedUp = newest.UTC()
	}
	p.Report(f)
	return nil
}

// listedBackup reports the newest snapshot whose checksum was verified on a node, and that the input
// only lists. It has the severity of a missing one unless it is recent. It returns whether there is one.
func listedBackup(p *analyze.Pass, sev report.Severity) bool {
	var newest etcddb.Restorable
	var on *bundle.Node
	for _, n := range p.Nodes() {
		listed, _ := etcddb.Restorables.Try(p, n)
		for _, b := range listed {
			if b.Verified && b.ModTime.After(newest.ModTime) {
				newest, on = b, n
			}
		}
	}
	now, dated := p.AsOf(nil)
	if on == nil || !dated {
		return false
	}
	age := max(0, now.Sub(newest.ModTime))
	if age.Hours() <= p.Param("age") {
		sev = report.Info
	}
	if sev != report.Info || p.Param("say") != 0 {
		p.Report(analyze.Finding{Node: on, Subject: "backup", Severity: sev, Evidence: []analyze.Evidence{analyze.See(newest.Ref, newest.Path)},
			Text: msg.Sprintf("The newest etcd snapshot file is %s old. Its checksum matches, but its content is not in the input.", msg.Duration(age))})
	}
	return true
}

// usable reports whether a backup can be restored. A scrubbed copy stands for its original.
func usable(m member) bool { return m.s != nil && m.db.Verdict().Original.Possible() }

// lastWritten returns the file with the newest write, the time of that write and its key.
func lastWritten(files []member) (at member, newest time.Time, ref bundle.Ref) {
	for _, m := range files {
		if m.s == nil || m.s.Lossy {
			continue
		}
		if last, ok := objects.New(m.db).LastWrite(); ok && last.Time.After(newest) {
			at, newest, ref = m, last.Time, m.db.AtKey(last.Key, last.Rev)
		}
	}
	return at, newest, ref
}

// changes names the first objects that a restore would lose and bring back.
func changes(r *objectdiff.Restore) (out []analyze.Evidence) {
	for _, t := range r.Types {
		for i, k := range append(slices.Clone(t.SamplesA), t.Others...) {
			if i < 2 && len(out) < 6 {
				out = append(out, analyze.Context(r.Now.DB.AtKey(k, 0), "a restore would remove it"))
			}
		}
	}
	for _, t := range r.Types {
		for i, k := range t.SamplesB {
			if i < 2 && len(out) < 10 {
				out = append(out, analyze.Context(r.Snapshot.AtKey(k, 0), "a restore would bring it back"))
			}
		}
	}
	return out
}

// restorable says in a sentence whether a snapshot restores here, and reports whether it does without any problem.
func restorable(db *etcddb.DB) (state msg.Text, flawless bool) {
	s := db.Store
	switch r := db.Verdict().Original; {
	case r == dbcheck.Modified:
		return msg.Text("It is not restorable, because its SHA-256 checksum does not match."), false
	case !r.Possible():
		return msg.Text("It is damaged."), false
	case db.Scrubbed():
		return msg.Text("This copy is scrubbed, so only its original is restorable."), r == dbcheck.Restorable && len(s.Alarms) == 0
	case db.Unchecked():
		return msg.Text("Its pages are intact, but its SHA-256 checksum was not checked."), false
	case r != dbcheck.Restorable:
		return msg.Text("It is restorable with --skip-hash-check."), false
	case len(s.Alarms) > 0:
		return msg.Text("It is restorable, but contains an alarm (RST104)."), false
	}
	return msg.Text("It is restorable."), true
}
