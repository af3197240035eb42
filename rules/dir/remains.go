package dir

import (
	"fmt"
	"path"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcddir"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/etcdwal"
	"coldplane/internal/model/defect"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// remains judges a directory that holds one half of a member, the database or
// the log: what is left proves by itself that there was data. nil when nothing
// readable is left.
func remains(p *analyze.Pass, d *etcddir.Dir) *analyze.Finding {
	if d.DB != nil {
		dbs, err := etcddb.OnNode.Try(p, p.Node())
		if err != nil || dbs.Of(d) == nil || dbs.Of(d).Store == nil || dbs.Of(d).Store.Current() <= 1 {
			return nil
		}
		db := dbs.Of(d)
		return &analyze.Finding{Severity: report.Critical,
			Text:     msg.Sentences(msg.Sprintf("The database is at revision %d, but without the WAL etcd cannot start as the same member.", db.Store.Current()), logless(db.Store)),
			Evidence: []analyze.Evidence{analyze.Context(db.Ref(), fmt.Sprintf("revision %d", db.Store.Current()))},
			Args:     restorable(d),
			Defect:   defect.DataLost{Left: defect.Database, Missing: true, Voters: soleMember(db.Store)}}
	}
	dirs, err := etcdwal.OnNode.Try(p, p.Node())
	if err != nil {
		return nil
	}
	w := dirs.InUse()
	if w == nil || w.Log == nil || w.Log.Entries == 0 {
		return nil
	}
	l := w.Log
	f := &analyze.Finding{Severity: report.Critical,
		Text:     msg.Sprintf("The database is lost, and the WAL has entries %d to %d. etcd cannot rebuild the database, because the WAL is not complete from its first entry.", l.FirstIndex, l.LastIndex),
		Evidence: []analyze.Evidence{analyze.Context(w.LogRef(), fmt.Sprintf("entries %d to %d", l.FirstIndex, l.LastIndex))},
		Defect:   defect.DataLost{Missing: true}}
	if rebuilds(w) {
		f.Severity = report.High
		f.Text = rebuildsUpTo(l.State.Commit)
		f.Defect = defect.DataLost{Left: defect.WholeLog, Missing: true}
	} else if l.FirstIndex == 1 && l.Whole() {
		f.Text = msg.Sprintf("The WAL has entries 1 to %d, but the raft snapshot files depend on the lost database. etcd will not start without it.", l.LastIndex)
	}
	return f
}

// soleMember is 1 if a database lists one member, and else 0: of several, none may have quorum or a log.
func soleMember(s *etcdstore.Store) int {
	if len(s.Members) == 1 {
		return 1
	}
	return 0
}

func rebuildsUpTo(index uint64) msg.Text {
	return msg.Sprintf("The WAL is complete from its first entry, so etcd will rebuild the database up to index %d at startup.", index)
}

// logless says what becomes of an etcd that is started on a database alone. It makes a
// new log, and takes its first entries for some that the database has already.
func logless(s *etcdstore.Store) msg.Text {
	if s.Restored() || s.Meta.ConsistentIndex == 0 {
		return ""
	}
	return msg.Sprintf("With --initial-cluster-state=new it serves no requests until its new WAL passes entry %d, and with --initial-cluster-state=existing it exits if no other member responds.", s.Meta.ConsistentIndex)
}

// restorable names, for the planner, the database of a directory whose write-ahead log is of no use.
func restorable(d *etcddir.Dir) report.Args {
	if d == nil {
		return report.Args{}
	}
	return report.Args{Path: path.Join(d.Path, "member/snap/db")}
}

// rebuilds reports whether a start makes a lost database anew from the log. Beside a
// .snap file etcd asks for the database that belongs to it, and what was restored
// from a snapshot never was in the log.
func rebuilds(d *etcdwal.Dir) bool {
	return d.Log != nil && d.Log.FirstIndex == 1 && d.Log.Whole() && len(d.Snaps) == 0
}
