package rules

import (
	"slices"
	"strings"

	"coldplane/bundle"
	"coldplane/internal/advice/shell"
	"coldplane/internal/evidence/distro"
	"coldplane/report"
)

// dropKubeadmGaps keeps the report from asking for files that only kubeadm writes. A check
// that lacked nothing else does not apply.
func dropKubeadmGaps(p shell.Platform, results []report.Result) {
	if p.Kubeadm {
		return
	}
	staticPods := p.StaticPods != ""
	for i := range results {
		r := &results[i]
		had := len(r.Gaps)
		r.Gaps = slices.DeleteFunc(r.Gaps, func(g report.Gap) bool {
			kind := bundle.Kind(g.Evidence)
			return g.Reason == string(bundle.NotCollected) && (kind == bundle.KindKubeadmConfig || kind == bundle.KindKubelet || kind == bundle.KindManifests && !staticPods)
		})
		for i, g := range r.Gaps { // readers look in kubeadm's places if only logs or objects name the distribution
			if g.Reason == string(bundle.NotCollected) && strings.HasPrefix(g.Detail, distro.Kubeadm.StaticPods) {
				r.Gaps[i].Detail = p.StaticPods
			}
		}
		if r.Outcome == report.Unknown && had > 0 && len(r.Gaps) == 0 {
			r.Outcome, r.Detail = report.NotApplicable, p.Title+" uses a different file layout"
		}
	}
}
