package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path"
	"runtime"
	"strings"
	"sync/atomic"

	"coldplane/analyze/etcdstore"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/verify/dbfile"
	"coldplane/internal/advice/shell"
	"coldplane/internal/evidence/dbcheck"
	"coldplane/internal/evidence/distro"
)

// shownProblems is the most problems that are listed for a database.
const shownProblems = 20

// database checks a snapshot or a raw database: its sum, its pages, its records,
// and says whether and how it restores.
func (v *verifier) database(ctx context.Context, p string, f io.ReaderAt, size int64) error {
	e, show := v.e, v.show
	var done atomic.Int64
	before := bundle.StampOf(f)
	verdict, err := dbfile.Judge(ctx, p, f, size, etcdstore.Options{Workers: cmp.Or(v.jobs, runtime.GOMAXPROCS(0)),
		Progress: func(bytes int64) { show.reading(p, done.Add(bytes), size) }})
	show.done()
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if bundle.StampOf(f) != before {
		return changedWhileRead(p)
	}
	out := labels{e}
	if err != nil {
		fmt.Fprintf(e.out, "%s: %s\n", visible(p), dbfile.Altered)
		problem := fmt.Sprintf("not readable as an etcd database: %v", err)
		out.say("problem", "%s", problem)
		out.say("restorable", "no")
		v.files = append(v.files, verifiedFile{Path: p, State: string(dbfile.Altered), Problems: []string{problem}})
		return nil
	}
	out.database(verdict, size)
	var refusal []string
	if h, err := e.helper("on"); err == nil {
		o, asked := verdict.AskEtcd(ctx, h)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if asked {
			out.say("etcd check", "%s", o)
		}
		if verdict.Refused {
			refusal = []string{fmt.Sprint(o)}
		}
	}
	restorable := out.restorable(verdict)
	switch _, plain := f.(*os.File); {
	case !restorable, plain && v.planFollows:
	case plain:
		out.restoreSteps(verdict)
	default:
		out.say("note", "etcd's tools cannot read a compressed or archived file. Extract the database first, and verify the extracted file.")
	}
	result := snapshotResult(verdict, size, restorable)
	result.Problems = append(result.Problems, refusal...)
	v.files = append(v.files, result)
	return nil
}

func changedWhileRead(p string) error {
	return &bundle.InputError{Path: p, What: "the file changed while it was being read", Hint: "save a snapshot and use that (etcdctl snapshot save FILE), or stop etcd first"}
}

// labels prints the labelled lines below a file's name.
type labels struct{ *env }

func (l labels) say(name, format string, a ...any) {
	w := l.text()
	fmt.Fprintf(w, "  %-12s %s\n", name, visible(fmt.Sprintf(format, a...)))
	_ = w.Flush() // as every other print to stdout
}

// database prints a file's state, its problems and what it holds.
func (l labels) database(v *dbfile.Verdict, size int64) {
	s := v.Store
	fmt.Fprintf(l.out, "%s: %s\n", visible(v.Path), v.State)
	sum := ""
	if v.Sealed {
		sum = ", SHA-256 matches"
	} else if !dbcheck.HasChecksum(size) {
		sum = ", no SHA-256"
	}
	l.say("snapshot", "%s%s", bundle.FormatBytes(size), sum)
	for i, x := range v.Problems {
		if i == shownProblems {
			l.say("problem", "%d more", len(v.Problems)-i)
			break
		}
		l.say("problem", "%s", x)
	}
	if s.Clean() && v.Restorability().Possible() {
		l.say("pages", "%d of %d bytes each, no damage", s.Pages.HWM, s.Pages.PageSize)
	}
	least, compacted := "", fmt.Sprintf("compacted at %d", s.Compacted())
	if !v.Whole() {
		least = "at least "
	}
	if !s.Meta.HasConsistentIndex && s.Compacted() == 0 {
		compacted = "compaction unknown"
	}
	l.say("revision", "%s%d, %s; %s%s in %s", least, s.MaxRev, compacted, least, counted(s.Live, "live key"), counted(s.Records, "record"))
	if last, ok := v.Objects().LastWrite(); ok {
		l.say("last write", "%s, %s ago", bundle.FormatTime(last.Time), bundle.FormatDuration(l.now().Sub(last.Time)))
	}
	if storage := cmp.Or(s.Meta.StorageVersion, s.Meta.ClusterVersion); storage != "" { // 3.4 and 3.5 store one of them
		l.say("version", "storage %s, cluster %s", storage, cmp.Or(s.Meta.ClusterVersion, "unknown"))
	}
	for _, m := range s.Members {
		learner := ""
		if m.Learner {
			learner = " (learner)"
		}
		l.say("member", "%s %s %s%s", etcdstore.MemberID(m.ID), m.Name, strings.Join(m.PeerURLs, ","), learner)
	}
	for _, a := range s.Alarms { // restore plans search for this label
		advice := "For a copy without it: coldplane rescue " + shell.Quote(v.Path) + " --out rescued.db"
		if a.Type == "CORRUPT" {
			advice = "The members' data differed, and this file may hold the wrong data. Prefer a backup from before the alarm. " + advice
		}
		l.say("alarm", "%s on member %s. A cluster restored from this file rejects writes until the alarm is disarmed. %s", a.Type, etcdstore.MemberID(a.MemberID), advice)
	}
}

// restorable prints whether a file can be restored or what to do instead, and reports which.
func (l labels) restorable(v *dbfile.Verdict) bool {
	const skip = "yes, with --skip-hash-check. %s"
	switch v.Restorability() {
	case dbcheck.Restorable:
		l.say("restorable", "yes")
	case dbcheck.RawCopy:
		l.say("restorable", skip, "A raw copy may lack writes that are only in the write-ahead log, so keep member/wal too.")
	case dbcheck.BadTrailer:
		l.say("restorable", skip, "All pages are present, but there is no checksum to confirm their content.")
	case dbcheck.MetaPageLost:
		l.say("restorable", skip, "etcd uses the remaining meta page, so the last transaction may be missing.")
		l.rescue(v)
	case dbcheck.Scrubbed:
		l.say("restorable", "no. Restore the original instead.")
		return false
	default:
		l.say("restorable", "no")
		l.say("instead", "Take a snapshot from a running member with etcdctl snapshot save FILE. If no member is running, verify an older snapshot and the member/snap/db of every other node.")
		l.rescue(v)
		l.say("objects", "Export the readable objects one type at a time: coldplane get TYPE %s -A -o yaml", shell.Quote(v.Path))
		return false
	}
	if !v.Sealed {
		l.say("caution", "A file without a checksum can have damage that one file cannot reveal, such as a changed byte in a value. coldplane rescue compares it with the write-ahead log and the other members.")
	}
	return true
}

// rescue prints how to get a snapshot from a file that is none, or is damaged.
func (l labels) rescue(v *dbfile.Verdict) {
	l.say("rescue", "Make a snapshot of all that can be read. Add the data directory of every member, whose write-ahead log fills gaps: coldplane rescue %s --out rescued.db", shell.Quote(v.Path))
}

// restoreSteps says how to get the commands of a restore. They depend on the configuration and
// the state of every node, so only a recovery plan has them.
func (l labels) restoreSteps(v *dbfile.Verdict) {
	const rollBack = "Run coldplane collect on every control plane node, and copy the bundles to the node that has this file. " +
		"There, coldplane verify %s --cluster BUNDLE,... prints the steps that replace the cluster's data with it."
	switch p := platformOfSnapshot(v); {
	case p.Rancher() && !v.Sealed:
		l.say("tool", "coldplane snapshot restore. %s itself restores only a snapshot with a valid checksum: use one that the server saved, or make one with rescue. See %s", p.Title, p.RestoreGuide())
		l.rescue(v)
		return
	case p.Rancher():
		l.say("tool", "%s server --cluster-reset, with the token that the cluster had at the time and this file as --cluster-reset-restore-path. The other flags, and what each other server needs before it starts, depend on their configuration.", p.Name)
		l.say("to recover", "Keep this file in %s on a server, or in its snapshot directory if that was moved. Then run coldplane collect on every server, and coldplane analyze on the bundles. If no member has usable data, the recovery plan restores the newest snapshot.", path.Dir(p.Snapshots[0]))
		l.say("to roll back", rollBack+" See also %s", shell.Quote(v.Path), p.RestoreGuide())
		return
	case !p.Kubeadm:
		l.say("to recover", "Restore the snapshot as the documentation of %s describes.", p.Title)
		return
	}
	l.say("tool", "%s", restoreTool(v.EtcdVersion()))
	l.say("to recover", "Copy this file into /var/backups on a control plane node, with a name that ends in .db. Then run coldplane collect on every control plane node, and coldplane analyze on the bundles. If no member has usable data, the recovery plan restores the newest snapshot.")
	l.say("to roll back", rollBack, shell.Quote(v.Path))
}

func platformOfSnapshot(v *dbfile.Verdict) shell.Platform {
	return shell.Platform{Layout: cmp.Or(v.Distribution(), distro.Kubeadm).Default()}
}

// restoreTool says which program fits a minor version of etcd: a newer one writes files that
// the cluster's etcd may refuse, and old ones do not know --bump-revision.
func restoreTool(version string) string {
	switch version {
	case "":
		return "etcdutl snapshot restore, of the cluster's etcd version"
	case "3.4":
		return "etcdctl snapshot restore, of etcd 3.4.27 or a later 3.4 patch (3.4 has no etcdutl)"
	case "3.5":
		return "etcdutl snapshot restore, of etcd 3.5.10 or a later 3.5 patch"
	}
	return "etcdutl snapshot restore, of etcd " + version
}
