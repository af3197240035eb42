package rst

import (
	"strconv"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdwal"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/pki"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/config"
	"coldplane/internal/model/etcddata"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "RST103", Name: "components-older-than-restore", Scope: analyze.PerNode,
	Severities: []report.Severity{report.High, report.Medium},
	Reason:     reason.StaleAfterRestore,
	Doc: analyze.Doc{
		Title: "Components were not restarted after an etcd restore",
		Why: "An API server that kept running during the restore serves its old watch cache. Controllers then work with objects that no longer exist, " +
			"or miss objects that exist again.",
		Fix: "Restart the components that started before the restore. Begin with the API servers, then kube-controller-manager and kube-scheduler, " +
			"then all kubelets.",
		Links: []string{"https://kubernetes.io/docs/tasks/administer-cluster/configure-upgrade-etcd/#restoring-an-etcd-cluster"},
		Since: "v0.1",
	},
	Needs: []analyze.Need{logs.OnNode},
	Wants: []analyze.Need{etcddb.OnNode, etcdwal.OnNode, pki.Starts, config.ControlPlane},
	Uses:  []analyze.Need{etcddata.OnNode},
	Run:   notRestarted,
})

func notRestarted(p *analyze.Pass) error {
	n := p.Node()
	l, ok := logs.OnNode.In(p)
	if !ok {
		return nil
	}
	at, evidence, found := restoreTime(p, n, l)
	where := ""
	if !found {
		if at, evidence, where, found = restoredElsewhere(p, n); !found {
			return p.NotApplicable("no sign of an etcd restore")
		}
	}
	when := bundle.FormatTime(at)
	restore := msg.Sprintf("etcd was restored at %s.", when)
	if where != "" {
		restore = msg.Sprintf("etcd was restored on %s at %s.", where, when)
	}
	starts, err := pki.Starts.Try(p, n)
	known := false
	for _, c := range []struct {
		name string
		sev  report.Severity
	}{{staticpod.APIServer, report.High}, {staticpod.ControllerManager, report.Medium}, {staticpod.Scheduler, report.Medium}, {"kubelet", report.Medium}} {
		x, ok := starts[c.name]
		if !ok {
			x, ok = through(l, c.name, at)
		}
		known = known || ok
		// The kubelet starts all static pods at once, and etcd need not be the first.
		if !ok || !x.At.Before(at.Add(-30*time.Second)) {
			continue
		}
		p.Report(analyze.Finding{
			Subject: c.name, Severity: c.sev, Confidence: report.Probable,
			Text:     msg.Sentences(msg.Sprintf("%s was not restarted after the etcd restore. It has been running since %s.", c.name, bundle.FormatTime(x.At)), restore),
			Evidence: []analyze.Evidence{analyze.See(x.Ref, x.Text), evidence},
		})
	}
	if !known && err != nil {
		p.UnknownErr(bundle.KindCRI, n, err)
	}
	return nil
}

// through is when a component began by its own log, where that goes on after a
// time. A log without the words of a start began later than its process.
func through(l *logs.Node, name string, at time.Time) (pki.Start, bool) {
	by := signature.Named(name)
	streams := l.Of(by)
	if len(streams) == 0 {
		return pki.Start{}, false
	}
	s := streams[len(streams)-1]
	if s.Result.First.IsZero() || !s.Result.Last.After(at) {
		return pki.Start{}, false
	}
	if hit, ok := l.LastEvent(by, event.Starting); ok && hit.Stream == s {
		return pki.Start{Component: name, At: hit.Time, Ref: hit.Ref(), Text: hit.Excerpt()}, true
	}
	return pki.Start{Component: name, At: s.Result.First, Ref: s.Ref(1, 0), Text: "logging without a restart since " + bundle.FormatTime(s.Result.First)}, true
}

// skew is how far the clocks of two nodes may be apart before the start of one's
// component is held against the restore of the other's etcd.
const skew = time.Minute

// restoredElsewhere is the first restore that the log of another member of the
// node's own cluster shows. A node that went on alone has its old store.
func restoredElsewhere(p *analyze.Pass, n *bundle.Node) (at time.Time, e analyze.Evidence, node string, found bool) {
	own := clusterID(p, n)
	for _, o := range p.Nodes() {
		if o == n || (own == 0 || clusterID(p, o) != own) && !withoutEtcd(p, n) {
			continue
		}
		l, err := logs.OnNode.Try(p, o)
		if err != nil {
			continue
		}
		if t, x, ok := restoreTime(p, o, l); ok && (!found || t.Before(at)) {
			at, e, node, found = t, x, o.Name, true
		}
	}
	return at.Add(-skew), e, node, found
}

// withoutEtcd reports a control-plane node whose etcd runs elsewhere.
func withoutEtcd(p *analyze.Pass, n *bundle.Node) bool {
	return config.Of(p, n, staticpod.APIServer) != nil && config.Of(p, n, staticpod.Etcd) == nil
}

// clusterID is the cluster that a node's write-ahead log names, 0 without one.
func clusterID(p *analyze.Pass, n *bundle.Node) uint64 {
	ds, err := etcdwal.OnNode.Try(p, n)
	if err != nil {
		return 0
	}
	if d := ds.Live(); d != nil && d.Log != nil && d.Log.Identified {
		return d.Log.Identity.Cluster
	}
	return 0
}

// restoreTime is when etcd first opened a store at a lower revision than before.
func restoreTime(p *analyze.Pass, n *bundle.Node, l *logs.Node) (time.Time, analyze.Evidence, bool) {
	var before int64
	for _, hit := range l.Events(signature.Etcd, event.StoreOpened) {
		rev, err := strconv.ParseInt(hit.Value("current-rev"), 10, 64)
		if err != nil || hit.Time.IsZero() {
			continue
		}
		if before > 0 && rev < before && rev > 1 {
			return hit.Time, analyze.Context(hit.Ref(), hit.Excerpt()), true
		}
		before = rev
	}
	// A restore sets the raft index back to the number of members, whatever the
	// revision; only the first start after it finds that.
	for _, hit := range l.Events(signature.Etcd, event.IndexRestored) {
		index, err := strconv.ParseInt(hit.Value("index"), 10, 64)
		if err != nil || index < 1 || index > maxMembers || hit.Time.IsZero() {
			continue
		}
		for _, o := range l.Events(signature.Etcd, event.StoreOpened) {
			if o.Stream != hit.Stream || o.Line < hit.Line {
				continue
			}
			if rev, err := strconv.ParseInt(o.Value("current-rev"), 10, 64); err == nil && rev > index {
				return hit.Time, analyze.Context(o.Ref(), o.Excerpt()), true
			}
			break
		}
	}
	// The kubelet deletes that log after some restarts.
	if data, err := etcddata.OnNode.Try(p, n); err == nil && !data.ReplacedAt().IsZero() {
		return data.ReplacedAt(), analyze.Context(n.Ref(data.Used.Path), data.Used.RestoreSign.String()), true
	}
	return time.Time{}, analyze.Evidence{}, false
}

// maxMembers is more voters than anybody runs.
const maxMembers = 9
