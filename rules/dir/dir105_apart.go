package dir

import (
	"fmt"
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/etcdwal"
	"coldplane/bundle/decode/walframe"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// apart reports a database and a log that are not two halves of one member. It
// is certain where no moment of copying can explain the difference.
func apart(d *etcdwal.Dir, db *etcddb.DB) *analyze.Finding {
	l, meta := d.Log, db.Store.Meta
	if l == nil || l.Entries == 0 || db.Store.Restored() {
		return nil
	}
	f := &analyze.Finding{Subject: "etcd data directory " + d.Path, Confidence: report.Certain,
		Evidence: []analyze.Evidence{analyze.See(db.AtKey("meta/consistent_index", 0), fmt.Sprintf("index %d, term %d", meta.ConsistentIndex, meta.Term)),
			analyze.Expect(d.LogRef(), fmt.Sprintf("last entry %d, term %d, commit %d", l.LastIndex, l.LastTerm, l.State.Commit))}}
	switch {
	case d.Foreign(db.Store):
		f.Severity = report.Critical
		f.Text = msg.Sprintf("The etcd database and its WAL are from different clusters. The WAL belongs to member %s, and the database lists neither that member nor any other member in the WAL.",
			etcdstore.MemberID(l.Identity.Node))
		if slices.ContainsFunc(db.Store.Members, func(m etcdstore.Member) bool { return m.ID == l.Identity.Node }) {
			f.Text = msg.Text("The etcd database and its WAL are from different clusters. The WAL is complete from its first entry, but the database lists members that the WAL never added.")
		}
		f.Evidence = append(f.Evidence, analyze.Context(db.Ref(), "members "+memberIDs(db.Store)))
	case meta.ConsistentIndex <= l.LastIndex:
		return nil
	case meta.HasTerm && l.LastTerm > meta.Term:
		// Raft never gives a later term to an earlier index: the log was shortened, then went on.
		f.Severity = report.Critical
		f.Text = msg.Sprintf("etcd was started on a WAL that lost its newest entries, and does not apply writes. The database is at raft index %d (term %d), but the WAL is only at index %d and already in term %d. Writes resume only after the WAL passes index %d.", meta.ConsistentIndex, meta.Term, l.LastIndex, l.LastTerm, meta.ConsistentIndex)
	case len(l.Damage) == 0 && !db.Changed():
		f.Severity, f.Confidence = report.High, report.Probable
		f.Text = msg.Sprintf("The etcd database is at raft index %d, but its WAL ends at index %d. The files are from different times, or the end of the WAL is lost. If etcd starts on them, it applies no writes until the WAL passes the database's index.", meta.ConsistentIndex, l.LastIndex)
	default:
		return nil
	}
	return f
}

// outruns reports a database that has applied more than etcd finds in the log when it
// starts on it. New entries then get numbers that the database takes for applied.
func outruns(db *etcddb.DB, l *walframe.Log) bool {
	return db != nil && db.Store != nil && db.Store.Meta.HasConsistentIndex && !db.Store.Restored() && db.Store.Meta.ConsistentIndex > l.Kept()
}

func memberIDs(s *etcdstore.Store) string {
	var out string
	for i, m := range s.Members {
		if i > 0 {
			out += ", "
		}
		out += etcdstore.MemberID(m.ID)
	}
	return out
}
