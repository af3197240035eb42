package rst

import (
	"errors"
	"fmt"
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/logs"
	"coldplane/bundle"
	"coldplane/internal/evidence/dbcheck"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "RST105", Name: "snapshot-integrity", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Critical, report.High, report.Medium, report.Low},
	Component:  component.Backup, Reason: reason.SnapshotDamaged,
	Latent: true,
	Doc: analyze.Doc{
		Title: "An etcd snapshot is damaged or is only a raw copy",
		Why: "A backup is useful only if it can be restored. `snapshot save` appends a SHA-256 checksum, which the restore verifies. This check also " +
			"reads every page and record. A raw copy of the database file has no checksum, needs --skip-hash-check and may lack changes that were " +
			"only in the write-ahead log.",
		Fix:   "Take a new snapshot from a running member and verify it. Keep the old file until then. If no member runs, keep member/wal together with a copy of the database file.",
		Links: []string{"https://etcd.io/docs/v3.6/op-guide/recovery/"},
		Since: "v0.1",
	},
	Wants:    []analyze.Need{etcddb.OnNode, etcddb.Backups, logs.OnNode},
	Run:      integrity,
	Fallback: said.Doubted(),
})

func integrity(p *analyze.Pass) error {
	given := saved(p)
	files := append(slices.Clip(given), backups(p)...)
	if len(files) == 0 && len(members(p)) == 0 {
		p.Unknown(bundle.KindStore, nil, bundle.NotCollected, "no etcd database in the input")
		return nil
	}
	if len(files) == 0 {
		return p.NotApplicable("no saved snapshot in the input")
	}
	for i, m := range files {
		file := m.db.File.Name()
		say := func(sev report.Severity, text msg.Text, ev ...analyze.Evidence) {
			f := analyze.Finding{Node: m.node, Subject: "snapshot " + file, Severity: sev, Text: text, Evidence: ev}
			if other := newestIntact(files); other != nil && sev == report.Critical {
				f.Defect = defect.SnapshotDamaged{Intact: other.db.File.Path}
			}
			if at, ok := refusedRestore(p); ok && sev == report.Critical {
				f.Kind, f.ObservedAt, f.Evidence = report.Fault, at.Time, append(f.Evidence, at.See())
			}
			if i >= len(given) && f.Kind != report.Fault && sev == report.Critical { // nobody asked about it, and nobody needs it yet
				f.Severity = report.Medium
			}
			p.Report(f)
		}
		if m.s == nil {
			if m.db.Damaged() {
				say(report.Critical, msg.Sprintf("Snapshot %s cannot be read as an etcd database. Reason: %s.", file, detail(m.db.Err)), analyze.See(m.db.Ref(), m.db.Err.Error()))
			} else {
				p.UnknownErr(bundle.KindStore, m.node, m.db.Err)
			}
			continue
		}
		if m.s.Trailer == etcdstore.TrailerMismatch {
			r := m.db.Ref()
			r.Offset = m.s.Size - 32
			text := msg.Sprintf("Snapshot %s does not match its SHA-256 checksum. The file changed after it was saved, and a restore rejects it.", file)
			if d := m.db.Verdict().Damage; len(d) > 0 { // with --skip-hash-check it would not restore either
				text = msg.Sentences(text, damageFound(d))
			}
			say(report.Critical, text, analyze.See(r, "sha256 mismatch"))
			continue
		}
		restorability := m.db.Verdict().Original
		if d := m.db.Verdict().Damage; len(d) > 0 {
			sev := report.Critical
			if restorability.Possible() {
				sev = report.Low
			}
			say(sev, msg.Sentences(msg.Sprintf("Snapshot %s is damaged.", file), damageFound(d)), pages(m)...)
			continue
		}
		if gone := required(m.s); len(gone) > 0 && !m.db.Streamed() {
			say(report.Medium, msg.Sprintf("Snapshot %s is not a backup of a Kubernetes cluster. The file is intact, but it has no %s.", file, msg.List(gone, 0)), analyze.See(m.db.Ref(), fmt.Sprintf("%d live keys", m.s.Live)))
			continue
		}
		if m.db.Unchecked() {
			p.Unknown(bundle.KindStore, m.node, bundle.Undecided, msg.Const("the snapshot's SHA-256 checksum was not checked"))
		}
		if restorability == dbcheck.BadTrailer {
			say(report.Medium, msg.Sprintf("Snapshot %s can be restored only with --skip-hash-check. All its pages are intact, but %s.", file, m.s.RestMessage()), analyze.See(m.db.Ref(), bundle.FormatBytes(m.s.Size)))
			continue
		}
		if restorability == dbcheck.RawCopy {
			say(report.Low, msg.Sprintf("Snapshot %s is a raw copy without a SHA-256 checksum. It can be restored only with --skip-hash-check, and may lack the last changes from the write-ahead log.", file), analyze.See(m.db.Ref(), bundle.FormatBytes(m.s.Size)))
		}
	}
	return nil
}

// refusedRestore finds a log line in which a restore rejects a snapshot for its checksum.
func refusedRestore(p *analyze.Pass) (logs.At, bool) {
	for _, n := range p.All() {
		if l, err := logs.OnNode.Try(p, n); err == nil {
			if hits := l.Events(0, reason.SnapshotDamaged); len(hits) > 0 {
				return hits[len(hits)-1], true
			}
		}
	}
	return logs.At{}, false
}

// newestIntact returns the snapshot with the highest revision that restores as it is, or nil.
func newestIntact(files []member) (newest *member) {
	for i, m := range files {
		if m.s == nil || m.db.Unchecked() || m.db.Verdict().Restorability != dbcheck.Restorable || len(required(m.s)) > 0 {
			continue
		}
		if newest == nil || m.s.Current() > newest.s.Current() {
			newest = &files[i]
		}
	}
	return newest
}

// detail is what is wrong with a file without its name, which stands beside it.
func detail(err error) string {
	var m *bundle.MissingError
	if errors.As(err, &m) && m.Detail != "" {
		return m.Detail
	}
	return err.Error()
}

// damageFound is a sentence with the first three entries of damage.
func damageFound(d []msg.Text) msg.Text {
	return msg.Sprintf("Damage found: %s.", msg.Join(d[:min(len(d), 3)], "; "))
}

// pages points at the damaged pages.
func pages(m member) (out []analyze.Evidence) {
	for i, d := range m.s.Damage {
		if i == 10 {
			break
		}
		r := m.db.Ref()
		r.Offset = int64(d.Page) * m.s.Pages.PageSize
		out = append(out, analyze.Context(r, d.String()))
	}
	if len(out) == 0 {
		out = append(out, analyze.See(m.db.Ref(), fmt.Sprintf("%d records", m.s.Records)))
	}
	out[0].Role = report.RoleSubject
	return out
}

// required names what every Kubernetes store holds and this one does not. Nodes are
// not among it: a control plane may have none yet.
func required(s *etcdstore.Store) (gone []msg.Text) {
	has := func(key string) bool { v, ok := s.Latest(s.Prefix + key); return ok && !v.Tombstone }
	if !has("/namespaces/kube-system") {
		gone = append(gone, msg.Text("namespace kube-system"))
	}
	return gone
}
