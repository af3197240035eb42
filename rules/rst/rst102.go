package rst

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/pki"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/etcddata"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "RST102", Name: "revision-went-backwards", Scope: analyze.PerNode,
	Severities: []report.Severity{report.High, report.Medium, report.Low},
	Component:  component.EtcdCluster, Reason: reason.RevisionWentBack,
	Doc: analyze.Doc{
		Title: "etcd's revision went backwards after a restore",
		Why: "Clients that watch keep track of the last revision that they saw. After a restore to a lower revision, they wait for changes that " +
			"already happened, or mistake an old object for a new one. This lasts until the revision passes its previous value. " +
			"A data directory that was copied while etcd ran does the same, and the writes since the copy are missing.",
		Fix: "Restart the API servers, kube-controller-manager, kube-scheduler, all kubelets, kube-proxy and operators. " +
			"Next time, restore with --bump-revision 1000000000 --mark-compacted (etcd 3.4.27, 3.5.10, 3.6.0 or newer).",
		Links: []string{"https://github.com/kubernetes/kubernetes/issues/118501", "https://github.com/etcd-io/etcd/issues/16028"},
		Since: "v0.1",
	},
	Params:   []analyze.Param{{Name: "margin", Default: 100, Unit: "revisions", Source: "a restarted member may be slightly behind the revision that it logged"}},
	Wants:    []analyze.Need{etcddb.OnNode, logs.OnNode, pki.Starts},
	Uses:     []analyze.Need{etcddata.OnNode},
	Run:      wentBack,
	Fallback: said.Doubted(said.Condition{Name: "far-apart", Sure: farApart}),
})

// farApart reports a client that knows more than a busy cluster writes while one API
// server's cache is late.
func farApart(h logs.At) bool {
	known, err := strconv.ParseInt(h.Value("known"), 10, 64)
	current, cerr := strconv.ParseInt(h.Value("current"), 10, 64)
	return err == nil && cerr == nil && known-current >= 100_000
}

func wentBack(p *analyze.Pass) error {
	if staleCopy(p) {
		return nil
	}
	n := p.Node()
	looked := false
	bumped := false
	if dbs, err := etcddb.OnNode.Try(p, n); err == nil {
		live := dbs.Live()
		if live != nil {
			looked = true
			bumped = len(live.Store.Bumps) > 0
		}
		if live != nil && !bumped && !live.Store.Lossy {
			olderRevision(p)
		}
	}
	l, err := logs.OnNode.Try(p, n)
	if err != nil {
		if !looked {
			p.UnknownErr(bundle.KindLogs, n, err)
		}
		return nil
	}
	var prev logs.At
	var before int64
	for _, hit := range l.Events(signature.Etcd, event.StoreOpened) {
		rev, err := strconv.ParseInt(hit.Value("current-rev"), 10, 64)
		if err != nil || hit.Time.IsZero() {
			continue
		}
		looked = true
		if before > 0 && float64(rev)+p.Param("margin") < float64(before) && rev > 1 && !bumped {
			f := analyze.Finding{
				Subject: "etcd revision", Severity: report.High, ObservedAt: hit.Time,
				Text: msg.Sprintf("etcd's revision went back from %d to %d without a revision bump. etcd loaded the higher revision at %s and the lower one at %s.",
					before, rev, bundle.FormatTime(prev.Time), bundle.FormatTime(hit.Time)),
				Evidence: []analyze.Evidence{hit.See(), analyze.Expect(prev.Ref(), prev.Excerpt())},
			}
			if restartedSince(p, hit.Time) {
				f.Severity = report.Medium
				f.Text = msg.Sentences(f.Text, othersMayBeStale)
			}
			p.Report(f)
		}
		prev, before = hit, rev
	}
	if !looked {
		p.Unknown(bundle.KindLogs, n, bundle.NotCollected, "no etcd database and no etcd startup log")
	}
	return nil
}

var othersMayBeStale = msg.Text("The control plane and the kubelets in the input were restarted since then, but other watch clients may not have been.")

// restartedSince reports that every node's API server, controller-manager,
// scheduler and kubelet are known to have started after a time.
func restartedSince(p *analyze.Pass, t time.Time) bool {
	for _, n := range p.Nodes() {
		starts, err := pki.Starts.Try(p, n)
		if err != nil {
			return false
		}
		for _, c := range []string{staticpod.APIServer, staticpod.ControllerManager, staticpod.Scheduler, "kubelet"} {
			if x, ok := starts[c]; !ok || !x.At.After(t) {
				return false
			}
		}
	}
	return true
}

// olderRevision reports a restore in use that has not reached the revision of the data which it replaced.
func olderRevision(p *analyze.Pass) {
	data := etcddata.Of(p)
	for _, old := range data.Dirs {
		live := data.Used
		if !old.GivenUp || old.Pending() || old.Cluster == "" || old.Cluster != live.Cluster || old.Revision <= live.Revision {
			continue
		}
		f := analyze.Finding{
			Subject: "etcd revision", Severity: report.Medium, Confidence: report.Probable,
			Text: msg.Sprintf("etcd was restored to an older revision without a revision bump. The current database is at revision %d, but the one in %s was at %d. Evidence of the restore: %s.",
				live.Revision, old.Path, old.Revision, live.RestoreSign),
			Evidence: []analyze.Evidence{analyze.See(live.Database.Ref(), fmt.Sprintf("revision %d", live.Revision)), analyze.Expect(old.Database.Ref(), fmt.Sprintf("revision %d", old.Revision))},
		}
		if last := old.LastWrite(); !last.IsZero() && restartedSince(p, last) {
			f.Severity, f.Text = report.Low, msg.Sentences(f.Text, othersMayBeStale)
		}
		p.Report(f)
		return
	}
}

// staleCopy reports that etcd runs on a copy of its data, while the original has writes that the copy never got.
func staleCopy(p *analyze.Pass) bool {
	data := etcddata.Of(p)
	i := slices.IndexFunc(data.Stranded, func(d *etcddata.Dir) bool { return d.ToUsed.CopiedAt > 0 })
	if i < 0 {
		return false
	}
	old, live := data.Stranded[i], data.Used
	shared := old.ToUsed.CopiedAt
	p.Report(analyze.Finding{Subject: "etcd revision", Severity: report.High, Reason: reason.StaleCopy, ObservedAt: old.Newest(), Defect: defect.StaleCopy{Original: old.Path, Copy: live.Path},
		Text: msg.Sentences(msg.Sprintf("etcd runs on an older copy of its data, which lacks the last writes in %s.", old.Path),
			msg.Sprintf("The original has committed entries up to %d, and the copy in %s went on from %d.", old.Log.State.Commit, live.Path, shared)),
		Evidence: []analyze.Evidence{analyze.See(live.LogRef, fmt.Sprintf("term %d ends at entry %d", old.Log.LastTerm, shared)),
			analyze.Expect(old.LogRef, fmt.Sprintf("term %d is committed up to entry %d", old.Log.LastTerm, old.Log.State.Commit))}})
	return true
}
