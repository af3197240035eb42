package rules

import (
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/facts"
	"coldplane/bundle"
	"coldplane/internal/distro"
	"coldplane/report"
	"coldplane/rules/recipe"
)

// server is the distribution that the evidence is of, nil where kubeadm is or may be in use.
func server(e *analyze.Engine) (s *recipe.Server) {
	for _, n := range e.Set().All() {
		switch d := distro.Named(facts.Distribution(e.Ctx(n))); {
		case d == nil:
		case d.Kubeadm:
			return nil
		case recipe.ServerAt(n) != nil: // with its data directory
			s = recipe.ServerAt(n)
		case s == nil:
			s = recipe.ServerOf(d.Name)
		}
	}
	return s
}

// dropKubeadmGaps keeps the report from asking for files that only kubeadm writes. A check
// that lacked nothing else does not apply. s is nil where kubeadm may be in use.
func dropKubeadmGaps(s *recipe.Server, results []report.Result) {
	if s == nil {
		return
	}
	staticPods := distro.Named(s.Name()).StaticPods != ""
	for i := range results {
		r := &results[i]
		had := len(r.Gaps)
		r.Gaps = slices.DeleteFunc(r.Gaps, func(g report.Gap) bool {
			kind := bundle.Kind(g.Evidence)
			return g.Reason == string(bundle.NotCollected) && (kind == bundle.KindKubeadmConfig || kind == bundle.KindKubelet || kind == bundle.KindManifests && !staticPods)
		})
		if r.Outcome == report.Unknown && had > 0 && len(r.Gaps) == 0 {
			r.Outcome, r.Detail = report.NotApplicable, s.String()+" lays its files out differently"
		}
	}
}

// collectInstead drops the commands that would collect from kubeadm's places. On k3s, RKE2
// and k0s, coldplane collect knows the right ones.
func collectInstead(s *recipe.Server, asks []report.Collect) []report.Collect {
	if s == nil {
		return asks
	}
	had := len(asks)
	asks = slices.DeleteFunc(asks, func(c report.Collect) bool {
		return slices.ContainsFunc([]string{"etc/kubernetes", distro.Kubeadm.EtcdDir, "-u kubelet"}, func(place string) bool { return strings.Contains(c.Command, place) })
	})
	all := bundle.KindFiles.Info()
	if len(asks) < had && distro.Named(s.Name()).DataDir != "" && !slices.ContainsFunc(asks, func(c report.Collect) bool { return c.Command == all.Command }) {
		asks = append(asks, report.Collect{What: all.What, Command: all.Command})
	}
	return asks
}
