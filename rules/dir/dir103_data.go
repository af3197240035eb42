package dir

import (
	"time"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/etcddata"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// emptyByItsData finds an empty start without the log that tells of it. A few restarts delete that log, and so does
// moving the manifest away.
func emptyByItsData(p *analyze.Pass) *analyze.Finding {
	own := etcddata.Of(p)
	if own.Manifest == nil || own.Used == nil || own.Used.EmptySince().IsZero() {
		return nil
	}
	created := own.Used.EmptySince()
	proof, evidence := earlierData(p, own, created)
	if proof == "" {
		return nil
	}
	return &analyze.Finding{Subject: "etcd data directory", Severity: report.Critical, ObservedAt: created, Defect: defect.DataDirEmpty{Dir: own.Used.Path, Started: true},
		Text:     msg.Sentences(msg.Sprintf("etcd has a new, empty cluster in %s.", own.Used.Path), existedBefore(proof)),
		Evidence: append([]analyze.Evidence{analyze.See(own.Used.Database.Ref(), "first write "+bundle.FormatTime(created))}, evidence...)}
}

// earlierData finds the cluster's data on another member, in another directory or in a snapshot.
func earlierData(p *analyze.Pass, own *etcddata.Account, created time.Time) (msg.Text, []analyze.Evidence) {
	show := func(d *etcddata.Dir) []analyze.Evidence {
		return []analyze.Evidence{analyze.Expect(d.Database.Ref(), "kube-system "+d.Cluster)}
	}
	for _, n := range p.Nodes() {
		if peer := etcddata.On(p, n); own.EmptyBeside(peer) {
			return msg.Sprintf("the member on %s has data (%s)", n.Name, bundle.FormatBytes(peer.Used.Bytes())), show(peer.Used)
		}
	}
	for _, d := range own.Spares {
		// Data from before the CA is of a cluster that was reset on purpose.
		if sameCA, _ := olderFiles(p, d.LastWrite(), 0); sameCA != "" && own.Used.EmptyBeside(d.Content) {
			return msg.Sprintf("%s on this node holds etcd data (%s)", d.Path, bundle.FormatBytes(d.Bytes())), show(d)
		}
	}
	if !layout.Of(p.Node()).Kubeadm { // nothing else writes kubeadm-config
		return "", nil
	}
	return olderSnapshot(p, created)
}
