package dir

import (
	"errors"
	"fmt"
	"path"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore/opinion"
	"coldplane/analyze/etcdwal"
	"coldplane/analyze/host"
	"coldplane/analyze/releases"
	"coldplane/bundle"
	"coldplane/bundle/decode/boltpage"
	"coldplane/bundle/decode/walframe"
	"coldplane/internal/reason"
	"coldplane/report"
)

// database judges member/snap/db.
func (in *inspection) database(d *etcdwal.Dir, db *etcddb.DB, unused bool) {
	if db == nil {
		in.halved(d)
		return
	}
	f := analyze.Finding{Subject: "etcd database in " + d.Path, Severity: report.Critical}
	switch {
	case db.Err != nil && db.File.Size == 0 && db.File.Refused == "":
		f.Message = "the database has 0 bytes"
		f.Evidence = []analyze.Evidence{analyze.See(db.Ref(), "0 bytes")}
		if rebuilds(d) {
			f.Severity = report.High
			f.Message += fmt.Sprintf("; the write-ahead log is whole and reaches back to the first entry, so a start rebuilds the database up to index %d", d.Log.State.Commit)
			f.Evidence = append(f.Evidence, analyze.Context(d.LogRef(), fmt.Sprintf("entries 1 to %d, nothing missing", d.Log.LastIndex)))
			f.Fix = in.fix(f.Severity)
			if in.voter <= 1 {
				f.Fix[1] = report.Step{Text: startAnew}
			}
		}
	case db.Damaged():
		f.Message = fmt.Sprintf("the database of %s cannot be read: %v", bundle.FormatBytes(db.File.Size), missingDetail(db.Err))
		f.Evidence = []analyze.Evidence{analyze.See(db.Ref(), fmt.Sprintf("%d bytes", db.File.Size))}
	case db.Store == nil:
		in.p.UnknownErr(bundle.KindStore, in.p.Node(), db.Err)
		return
	case db.Store.Clean() && len(db.Store.Lacks()) > 0:
		f.Message = fmt.Sprintf("the pages of the database (%s) fit together, but %s: etcd starts on it, and what was in them is gone without a word",
			bundle.FormatBytes(db.File.Size), strings.Join(db.Store.Lacks(), "; "))
		f.Evidence = []analyze.Evidence{analyze.See(db.Ref(), fmt.Sprintf("%d records, revision %d, compacted at %d", db.Store.Records, db.Store.MaxRev, db.Store.Compacted()))}
	case db.Store.Clean():
		said, err := opinion.OnNode.Try(in.p, in.p.Node())
		if err != nil || said[db].Refused() == "" {
			return
		}
		f.Severity, f.Confidence = report.High, report.Probable
		f.Message = "the pages of the database are sound, and etcd's own code does not start on it: " + said[db].Refused()
		f.Evidence = []analyze.Evidence{analyze.See(db.Ref(), said[db].Refused())}
	default:
		in.pages(db, &f)
	}
	in.add(f, unused, true)
}

// halved judges a data directory that was handed over by itself, with a log and no
// database: DIR103 asks it of the one that a manifest names. Who sent it may have left
// out the largest file.
func (in *inspection) halved(d *etcdwal.Dir) {
	n := in.p.Node()
	if !n.StoreOnly || d.Log == nil || d.Log.Entries == 0 || n.Whole(path.Join(d.Path, "member/snap")) != nil {
		return
	}
	f := analyze.Finding{Subject: "etcd database in " + d.Path, Severity: report.Medium, Confidence: report.Possible,
		Message:  fmt.Sprintf("there is a write-ahead log with entries %d to %d and no member/snap/db: unless the copy left it out, the database is lost", d.Log.FirstIndex, d.Log.LastIndex),
		Evidence: []analyze.Evidence{analyze.See(d.LogRef(), fmt.Sprintf("entries %d to %d", d.Log.FirstIndex, d.Log.LastIndex))},
		Fix:      half(replaceOrRestore)}
	if rebuilds(d) {
		f.Message += ", and a start rebuilds it from the log"
		f.Fix = half(startAnew)
	}
	in.add(f, false, false)
}

// alone judges a data directory that was handed over by itself, with a database and an
// empty directory for its log.
func (in *inspection) alone(d *etcdwal.Dir, db *etcddb.DB) {
	n := in.p.Node()
	if !n.StoreOnly || db == nil || db.Store == nil || db.Store.Current() <= 1 || d.WALErr != nil || d.Segments() > 0 || n.Whole(d.WALDir) != nil {
		return
	}
	in.add(analyze.Finding{Subject: "etcd write-ahead log in " + d.Path, Severity: report.Medium, Confidence: report.Possible,
		Message:  fmt.Sprintf("there is a database at revision %d, and no log in the member/wal beside it: unless the copy left it out, etcd does not go on as the member it was", db.Store.Current()) + logless(db.Store),
		Evidence: []analyze.Evidence{analyze.See(db.Ref(), fmt.Sprintf("revision %d", db.Store.Current()))},
		Fix:      half(fromDatabase)}, false, false)
}

func missingDetail(err error) string {
	var m *bundle.MissingError
	if errors.As(err, &m) {
		return m.Detail
	}
	return err.Error()
}

// pages words what the page reader found.
func (in *inspection) pages(db *etcddb.DB, f *analyze.Finding) {
	s := db.Store
	worst := report.Low
	var what []string
	metas := 0
	for _, x := range s.Damage {
		sev := report.High
		if x.Class == boltpage.MetaLost {
			metas++
		}
		switch {
		case metas == 2, x.Class == boltpage.MetaLost && s.RootLost():
			sev = report.Critical
		case x.Class == boltpage.MetaLost && x.Lost == "":
			sev = report.Medium // the spare is gone: the next fault in the other one loses everything
		case x.Class == boltpage.FreelistWrong:
			sev = report.Low // etcd does not use a stored free list
		case x.Lost != "" || x.Class == boltpage.Truncated:
			sev = report.Critical
		}
		if sev.AtLeast(worst) {
			worst = sev
		}
		if len(what) < 5 {
			what = append(what, x.String())
		}
		if len(f.Evidence) < 12 {
			r := db.Ref()
			r.Offset = int64(x.Page) * int64(s.File().PageSize())
			f.Evidence = append(f.Evidence, analyze.Context(r, x.String()))
		}
	}
	f.Evidence[0].Role = report.RoleSubject
	f.Severity = worst
	n := len(s.Damage) + s.DamageDropped
	f.Message = fmt.Sprintf("the database (%s) has %s: %s", bundle.FormatBytes(db.File.Size), plural(n, "damaged place"), strings.Join(what, "; "))
	if n > len(what) {
		f.Message += fmt.Sprintf("; and %d more", n-len(what))
	}
	switch {
	case len(s.Damage) == 2 && in.alive && s.Metas[0].State == boltpage.MetaRootWrong && s.Metas[1].State == boltpage.MetaRootWrong:
		// Nothing but a copy made page by page under a writer reads like this, and no
		// member runs on such a file.
		f.Severity = report.Info
		f.Message = fmt.Sprintf("the copy of the database (%s) was made while etcd was writing: both meta pages lead to pages that hold something else by now; "+
			"%d records were read from it; the running member's own file is another matter", bundle.FormatBytes(db.File.Size), s.Records)
		return
	case metas == 2 && s.Metas[0].State == boltpage.MetaRootWrong && s.Metas[1].State == boltpage.MetaRootWrong:
		f.Message += fmt.Sprintf("; with both roots gone etcd stops as it reads the file; %d records were read from its pages one by one", s.Records)
		return
	case metas == 2:
		f.Message += fmt.Sprintf("; with both meta pages gone etcd and bbolt cannot open the file; %d records were read from its pages one by one", s.Records)
		return
	case s.RootLost():
		f.Message += "; etcd follows the newest meta page and cannot start on this file; the state before the last transaction is whole, and was read here"
	case !worst.AtLeast(report.High):
		f.Message += "; etcd starts from what is left, nothing is lost"
		if metas == 1 {
			f.Fix = []report.Step{
				{Text: "Save a snapshot, and keep etcd running. Its next write recreates the lost meta page."},
				findCause,
			}
		}
	}
	if s.Lossy {
		f.Message += fmt.Sprintf("; %d records could be read", s.Records)
	}
}

func plural(n int, one string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %ss", n, one)
}

// segmentSize is what etcd gives a segment before it begins the next.
const segmentSize = 64 << 20

const unpurged = "Check etcd's log for why segments are not purged, such as --max-wals=0 or a slow follower. Do not delete segments while etcd is running."

const deleteTemporary = "Find out why snapshot transfers are interrupted, such as a full or slow disk or a probe that kills etcd. Delete tmp* and db.tmp* in member/snap while etcd is stopped. Never delete db, *.snap or anything in member/wal."

// wal judges the write-ahead log.
func (in *inspection) wal(d *etcdwal.Dir, db *etcddb.DB, unused bool) {
	l := d.Log
	if l == nil {
		if !bundle.IsAbsent(d.LogErr) {
			in.p.UnknownErr(bundle.KindWAL, in.p.Node(), d.LogErr)
			return
		}
		in.alone(d, db) // of the one that a manifest names DIR103 asks it
		return
	}
	f := analyze.Finding{Subject: "etcd write-ahead log in " + d.Path}
	var what []string
	for _, x := range l.Damage {
		s := damageText(x)
		if len(what) < 4 {
			what = append(what, s)
		}
		if len(f.Evidence) < 12 {
			f.Evidence = append(f.Evidence, analyze.Context(d.Ref(x.Segment, x.Offset), x.Segment+": "+s))
		}
	}
	switch {
	case l.Start == walframe.StartRefuses:
		f.Severity = report.Critical
		f.Message = "etcd refuses to start on this log"
	case l.Start == walframe.StartDrops && onlyEndCut(l) && holds(db, l.LastIndex):
		f.Severity = report.Low
		f.Message = "the end of the log was cut off inside a record, where neither the database nor what was committed needs more: etcd repairs it at its next start"
	case l.Start == walframe.StartDrops:
		f.Severity = report.High
		f.Message = "etcd starts on this log and silently loses what follows the damage"
		if outruns(db, l) {
			f.Severity = report.Critical
			f.Message = fmt.Sprintf("etcd starts on this log without what follows the damage, and applies no write before it has passed index %d, at which the database stands", db.Store.Meta.ConsistentIndex)
		}
	case len(l.Damage) > 0:
		f.Severity = report.Medium
		f.Message = "the log is not whole"
	case l.Torn != nil && outruns(db, l):
		return // apart says it
	case l.Torn != nil:
		f.Severity = report.Info
		f.Message = fmt.Sprintf("the last record of %s, at byte %d, was not written to its end: normal after a crash or in a copy of a running etcd, which cuts it off at the next start", l.Torn.Segment, l.Torn.Offset)
		f.Evidence = []analyze.Evidence{analyze.See(d.Ref(l.Torn.Segment, l.Torn.Offset), "unfinished record")}
		in.add(f, unused, false)
		return
	default:
		if float64(d.Segments()) > in.p.Param("segments") {
			f.Severity = report.Medium
			f.Message = fmt.Sprintf("%d segments lie in the log; etcd keeps five and has not purged the others", d.Segments())
			f.Evidence = []analyze.Evidence{analyze.See(d.LogRef(), plural(d.Segments(), "segment"))}
			f.Fix = []report.Step{{Text: unpurged}}
			in.add(f, unused, false)
		}
		return
	}
	f.Evidence[0].Role = report.RoleSubject
	f.Message += fmt.Sprintf(": %s; %s in all; what could be read runs from entry %d to %d, with %d committed", strings.Join(what, "; "),
		plural(l.Breaks, "independent break"), l.FirstIndex, l.LastIndex, l.State.Commit)
	if f.Severity.AtLeast(report.Medium) {
		f.Fix = in.keepDatabase(db)
	}
	in.add(f, unused, true)
}

// onlyEndCut reports a log whose one fault is that its newest segment ends
// inside a record, after everything that was committed.
func onlyEndCut(l *walframe.Log) bool {
	return len(l.Damage) == 1 && l.DamageDropped == 0 && l.Damage[0].Kind == walframe.CutShort && l.State.Commit <= l.LastIndex
}

// holds reports a database that is known to stand at or before a raft index.
func holds(db *etcddb.DB, index uint64) bool {
	return db != nil && db.Store != nil && db.Store.Meta.HasConsistentIndex && db.Store.Meta.ConsistentIndex <= index
}

// damageText says in words what is wrong at a place of the log.
func damageText(x walframe.Damage) string {
	at := fmt.Sprintf("%s at byte %d", x.Segment, x.Offset)
	var s string
	switch x.Kind {
	case walframe.BadChecksum:
		s = "crc mismatch: " + plural(int(x.Records), "record") + " not fitting the checksum, " + at
	case walframe.BadChain:
		s = "crc mismatch: " + x.Segment + " does not go on where the segment before it ended"
	case walframe.BadLength:
		s = "an impossible record length, " + at
	case walframe.BadRecord:
		s = "bytes that are no record, " + at
	case walframe.BadType:
		s = "a record of unknown type, " + at
	case walframe.BadContent:
		s = "a record whose content does not fit its type, " + at
	case walframe.BadPadding:
		s = "a record with wrong padding, " + at
	case walframe.CutShort:
		s = "the file ends inside a record, " + at
	case walframe.ZeroGap:
		s = fmt.Sprintf("zero bytes and more data behind them, %s to %d", at, x.End)
	case walframe.ZeroSector:
		s = "a zeroed disk sector inside a record, " + at
	case walframe.Unreadable:
		s = "the file cannot be read, " + at
	case walframe.SequenceGap:
		s = "segments are missing before " + x.Segment
	case walframe.SequenceTwice:
		s = "a second segment with the number of " + x.Segment
	case walframe.IndexGap:
		s = "entries are missing, " + at
	case walframe.TermBack:
		s = "an older term or commit index after a newer one, " + at
	case walframe.IdentityDiffers:
		s = x.Segment + " belongs to another member or cluster"
	case walframe.CommitBeyond:
		s = fmt.Sprintf("the log ends at entry %d although %d was committed", x.Before, x.After-1)
	case walframe.NoHead:
		s = x.Segment + " does not begin as a segment does"
	default:
		s = x.Kind.String() + ", " + at
	}
	if n := x.Missing(); n > 0 && x.Kind != walframe.CommitBeyond {
		if n == 1 {
			s += fmt.Sprintf(" (entry %d)", x.Before+1)
		} else {
			s += fmt.Sprintf(" (entries %d to %d)", x.Before+1, x.After-1)
		}
	}
	return s
}

// snaps judges the raft snapshots and how they fit the database.
func (in *inspection) snaps(d *etcdwal.Dir, db *etcddb.DB, unused bool) {
	in.brokenSnaps(d, db, unused)
	if db == nil || db.Store == nil || !db.Store.Meta.HasConsistentIndex || db.Store.Lossy {
		return
	}
	index := db.Store.Meta.ConsistentIndex
	if s := d.NewestSnap(); s != nil && s.Index > index && !hasSnapDB(d, s.Index) {
		in.add(analyze.Finding{Subject: "etcd database in " + d.Path, Severity: report.Critical,
			Message:  fmt.Sprintf("the database stands at raft index %d, the newest snapshot at %d: an older copy of the database was put there, or its last writes were lost", index, s.Index),
			Evidence: []analyze.Evidence{analyze.See(db.AtKey("meta/consistent_index", 0), fmt.Sprint(index)), analyze.Expect(s.File.Ref(), fmt.Sprintf("index %d, term %d", s.Index, s.Term))},
		}, unused, true)
		return
	}
	if f := apart(d, db); f != nil && (!in.alive || f.Confidence == report.Certain) {
		switch foreign := d.Foreign(db.Store); {
		case !foreign:
			f.Fix = in.keepDatabase(db)
		case rebuilds(d) && in.voter <= 1:
			f.Fix = in.fix(report.High)
			f.Fix[1] = report.Step{Text: "Look for the member's own database first. If there is none and no other member has quorum, move the foreign one out of member/snap and start etcd. It rebuilds the database from the log."}
		}
		if in.voter == 1 && in.idle() { // it hangs already
			f.Severity, f.Confidence = report.Critical, report.Certain
		}
		in.add(*f, unused, f.Confidence != report.Certain)
	}
}

// brokenSnaps are raft snapshots that cannot be read, in one finding. Since 3.7 etcd
// starts from what its log says of the last one and reads none of these files.
func (in *inspection) brokenSnaps(d *etcdwal.Dir, db *etcddb.DB, unused bool) {
	if len(d.Snaps) > 0 && !unused && etcdwal.SnapGone(d.Snaps[0].Err) {
		in.p.UnknownErr(bundle.KindStore, in.p.Node(), d.Snaps[0].Err)
	}
	var bad []etcdwal.Snap
	for _, s := range d.Snaps {
		if s.Err != nil && !etcdwal.SnapGone(s.Err) {
			bad = append(bad, s)
		}
	}
	if len(bad) == 0 {
		return
	}
	s := bad[0]
	f := analyze.Finding{Subject: "etcd snapshot " + s.Name, Severity: report.Low, Message: fmt.Sprintf("the raft snapshot %s cannot be used: %v", s.Name, s.Err)}
	if len(bad) > 1 {
		f.Message += fmt.Sprintf("; and %d more", len(bad)-1)
	}
	for _, s := range bad[:min(len(bad), 10)] {
		f.Evidence = append(f.Evidence, analyze.Context(s.File.Ref(), s.Err.Error()))
	}
	f.Evidence[0].Role = report.RoleSubject
	switch {
	case s.Name != d.Snaps[0].Name: // an older one
	case db != nil && db.Store != nil && atLeast37(db.Store.Meta.ClusterVersion):
		f.Message += "; etcd 3.7 does not read it"
	default:
		f.Severity = report.Medium
		f.Message += "; it is the newest, and etcd up to 3.6 goes back to the one before it"
		if d.NewestSnap() == nil && (d.Log == nil || d.Log.FirstIndex > 1) {
			f.Severity = report.High
			f.Message += ", of which there is none"
			break
		}
		f.Fix = []report.Step{
			{Text: "Do not restore anything for this. A new file is written after --snapshot-count changes. If etcd does not start, copy the data directory first."},
			findCause,
		}
	}
	in.add(f, unused, true)
}

func atLeast37(version string) bool {
	v, ok := releases.Parse(version)
	return ok && !v.Less(releases.Version{Major: 3, Minor: 7})
}

func hasSnapDB(d *etcdwal.Dir, index uint64) bool {
	for _, l := range d.Leftovers {
		if l.Kind == etcdwal.SnapDB && l.Name == fmt.Sprintf("%016x.snap.db", index) {
			return true
		}
	}
	return false
}

// leftovers weighs files that do not belong to a running member.
func (in *inspection) leftovers(d *etcdwal.Dir) {
	var items []litter
	for _, l := range d.Leftovers {
		items = append(items, litter{l.Kind, l.Name, l.Size, l.Ref})
	}
	in.litter(d.Path, items)
}

type litter struct {
	kind etcdwal.LeftoverKind
	name string
	size int64
	ref  bundle.Ref
}

func (l litter) text() string {
	if l.size < 0 { // a list of names
		return l.name
	}
	return fmt.Sprintf("%s, %s", l.name, bundle.FormatBytes(l.size))
}

func (in *inspection) litter(dir string, items []litter) {
	sum := map[etcdwal.LeftoverKind]int64{}
	count := map[etcdwal.LeftoverKind]int{}
	for _, l := range items {
		sum[l.kind] += max(l.size, 0)
		count[l.kind]++
	}
	one := func(kind etcdwal.LeftoverKind, sev report.Severity, what, fix string) {
		f := analyze.Finding{Subject: fmt.Sprintf("%s files in %s", kind, dir), Reason: reason.LeftoverFiles, Severity: sev, Message: what, Fix: []report.Step{{Text: fix}}}
		for _, l := range items {
			if l.kind == kind && len(f.Evidence) < 10 {
				f.Evidence = append(f.Evidence, analyze.Context(l.ref, l.text()))
			}
		}
		f.Evidence[0].Role = report.RoleSubject
		in.add(f, false, false)
	}
	if count[etcdwal.Broken] > 0 {
		space := ""
		if n := sum[etcdwal.Broken]; float64(n) >= in.p.Param("temp") {
			space = "; they take " + bundle.FormatBytes(n) + ", and nothing deletes them"
		}
		one(etcdwal.Broken, report.Medium, fmt.Sprintf("etcd set %s aside as broken in %s: it met a damaged log or snapshot before%s", plural(count[etcdwal.Broken], "file"), dir, space),
			"Check etcd's log for the time and the cause. Keep the files until you know that the member is in sync with the others.")
	}
	if big := sum[etcdwal.Temp] + sum[etcdwal.Defrag]; big >= int64(in.p.Least("temp")) {
		kind := etcdwal.Temp
		if sum[etcdwal.Defrag] > sum[etcdwal.Temp] {
			kind = etcdwal.Defrag
		}
		one(kind, report.Medium, fmt.Sprintf("%s of interrupted transfers or defragmentations take %s in %s", plural(count[etcdwal.Temp]+count[etcdwal.Defrag], "temporary file"), bundle.FormatBytes(big), dir),
			deleteTemporary)
	} else if count[etcdwal.Defrag] > 0 {
		one(etcdwal.Defrag, report.Low, fmt.Sprintf("an interrupted defragmentation left %s in %s; etcd deletes it at its next start", plural(count[etcdwal.Defrag], "file"), dir), "Defragment again when the member is healthy.")
	}
	if n := count[etcdwal.SnapDB]; float64(n) > in.p.Param("snapdbs") {
		one(etcdwal.SnapDB, report.Medium, fmt.Sprintf("%d databases received from the leader were never put into use in %s", n, dir),
			"Check the member's log for why it does not apply the snapshot. Replace the member if this continues.")
	}
}

// listings judges saved listings of directories whose files are not there.
// true when one of them shows a member directory.
func (in *inspection) listings(have bool) bool {
	ls, err := host.Listings.Try(in.p, in.p.Node())
	if err != nil || have {
		return false
	}
	seen := false
	for _, l := range ls {
		dir := ""
		switch {
		case strings.HasSuffix(l.Dir, "member/snap"):
			dir = "snap"
		case strings.HasSuffix(l.Dir, "member/wal"):
			dir = "wal"
		default:
			continue
		}
		seen = true
		if dir == "wal" && float64(l.Total) > 2*in.p.Param("segments")*segmentSize {
			in.add(analyze.Finding{Subject: "etcd write-ahead log in " + l.Dir, Severity: report.Medium,
				Message:  fmt.Sprintf("the write-ahead log takes %s; etcd keeps five segments of 64 MiB and has not purged the others", bundle.FormatBytes(l.Total)),
				Evidence: []analyze.Evidence{analyze.See(l.Ref, fmt.Sprintf("%s in %s", bundle.FormatBytes(l.Total), l.Dir))},
				Fix:      []report.Step{{Text: unpurged}}}, false, false)
		}
		var items []litter
		for _, e := range l.Entries {
			if strings.HasPrefix(e.Mode, "d") {
				continue
			}
			if dir == "snap" && e.Name == "db" && e.Size == 0 {
				in.add(analyze.Finding{Subject: "etcd database in " + l.Dir, Severity: report.Critical, Message: "the database has 0 bytes in the saved listing",
					Evidence: []analyze.Evidence{analyze.See(e.Ref, e.Name+", 0 bytes")}}, false, false)
			}
			if k := etcdwal.Classify(dir, e.Name); k != "" {
				items = append(items, litter{k, e.Name, e.Size, e.Ref})
			}
		}
		in.litter(l.Dir, items)
	}
	return seen
}
