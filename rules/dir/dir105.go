package dir

import (
	"cmp"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcddir"
	"coldplane/analyze/etcdstore/opinion"
	"coldplane/analyze/etcdwal"
	"coldplane/analyze/host"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/quorum"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/event"
	"coldplane/internal/model/health"
	"coldplane/internal/model/kinedb"
	"coldplane/internal/model/procedure"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/internal/partly"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "DIR105", Name: "etcd-data-dir-damaged-or-littered", Scope: analyze.PerNode,
	Severities: []report.Severity{report.Critical, report.High, report.Medium, report.Low, report.Info},
	Component:  component.Etcd, Reason: reason.DataCorrupt,
	Doc: analyze.Doc{
		Title: "An etcd data directory has damaged or leftover files",
		Why: "etcd does not start if its database has inconsistent pages, if its write-ahead log (WAL) has a gap or a crc mismatch, or if the database is older than " +
			"its snapshot. A gap in the newest WAL segment is worse, because etcd starts and silently drops everything after the gap. Temporary files from " +
			"interrupted transfers and defragmentations fill the disk. Files that etcd renamed to *.broken show earlier corruption.",
		Fix: "Copy the whole data directory to another machine first. Do not delete or edit the write-ahead log or the .snap files. If the other members have " +
			"quorum, replace this member. If no member has usable data, restore a snapshot. If none is newer than the data, make one with coldplane rescue. " +
			"Delete leftover files only when etcd does not use them.",
		Links:  []string{"https://etcd.io/docs/v3.6/learning/persistent-storage-files/", "https://etcd.io/docs/v3.6/op-guide/recovery/"},
		Hazard: report.ReplacesMember | report.RestoresBackup,
		Since:  "v0.1",
	},
	Params: []analyze.Param{
		{Name: "temp", Default: 100 << 20, Unit: "bytes", Source: "temporary files below this are left by any interrupted transfer"},
		{Name: "snapdbs", Default: 5, Unit: "files", Source: "etcd keeps five snapshots (--max-snapshots)"},
		{Name: "segments", Default: 10, Unit: "files", Source: "etcd keeps five segments (--max-wals); twice as many means that purging has stopped"},
		{Name: "backups", Default: 1 << 30, Unit: "bytes", Source: "kubeadm keeps copies of the cluster's data unencrypted under /etc/kubernetes/tmp"},
	},
	Wants:    []analyze.Need{config.ControlPlane, etcddir.OnNode, etcdwal.OnNode, etcddb.OnNode, logs.OnNode, host.Listings, quorum.Joined, opinion.OnNode},
	Uses:     []analyze.Need{procedure.OpenPlan, kinedb.OnNode},
	Run:      damagedDir,
	Fallback: said.OrPasted(nil),
})

// inspection is one node's look at its data directories.
type inspection struct {
	p     *analyze.Pass
	alive bool // the member of this node was seen writing: files copied then may be torn
	voter int  // voters of its cluster; 0 when not known
	found []analyze.Finding
}

func damagedDir(p *analyze.Pass) error {
	in := &inspection{p: p}
	in.cluster()
	dirs, err := etcdwal.OnNode.Try(p, p.Node())
	looked := false
	if err == nil {
		dbs, _ := etcddb.OnNode.Try(p, p.Node())
		inUse := dirs.InUse() != nil
		in.alive = in.alive || !inUse && in.serving()
		for _, d := range dirs {
			looked = looked || len(d.Snap)+len(d.WAL) > 0
			in.dir(d, dbs.Of(d.Dir), inUse && !d.Dir.InUse || etcdwal.Backup(d.Path))
		}
		in.backups(dirs)
	}
	if !looked && damagedSQLite(p) {
		return nil
	}
	if in.listings(looked) {
		looked = true
	}
	if !movedByPlan(p) && in.logs() {
		looked = true
	}
	twoLogs(in)
	for _, f := range in.found {
		p.Report(f)
	}
	switch {
	case looked:
	case err != nil:
		p.UnknownErr(bundle.KindDataDir, p.Node(), err)
	default:
		p.Unknown(bundle.KindDataDir, p.Node(), bundle.NotCollected, "the input has no files from an etcd data directory")
	}
	return nil
}

// cluster learns whether the node's member runs and how many vote with it.
func (in *inspection) cluster() {
	v, err := quorum.Joined.Try(in.p, nil)
	if err != nil {
		return
	}
	for _, c := range v.Clusters {
		for _, s := range c.Sources {
			if s.Node != in.p.Node() || s.Kind == quorum.List || s.Snapshot || s.Self == 0 {
				continue
			}
			in.voter = max(in.voter, c.Sum().Voters)
			if m := c.Member(s.Self); m != nil && m.Life == quorum.Alive {
				in.alive = !in.idle()
			}
		}
	}
}

// serving reports whether the node's etcd container is running and has begun to serve. It
// shows that a copy may be torn when no manifest ties the member to one of several directories.
func (in *inspection) serving() bool {
	l, err := logs.OnNode.Try(in.p, in.p.Node())
	if err != nil {
		return false
	}
	c := health.Of(in.p, in.p.Node(), component.Etcd).Running()
	ready, ok := l.LastEvent(signature.Etcd, event.Ready)
	return c != nil && ok && !ready.Time.Before(c.Began()) && !in.idle()
}

// idle reports a member that runs and applies no write, so that no copy of its
// files is torn: after each start etcd publishes itself through raft, and this one
// could not.
func (in *inspection) idle() bool {
	l, err := logs.OnNode.Try(in.p, in.p.Node())
	if err != nil {
		return false
	}
	last, there := l.LastEvent(signature.Etcd, event.PublishFailed, event.Published)
	return there && last.Says(event.PublishFailed)
}

// add keeps a finding. What lies in a directory that is not in use is milder,
// and what may be a torn copy is less sure.
func (in *inspection) add(f analyze.Finding, unused bool, torn bool) {
	if unused && f.Severity.AtLeast(report.High) {
		f.Severity = report.Medium
		f.Text = msg.Sentences(f.Text, msg.Text("etcd does not use this directory."))
	}
	if torn && in.alive && f.Severity.AtLeast(report.Medium) {
		f.Confidence = report.Possible
		f.Text = msg.Sentences(f.Text, msg.Text("etcd was running during collection, so only the copy may be damaged."))
	}
	if f.Defect == nil && f.Severity.AtLeast(report.Medium) {
		f.Defect = defect.DataLost{Voters: in.voter}
	}
	in.found = append(in.found, f)
}

// keepDatabase points the finding about a log that is not whole to a sound database beside
// it, which is newer than any snapshot.
func (in *inspection) keepDatabase(f *analyze.Finding, db *etcddb.DB) {
	if db == nil || db.Store == nil || !db.Store.Clean() || len(db.Store.LacksMessage()) > 0 || in.voter > 1 {
		return
	}
	f.Args, f.Defect = restorable(db.Dir), defect.DataLost{Left: defect.Database, Voters: in.voter}
}

// dir judges one data directory.
func (in *inspection) dir(d *etcdwal.Dir, db *etcddb.DB, unused bool) {
	before := len(in.found)
	in.database(d, db, unused)
	in.wal(d, db, unused)
	in.snaps(d, db, unused)
	in.leftovers(d)
	for i := before; d.OfPlan() && i < len(in.found); i++ { // its damage is what the plan was for
		f := &in.found[i]
		f.Severity, f.Reason, f.Defect = report.Info, reason.LeftoverFiles, defect.LeftByPlan
		f.Text = msg.Sentences(msg.Sprintf("A recovery plan has set %s aside.", d.Path), f.Text)
	}
}

// locked reports an etcd that waits for its database, where the manifests show no
// second one (that is STA101's).
func (in *inspection) locked(l *logs.Node) {
	h, ok := l.LastEvent(signature.Etcd, event.DatabaseLocked)
	if _, err := staticpod.Manifests.Try(in.p, in.p.Node()); !ok || err != nil {
		return
	}
	if s, ok := l.LastEvent(signature.Etcd, event.StoreOpened, event.Published, event.Ready); ok && !s.Time.Before(h.Time) {
		return
	}
	in.add(analyze.Finding{Subject: "etcd database lock", Reason: reason.DuplicateManifest, Reported: true, Severity: report.High, Confidence: report.Probable, ObservedAt: h.Time,
		Text:     "etcd is waiting to open its database. Another process holds the lock on the file, or the file is very slow to open.",
		Evidence: []analyze.Evidence{h.See()},
		Defect:   defect.DatabaseLocked}, false, false)
}

// strangers are temporary files that etcd met among its snapshots when it started,
// where the directory itself was not given.
func (in *inspection) strangers(l *logs.Node) {
	hits := slices.DeleteFunc(l.Events(signature.Etcd, event.StraySnapshotFile), func(h logs.At) bool { return !strings.Contains(h.Excerpt(), "tmp") })
	if len(hits) == 0 || slices.ContainsFunc(in.found, func(f analyze.Finding) bool { return strings.HasPrefix(f.Subject, string(etcdwal.Temp)) }) {
		return
	}
	sev := report.Low
	if float64(len(hits)) > in.p.Param("snapdbs") {
		sev = report.Medium
	}
	in.add(analyze.Finding{Subject: "temporary files in member/snap", Reason: reason.LeftoverFiles, Severity: sev, Confidence: report.Probable, ObservedAt: hits[0].Time,
		Text: msg.Sentences(
			msg.Count(len(hits), "etcd found %d temporary file (tmp*) from an interrupted snapshot in its data directory.",
				"etcd found %d temporary files (tmp*) from interrupted snapshots in its data directory."),
			partly.Caveat(hits...),
			msg.Text("Such files can be as large as the database, and etcd never deletes them.")),
		Evidence: []analyze.Evidence{hits[len(hits)-1].See()},
		Defect:   defect.TemporaryFiles,
	}, false, false)
}

// logs are what etcd itself said when it could not start. true when there is
// an etcd log at all.
func (in *inspection) logs() bool {
	l, err := logs.OnNode.Try(in.p, in.p.Node())
	if err != nil || !l.Has(signature.Etcd) {
		return false
	}
	in.strangers(l)
	in.locked(l)
	hits := append(slices.DeleteFunc(l.Reporting(signature.Etcd, reason.DataCorrupt), func(h logs.At) bool { return !h.Stat.Sig.Ends() }), lostInPages(l)...)
	if len(hits) == 0 || obstructed(hits) { // that is no damage: STA302, NOD101
		return true
	}
	h := hits[len(hits)-1]
	for _, x := range hits { // the line before a panic tells more than its own
		if x.Stat == h.Stat && x.Value("error") != "" {
			h = x
		}
	}
	if ok, there := l.LastEvent(signature.Etcd, event.Published); there && !ok.Time.IsZero() && ok.Time.After(h.Time) {
		return true // it has started since
	}
	for i := range in.found {
		f := &in.found[i]
		if f.Severity.AtLeast(report.Medium) && f.Subject != "" && strings.HasPrefix(f.Subject, "etcd ") {
			f.Evidence = append(f.Evidence, analyze.Context(h.Ref(), h.Excerpt()))
			return true
		}
	}
	what := msg.Plain(h.Stat.Sig.Means)
	if h.Says(event.RuntimePanic) {
		what = msg.Text("It panics on a corrupt database page")
	}
	logged := msg.Text("")
	if d := cmp.Or(h.Value("error"), h.Value("detail")); d != "" {
		logged = msg.Sprintf("etcd logs \"%s\".", d)
	}
	if h.Stream.Result.Server != "" {
		logged = msg.Sentences(logged, msg.Text("A restore with --cluster-reset opens the old data first, so it fails too until the directory is moved aside."))
	}
	evidence, broken := []analyze.Evidence{h.See()}, defect.DataLost{Voters: in.voter}
	if full, ok := tornByFullDisk(l, h); ok {
		logged = msg.Sentences(logged, msg.Sprintf("Its last write to that log failed at %s, because the disk was full then.", bundle.FormatTime(full.Time)))
		evidence, broken.Torn = append(evidence, analyze.Context(full.Ref(), full.Excerpt())), true
	}
	in.add(analyze.Finding{
		Subject: "etcd data directory", Reported: true, Severity: report.Critical, Confidence: report.Probable, ObservedAt: h.Time,
		Text:     msg.Sentences(msg.Text("etcd cannot start because its data directory is damaged."), cause(h, what), logged),
		Evidence: evidence, Defect: broken,
	}, false, false)
	return true
}

// obstructed reports that the last of some errors comes from an obstacle. The line before a panic names it.
func obstructed(hits []logs.At) bool {
	const near = 20 // lines
	last := hits[len(hits)-1]
	return slices.ContainsFunc(hits, func(h logs.At) bool {
		return h.Stream == last.Stream && last.Line-h.Line <= near && syserr.ObstacleIn(h.Excerpt()+" error: "+h.Value("error")).Reason != ""
	})
}

// lostInPages are the panics of etcd whose stack begins where the database's pages are
// read: bbolt follows what a page says, and a damaged one leads outside of it.
func lostInPages(l *logs.Node) (out []logs.At) {
	const top = 12 // lines between a panic and the first frames of its stack
	stacks := l.Events(signature.Etcd, event.CrashedInPages)
	for _, h := range l.Events(signature.Etcd, event.RuntimePanic) {
		if slices.ContainsFunc(stacks, func(f logs.At) bool { return f.Stream == h.Stream && f.Line > h.Line && f.Line-h.Line <= top }) {
			out = append(out, h)
		}
	}
	return out
}

// cause makes a sentence of what a log line means.
func cause(h logs.At, means msg.Text) msg.Text {
	if strings.Contains(h.Excerpt(), "crc mismatch") && !strings.Contains(h.Value("error"), "crc mismatch") {
		return msg.Sprintf("%s (crc mismatch in the WAL).", means)
	}
	return msg.Sprintf("%s.", means)
}

// backups weighs the copies kubeadm leaves behind.
func (in *inspection) backups(dirs etcdwal.Dirs) {
	total := int64(0)
	var evidence []analyze.Evidence
	for _, d := range dirs {
		if etcdwal.Backup(d.Path) && d.DB != nil {
			total += d.Bytes()
			evidence = append(evidence, analyze.Context(d.DB.Ref(), bundle.FormatBytes(d.Bytes())))
		}
	}
	if total < int64(in.p.Least("backups")) {
		return
	}
	evidence[0].Role = report.RoleSubject
	in.add(analyze.Finding{Subject: "kubeadm's etcd backups", Kind: report.Risk, Reason: reason.LeftoverFiles, Severity: report.Low,
		Text: msg.Count(len(evidence), "/etc/kubernetes/tmp holds %d unencrypted copy of the etcd data directory (%s).",
			"/etc/kubernetes/tmp holds %d unencrypted copies of the etcd data directory (%s).", bundle.FormatBytes(total)),
		Evidence: evidence,
		Defect:   defect.UpgradeBackups,
	}, false, false)
}
