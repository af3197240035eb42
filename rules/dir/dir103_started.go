package dir

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcddir"
	"coldplane/analyze/etcdwal"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/objects"
	"coldplane/analyze/pki"
	"coldplane/bundle"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/etcddata"
	"coldplane/internal/model/event"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A founding is a start at which etcd found no write-ahead log in its directory
// and made a new member there. Its log tells it, also when the directory has
// looked whole ever since.
type founding struct {
	start, opened logs.At
	rev           int64 // of the store it opened; an empty one has 1
}

// foundedAt returns the founding whose data the node's etcd still uses, or nil.
// A restored directory has a log, and so had one that was only moved.
func foundedAt(p *analyze.Pass, l *logs.Node) *founding {
	founds := func(start logs.At) bool { return start.Value("member-initialized") == "false" }
	start, ok := l.LastEvent(signature.Etcd, event.Starting)
	if ok && founds(start) {
		return foundingOf(l, start)
	}
	for _, start := range slices.Backward(l.Events(signature.Etcd, event.Starting)) {
		if founds(start) && start.Value("initial-cluster-state") != "existing" && clusterIsYounger(p, start.Time) {
			return foundingOf(l, start)
		}
	}
	return nil
}

// clusterIsYounger reports that the data in use has nothing from before a time.
func clusterIsYounger(p *analyze.Pass, than time.Time) bool {
	created, _ := createdAt(p)
	return !than.IsZero() && !created.Before(than.Truncate(time.Second))
}

// createdAt is when the cluster in the node's datastore began, zero if that is not known. An API server creates kube-system in an empty one.
func createdAt(p *analyze.Pass) (time.Time, bundle.Ref) {
	if set, err := objects.OnNode.Try(p, p.Node()); err == nil {
		if ns, err := set.Namespace("kube-system"); err == nil {
			return ns.Value.CreationTimestamp.Time, ns.Ref
		}
	}
	return time.Time{}, bundle.Ref{}
}

func foundingOf(l *logs.Node, start logs.At) *founding {
	for _, o := range l.Events(signature.Etcd, event.StoreOpened) {
		if o.Stream != start.Stream || o.Line < start.Line {
			continue
		}
		if rev, err := strconv.ParseInt(o.Value("current-rev"), 10, 64); err == nil {
			return &founding{start, o, rev}
		}
	}
	return nil
}

// startedWithout reports what etcd's log tells of a directory that lacked a
// member, or half of one, when etcd was last started on it. nil when it tells nothing.
func startedWithout(p *analyze.Pass, etcd *config.Component, ds etcddir.Dirs, d *etcddir.Dir) *analyze.Finding {
	l, err := logs.OnNode.Try(p, p.Node())
	if err != nil {
		return nil
	}
	s := foundedAt(p, l)
	if s == nil {
		return nil
	}
	at := s.start.Time.UTC().Format(stamp)
	f := &analyze.Finding{Subject: "etcd data directory", Severity: report.Critical, ObservedAt: s.start.Time,
		Evidence: []analyze.Evidence{analyze.See(s.start.Ref(), "starting an etcd server member-initialized=false"), analyze.Context(s.opened.Ref(), s.opened.Excerpt())}}
	if s.rev > 1 {
		behind, e := behindDatabase(p, d)
		if behind == "" {
			return nil
		}
		f.Text = msg.Sentences(msg.Sprintf("etcd was started on %s without its WAL, and does not apply writes. At %s the directory held only a database at revision %d.", d.Path, at, s.rev), behind)
		f.Evidence = append(f.Evidence, e...)
		f.Args, f.Defect = restorable(d), defect.DataLost{Left: defect.Database, Missing: true}
		return f
	}
	if s.start.Value("initial-cluster-state") == "existing" {
		return rejoined(l, s, f, d) // it joined, or came back
	}
	if foundedOnPurpose(p, s) {
		return nil
	}
	if system, _ := createdAt(p); layout.Of(p.Node()).HasServer() && !system.IsZero() && (hasTimes(p) || !clusterIsYounger(p, s.start.Time)) {
		return nil // the data tells more, since k3s fills a new etcd from SQLite: see serverStartedEmpty
	}
	proof, e := hadData(p, l, s, ds, d)
	if proof == "" {
		if proof, e = olderManifest(p, etcd, s.start.Time); proof == "" {
			return nil
		}
		f.Confidence = report.Probable // it may have been the first start, with images that came late
	}
	f.Text = msg.Sentences(msg.Sprintf("etcd created a new, empty cluster because %s was empty at startup. It started at %s.", d.Path, at), existedBefore(proof))
	f.Evidence = append(f.Evidence, e...)
	f.Defect = defect.DataDirEmpty{Dir: d.Path, Started: true}
	return f
}

// foundedOnPurpose reports a start just after kubeadm init has made both CAs. What the node had before was another cluster's.
func foundedOnPurpose(p *analyze.Pass, s *founding) bool {
	const initTime = 10 * time.Minute // kubeadm waits for four, and dates its certificates back by five
	credentials, err := pki.Files.Try(p, p.Node())
	return err == nil && !slices.ContainsFunc([]pki.CARole{pki.ClusterCA, pki.EtcdCA}, func(role pki.CARole) bool {
		ca := credentials.CA(role)
		return ca == nil || len(ca.Certs()) == 0 || s.start.Time.Sub(ca.Certs()[0].NotBefore).Abs() > initTime || startedWith(p, s, ca.Certs()[0].NotBefore)
	})
}

// startedWith reports that etcd was started on the node between the making of a CA and a founding.
func startedWith(p *analyze.Pass, s *founding, made time.Time) bool {
	const backdated = 5 * time.Minute
	l, _ := logs.OnNode.Try(p, p.Node()) // the founding is in them
	return slices.ContainsFunc(l.Events(signature.Etcd, event.Starting), func(at logs.At) bool { return at.Time.After(made.Add(backdated)) && at.Time.Before(s.start.Time) })
}

// rejoined reports a voter whose directory was emptied and that came back under
// its old identity. A member that was removed and added again has another ID.
func rejoined(l *logs.Node, s *founding, f *analyze.Finding, d *etcddir.Dir) *analyze.Finding {
	var before, after logs.At
	for _, h := range l.Events(signature.Etcd, event.Published) {
		switch {
		case h.Time.IsZero() || h.Value("local-member-id") == "":
		case h.Time.Before(s.start.Time):
			before = h
		case after.Time.IsZero():
			after = h
		}
	}
	if before.Time.IsZero() || after.Time.IsZero() {
		return nil
	}
	id := after.Value("local-member-id")
	if before.Value("local-member-id") != id {
		return nil
	}
	f.Severity, f.Confidence = report.High, report.Probable
	f.Text = msg.Sprintf("etcd member %s rejoined under its old ID with an empty data directory. %s was empty when etcd started at %s. Writes that depended on this member's vote may be lost.",
		id, d.Path, s.start.Time.UTC().Format(stamp))
	f.Evidence = append(f.Evidence, analyze.Context(before.Ref(), before.Excerpt()), analyze.Context(after.Ref(), after.Excerpt()))
	f.Defect = defect.DataRefilled
	return f
}

// behindDatabase says what follows from a log that begins anew beside an old
// database: etcd applies no entry up to the index the database stands at. ""
// when the new log has passed it.
func behindDatabase(p *analyze.Pass, d *etcddir.Dir) (msg.Text, []analyze.Evidence) {
	dbs, err := etcddb.OnNode.Try(p, p.Node())
	if err != nil || dbs.Of(d) == nil || dbs.Of(d).Store == nil {
		return msg.Text("etcd created a new WAL and applies no writes until it passes the database's raft index."), nil
	}
	db := dbs.Of(d)
	index := db.Store.Meta.ConsistentIndex
	e := []analyze.Evidence{analyze.Context(db.AtKey("meta/consistent_index", 0), fmt.Sprint(index))}
	dirs, err := etcdwal.OnNode.Try(p, p.Node())
	if err != nil || dirs.InUse() == nil || dirs.InUse().Log == nil {
		return msg.Sprintf("etcd created a new WAL and applies no writes until it passes the database's raft index %d.", index), e
	}
	w := dirs.InUse()
	if w.Log.LastIndex >= index {
		return "", nil
	}
	return msg.Sprintf("etcd created a new WAL, now at index %d, and applies no writes until it passes the database's raft index %d.", w.Log.LastIndex, index),
		append(e, analyze.Context(w.LogRef(), fmt.Sprintf("last entry %d", w.Log.LastIndex)))
}

// hadData looks for a proof that the node's cluster had data before its etcd was
// started on an empty directory.
func hadData(p *analyze.Pass, l *logs.Node, s *founding, ds etcddir.Dirs, d *etcddir.Dir) (msg.Text, []analyze.Evidence) {
	for _, o := range l.Events(signature.Etcd, event.StoreOpened) {
		if rev := o.Value("current-rev"); o.Time.Before(s.start.Time) && !o.Time.IsZero() && rev != "" && rev != "1" {
			return msg.Sprintf("at %s etcd opened a database at revision %s", o.Time.UTC().Format(stamp), rev), []analyze.Evidence{analyze.Expect(o.Ref(), o.Excerpt())}
		}
	}
	others := slices.DeleteFunc(slices.Clone(ds), func(o *etcddir.Dir) bool {
		return o != d && (copied(p, s, o) || o.OfPlan() && o.Newest().After(s.start.Time))
	})
	if what, e := elsewhere(others, d); what != "" {
		return what, e
	}
	if what, e := olderSnapshot(p, s.start.Time); what != "" {
		return what, e
	}
	return olderFiles(p, s.start.Time, time.Duration(p.Param("founded")*float64(time.Hour)))
}

// copied reports whether a directory holds writes of after the founding: it is a
// copy made since, and proves nothing of a time before. Member and cluster ids
// do not tell, a cluster founded anew with the same flags has the old ones.
func copied(p *analyze.Pass, s *founding, o *etcddir.Dir) bool {
	d := etcddata.Of(p).At(o.Path)
	return d != nil && d.LastWrite().After(s.start.Time)
}
