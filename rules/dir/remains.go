package dir

import (
	"fmt"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcddir"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/etcdwal"
	"coldplane/internal/look"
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
			Message:  fmt.Sprintf("its database is at revision %d: without its log etcd does not go on as the member it was", db.Store.Current()) + logless(db.Store),
			Evidence: []analyze.Evidence{analyze.Context(db.Ref(), fmt.Sprintf("revision %d", db.Store.Current()))},
			Fix:      half(fromDatabase)}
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
		Message:  fmt.Sprintf("the write-ahead log beside it holds entries %d to %d: the database was lost, and the log does not reach back whole to the first entry, so it cannot be rebuilt from it", l.FirstIndex, l.LastIndex),
		Evidence: []analyze.Evidence{analyze.Context(w.LogRef(), fmt.Sprintf("entries %d to %d", l.FirstIndex, l.LastIndex))},
		Fix:      half(replaceOrRestore)}
	if rebuilds(w) {
		f.Severity = report.High
		f.Message = fmt.Sprintf("the write-ahead log beside it is whole and reaches back to the first entry, so a start rebuilds the database up to index %d", l.State.Commit)
		f.Fix = half(startAnew)
	} else if l.FirstIndex == 1 && l.Whole() {
		f.Message = fmt.Sprintf("the write-ahead log beside it holds entries 1 to %d, and its snapshot files say that the data began, or went on, in the database that was lost: etcd does not start without it", l.LastIndex)
	}
	return f
}

// logless says what becomes of an etcd that is started on a database alone. It makes a
// new log, and takes its first entries for some that the database has already.
func logless(s *etcdstore.Store) string {
	if s.Restored() || s.Meta.ConsistentIndex == 0 {
		return ""
	}
	return fmt.Sprintf("; started with --initial-cluster-state=new it answers nothing until its new log has passed entry %d, with existing it ends when no other member answers", s.Meta.ConsistentIndex)
}

const fromDatabase = "Replace this member if the other members have quorum. If it is the only member, restore the remaining database as a snapshot, with --skip-hash-check. It is newer than any saved snapshot."

const startAnew = "Replace this member if the other members have quorum. If it is the only member, start etcd, which rebuilds the database from the log. Check the number of objects before you start the API servers."

// rebuilds reports whether a start makes a lost database anew from the log. Beside a
// .snap file etcd asks for the database that belongs to it, and what was restored
// from a snapshot never was in the log.
func rebuilds(d *etcdwal.Dir) bool {
	return d.Log != nil && d.Log.FirstIndex == 1 && d.Log.Whole() && len(d.Snaps) == 0
}

func half(otherwise string) []report.Step {
	return []report.Step{
		copyFirst,
		look.Host("Look for the missing files on an unmounted disk or under another path.", `find / -xdev \( -path '*/member/snap/db' -o -name '*.wal' \) -ls 2>/dev/null`),
		{Text: otherwise},
	}
}
