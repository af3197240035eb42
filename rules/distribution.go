package rules

import (
	"slices"

	"coldplane/bundle"
	"coldplane/report"
	"coldplane/rules/recipe"
)

// dropKubeadmGaps keeps the report from asking for files that only kubeadm writes. A check
// that lacked nothing else does not apply. s is nil where kubeadm may be in use.
func dropKubeadmGaps(s *recipe.Server, results []report.Result) {
	if s == nil {
		return
	}
	for i := range results {
		r := &results[i]
		had := len(r.Gaps)
		r.Gaps = slices.DeleteFunc(r.Gaps, func(g report.Gap) bool {
			kind := bundle.Kind(g.Evidence)
			return g.Reason == string(bundle.NotCollected) && (kind == bundle.KindKubeadmConfig || kind == bundle.KindKubelet)
		})
		if r.Outcome == report.Unknown && had > 0 && len(r.Gaps) == 0 {
			r.Outcome, r.Detail = report.NotApplicable, s.String()+" lays its files out differently"
		}
	}
}
