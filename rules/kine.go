package rules

import (
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/bundle"
	"coldplane/internal/model/kinedb"
	"coldplane/report"
)

// etcdKinds are the kinds of evidence that only etcd produces.
var etcdKinds = []bundle.Kind{bundle.KindStore, bundle.KindWAL, bundle.KindDataDir, bundle.KindEtcdctl}

// dropEtcdGaps keeps the report from asking for etcd's files where the datastore is kine.
// A check that lacked nothing else does not apply.
func dropEtcdGaps(e *analyze.Engine, results []report.Result) {
	if !usesKine(e) {
		return
	}
	for i := range results {
		r := &results[i]
		had := len(r.Gaps)
		r.Gaps = slices.DeleteFunc(r.Gaps, func(g report.Gap) bool {
			return g.Reason == string(bundle.NotCollected) && slices.Contains(etcdKinds, bundle.Kind(g.Evidence))
		})
		if r.Outcome == report.Unknown && had > 0 && len(r.Gaps) == 0 {
			r.Outcome, r.Detail = report.NotApplicable, "the datastore is kine, not etcd"
		}
	}
}

func usesKine(e *analyze.Engine) (found bool) {
	for _, n := range e.Set().All() {
		if _, err := etcddb.OnNode.Get(e.Ctx(n)); err == nil {
			return false
		}
		_, err := kinedb.OnNode.Get(e.Ctx(n))
		found = found || err == nil
	}
	return found
}
