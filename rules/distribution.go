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
		if r.Outcome == report.Unknown && had > 0 && len(r.Gaps) == 0 {
			r.Outcome, r.Detail = report.NotApplicable, p.Title+" uses a different file layout"
		}
	}
}

// collectInstead drops the commands that would collect from kubeadm's places. On k3s, RKE2
// and k0s, coldplane collect knows the right ones.
func collectInstead(p shell.Platform, asks []report.Collect) []report.Collect {
	if p.Kubeadm {
		return asks
	}
	had := len(asks)
	asks = slices.DeleteFunc(asks, func(c report.Collect) bool {
		return slices.ContainsFunc([]string{"etc/kubernetes", distro.Kubeadm.EtcdDir, "-u kubelet"}, func(place string) bool { return strings.Contains(c.Command, place) })
	})
	all := bundle.KindFiles.Info()
	if len(asks) < had && p.DataDir != "" && !slices.ContainsFunc(asks, func(c report.Collect) bool { return c.Command == all.Command }) {
		asks = append(asks, report.Collect{What: all.What, Command: all.Command})
	}
	return asks
}
