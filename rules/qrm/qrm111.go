package qrm

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcdctl"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdwal"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/objects"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "QRM111", Name: "etcd-member-lags-or-differs-in-size", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.High, report.Medium, report.Low},
	Component:  component.EtcdCluster, Reason: reason.MemberLagging, Symptom: true,
	Doc: analyze.Doc{
		Title: "An etcd member differs from the others in progress or database size",
		Why: "If a follower lags by more entries than the leader retains, the leader must send it the whole database. All members have the same data, so their size in use must be nearly equal at the same revision. " +
			"A much larger file only means that the member was not defragmented with the others.",
		Fix: "Check the disk and network of the lagging member. If it never catches up, remove it and join it again with an empty data directory. " +
			"Defragment a member whose file is much larger, one member at a time and the leader last.",
		Links:  []string{"https://etcd.io/docs/v3.6/op-guide/maintenance/"},
		Hazard: report.ReplacesMember,
		Since:  "v0.1",
	},
	Params: []analyze.Param{
		{Name: "lag", Default: 10000, Unit: "entries", Source: "--snapshot-count of etcd 3.6 and kubeadm, beyond which a follower needs a full snapshot"},
		{Name: "minutes", Default: 2, Unit: "minutes", Source: "allows for databases that were collected one after another"},
		{Name: "ratio", Default: 2, Unit: "ratio", Source: "file size relative to the smallest member"},
		{Name: "inuse", Default: 0.1, Unit: "ratio", Source: "in-use bytes at one revision may differ by free pages only"},
		{Name: "floor", Default: 64 << 20, Unit: "bytes", Source: "size differences in smaller databases are not significant"},
	},
	Wants: []analyze.Need{etcdctl.OnNode, etcddb.OnNode, etcdwal.OnNode, config.ControlPlane, objects.OnNode, logs.OnNode, quorum.Joined},
	Run:   lagging,
})

func lagging(p *analyze.Pass) error {
	asked := false
	for _, n := range p.All() {
		s, err := etcdctl.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		for _, rows := range batches(s.Status) {
			asked = true
			lagOf(p, rows)
		}
	}
	if asked || lagOfStores(p) {
		return nil
	}
	if v, err := quorum.Joined.Try(p, nil); err == nil && v.Alone() {
		return p.NotApplicable(quorum.Alone)
	}
	p.Unknown(bundle.KindEtcdctl, nil, bundle.NotCollected, "needs the endpoint status or databases of two members, collected at the same time")
	return nil
}

// A stored is a member's database, with its cluster.
type stored struct {
	cluster uint64
	set     *objects.Set
}

// lagOfStores compares the databases of one cluster's members.
func lagOfStores(p *analyze.Pass) (asked bool) {
	var all []stored
	for _, n := range p.Nodes() {
		x, ok := walParty(p, n)
		s, err := objects.OnNode.Try(p, n)
		if !ok || err != nil || s.DB.Saved() || !s.Store.PagesCounted() || s.Store.Restored() {
			continue
		}
		all = append(all, stored{x.cluster, s})
	}
	for _, a := range all {
		first := a
		for _, b := range all {
			if b.cluster == a.cluster && b.set.Store.Meta.ConsistentIndex > first.set.Store.Meta.ConsistentIndex {
				first = b
			}
		}
		if first == a {
			continue
		}
		asked = true
		behind(p, a, first)
	}
	for i, a := range all {
		for _, b := range all[i+1:] {
			if a.cluster == b.cluster {
				asked = true
				sizeOf(p, a, b)
			}
		}
	}
	return asked
}

// behind reports a database that was far behind when it was taken: by the clock
// of the newest one, its last revision was written long before.
func behind(p *analyze.Pass, a, first stored) {
	n := a.set.DB.File.Node
	mine, newest := a.set.Store, first.set.Store
	lag := newest.Meta.ConsistentIndex - mine.Meta.ConsistentIndex
	if float64(lag) <= p.Param("lag") {
		return
	}
	written, ok := first.set.Clock().At(mine.MaxRev)
	taken, dated := p.AsOf(n)
	if !ok || !dated || p.AsOfSource(n) == "inferred" {
		p.Unknown(bundle.KindStore, n, bundle.Undecided, "the collection time of the databases is unknown, so a lagging member may just be an older copy")
		return
	}
	late := taken.Sub(written)
	if late.Minutes() < p.Param("minutes") || startedWithin(p, n, taken, p.Param("minutes")) {
		return
	}
	p.Report(analyze.Finding{Node: n, Subject: "etcd member on " + n.Name + " progress", Severity: report.Medium, Confidence: report.Probable, Args: memberOn(p, n),
		Text: msg.Sprintf("The etcd member is %d raft entries behind. Its latest revision, %d, was written %s before the database was collected. %s has applied index %d.", lag, mine.MaxRev,
			msg.Duration(late), first.set.DB.File.Node.Name, newest.Meta.ConsistentIndex),
		Evidence: []analyze.Evidence{analyze.See(a.set.DB.AtKey("meta/consistent_index", 0), fmt.Sprintf("consistent_index %d, revision %d", mine.Meta.ConsistentIndex, mine.MaxRev)),
			analyze.Expect(first.set.DB.AtKey("meta/consistent_index", 0), fmt.Sprintf("consistent_index %d, revision %d", newest.Meta.ConsistentIndex, newest.MaxRev))}})
}

// startedWithin reports whether etcd started in the last minutes before a time:
// it may still be catching up.
func startedWithin(p *analyze.Pass, n *bundle.Node, at time.Time, minutes float64) bool {
	l, err := logs.OnNode.Try(p, n)
	if err != nil {
		return false
	}
	h, ok := l.LastEvent(signature.Etcd, event.Starting)
	return ok && at.Sub(h.Time).Minutes() < minutes
}

func sizeOf(p *analyze.Pass, a, b stored) {
	if a.set.Store.Pages.DBSize < b.set.Store.Pages.DBSize {
		a, b = b, a
	}
	big, small := a.set.Store.Pages.DBSize, b.set.Store.Pages.DBSize
	if float64(big) <= p.Param("floor") || float64(big) <= p.Param("ratio")*float64(small) {
		return
	}
	if a.set.Store.Pages.InUse > small {
		return // the other holds less: it is behind, whatever was defragmented
	}
	name := func(x stored) string { return x.set.DB.File.Node.Name }
	p.Report(analyze.Finding{Node: a.set.DB.File.Node, Subject: "etcd member on " + name(a) + " size", Severity: report.Low, Args: memberOn(p, a.set.DB.File.Node),
		Text:     msg.Sprintf("The etcd database is %s, but only %s on %s. It was not defragmented with the other member.", bundle.FormatBytes(big), bundle.FormatBytes(small), name(b)),
		Evidence: []analyze.Evidence{analyze.See(a.set.DB.Ref(), a.set.Store.Room().Text(bundle.FormatBytes)), analyze.Expect(b.set.DB.Ref(), b.set.Store.Room().Text(bundle.FormatBytes))}})
}

// batches groups the rows of one answer and cluster, of two members and more.
func batches(all []etcdctl.Status) [][]etcdctl.Status {
	type answer struct {
		batch   int
		cluster uint64
	}
	at := map[answer]int{}
	var out [][]etcdctl.Status
	for _, s := range all {
		k := answer{s.Batch, s.ClusterID}
		i, ok := at[k]
		if !ok {
			i = len(out)
			at[k] = i
			out = append(out, nil)
		}
		out[i] = append(out[i], s)
	}
	return slices.DeleteFunc(out, func(rows []etcdctl.Status) bool { return len(rows) < 2 })
}

// defragmented reports a database without free pages to speak of: its pages are
// packed full, and hold the same data in far fewer than another member's.
func defragmented(s etcdctl.Status) bool { return 10*s.InUse >= 9*s.Size }

// lagOf compares the rows of one answer. A learner is there to catch up.
func lagOf(p *analyze.Pass, rows []etcdctl.Status) {
	at := func(s etcdctl.Status) uint64 { return cmp.Or(s.Applied, s.Index) }
	first := slices.MaxFunc(rows, func(a, b etcdctl.Status) int { return cmp.Compare(at(a), at(b)) })
	small := slices.MinFunc(rows, func(a, b etcdctl.Status) int { return cmp.Compare(a.Size, b.Size) })
	for _, s := range rows {
		if lag := at(first) - at(s); at(s) > 0 && !s.Learner && float64(lag) > p.Param("lag") {
			p.Report(analyze.Finding{Subject: "etcd member " + quorum.ID(s.ID) + " progress", Severity: report.Medium, Args: idOf(s.ID),
				Text:     msg.Sprintf("etcd member %s (%s) is %d raft entries behind. Its applied index is %d, and the highest is %d.", quorum.ID(s.ID), s.Endpoint, lag, at(s), at(first)),
				Evidence: []analyze.Evidence{analyze.See(s.Ref, s.Text), analyze.Expect(first.Ref, first.Text)}})
			continue
		}
		if s.Size > 0 && small.Size > 0 && float64(s.Size) > p.Param("floor") && float64(s.Size) > p.Param("ratio")*float64(small.Size) {
			p.Report(analyze.Finding{Subject: "etcd member " + quorum.ID(s.ID) + " size", Severity: report.Low, Args: idOf(s.ID),
				Text: msg.Sprintf("etcd member %s (%s) has an oversized database. Its size is %s, while member %s needs only %s. It was not defragmented with the other member.", quorum.ID(s.ID), s.Endpoint,
					bundle.FormatBytes(s.Size), quorum.ID(small.ID), bundle.FormatBytes(small.Size)),
				Evidence: []analyze.Evidence{analyze.See(s.Ref, s.Text), analyze.Expect(small.Ref, small.Text)}})
		}
	}
	for i, a := range rows {
		for _, b := range rows[i+1:] {
			many, few := a, b
			if few.InUse > many.InUse {
				many, few = b, a
			}
			hi, lo := many.InUse, few.InUse
			if !a.Exact || !b.Exact || a.Revision != b.Revision || a.Revision == 0 || lo <= 0 || float64(hi) < p.Param("floor") || float64(hi-lo) <= p.Param("inuse")*float64(hi) ||
				defragmented(few) && !defragmented(many) {
				continue
			}
			p.Report(analyze.Finding{Subject: "pages in use of " + quorum.ID(a.ID) + " and " + quorum.ID(b.ID), Severity: report.High, Confidence: report.Probable,
				Text: msg.Sprintf("etcd members %s and %s differ in database size in use. They use %s and %s at revision %d. The sizes should match unless only one of them was compacted.",
					quorum.ID(a.ID), quorum.ID(b.ID), bundle.FormatBytes(a.InUse), bundle.FormatBytes(b.InUse), a.Revision),
				Evidence: []analyze.Evidence{analyze.See(a.Ref, a.Text), analyze.Expect(b.Ref, b.Text)}})
		}
	}
}
