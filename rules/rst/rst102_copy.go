package rst

import (
	"fmt"
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/etcdwal"
	"coldplane/bundle/decode/walframe"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// staleCopy reports that etcd runs on a copy of its data, while the original has writes that the copy never got.
func staleCopy(p *analyze.Pass) bool {
	dirs, _ := etcdwal.OnNode.Try(p, p.Node())
	live := dirs.InUse()
	if live == nil || live.Log == nil {
		return false
	}
	for _, old := range dirs {
		if old == live || old.Log == nil || old.UsedBy != "" || old.OfPlan() {
			continue
		}
		if shared, ok := forkedAt(old.Log, live.Log); ok {
			p.Report(analyze.Finding{Subject: "etcd revision", Severity: report.High, Reason: reason.StaleCopy, ObservedAt: old.Newest(), Defect: defect.StaleCopy{Original: old.Path, Copy: live.Path},
				Text: msg.Sentences(msg.Sprintf("etcd runs on an older copy of its data, which lacks the last writes in %s.", old.Path),
					msg.Sprintf("The original has committed entries up to %d, and the copy in %s went on from %d.", old.Log.State.Commit, live.Path, shared)),
				Evidence: []analyze.Evidence{analyze.See(live.LogRef(), fmt.Sprintf("term %d ends at entry %d", old.Log.LastTerm, shared)),
					analyze.Expect(old.LogRef(), fmt.Sprintf("term %d is committed up to entry %d", old.Log.LastTerm, old.Log.State.Commit))}})
			return true
		}
	}
	return false
}

// forkedAt returns the last entry that two logs of one member share, if the old one has committed more in that term and the other has left it.
func forkedAt(old, live *walframe.Log) (shared uint64, ok bool) {
	const firstTerm = 2 // it begins at the same entry in every cluster, and a new one with the same flags has the same IDs
	i := slices.IndexFunc(live.Terms.Items, func(t walframe.TermSpan) bool { return t.Term == old.LastTerm })
	if !old.Identified || old.Identity != live.Identity || len(old.Terms.Items) == 0 || i < 0 || i == len(live.Terms.Items)-1 {
		return 0, false
	}
	began := old.Terms.Items[len(old.Terms.Items)-1].FirstIndex
	shared = live.Terms.Items[i+1].FirstIndex - 1
	sameHistory := began == live.Terms.Items[i].FirstIndex && old.LastTerm > firstTerm || old.FirstIndex > 1 && began <= shared
	return shared, sameHistory && old.State.Commit > shared
}
