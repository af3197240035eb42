package upgraded

import (
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/forecast"
	"coldplane/report"
	"coldplane/rules/adm"
	"coldplane/rules/dir"
	"coldplane/rules/ext"
	"coldplane/rules/nod"
	"coldplane/rules/pki"
	"coldplane/rules/sta"
)

// A Forecast is what the ordinary rules say of the upgraded nodes.
type Forecast struct {
	// New are the grave findings that the present files do not have, or not as grave.
	New []report.Finding
	// Undecided is what each rule lacks only for the upgraded nodes, by the rule's ID.
	Undecided map[string][]report.Gap
}

// Faults runs the rules about settings twice, on the present files and on the upgraded ones. Neither run sees logs
// or containers, which tell only of the present. So what differs is due to the upgrade.
var Faults = &analyze.Fact[*Forecast]{
	Name:  "upgraded.faults",
	Scope: analyze.PerCluster,
	Kinds: []bundle.Kind{bundle.KindManifests, bundle.KindKubelet},
	Needs: []analyze.Need{Manifests, KubeletFile, kubelet.CommandLine, running.OnNode},
	Compute: func(c *analyze.Ctx) (*Forecast, error) {
		rules := forecast.Rules(slices.Concat(sta.Rules.List(), nod.Rules.List(), pki.Rules.List(), ext.Rules.List(), adm.Rules.List(), dir.Rules.List()))
		fromFiles := slices.Clip(append(forecast.FromFiles(), running.OnNode.Unchanged()))
		before, checked, err := c.Suppose(rules, fromFiles...)
		if err != nil {
			return nil, err
		}
		after, results, err := c.Suppose(rules, append(fromFiles, staticpod.Manifests.Assume(Manifests.Get), running.OnNode.Assume(versions),
			kubelet.File.Assume(KubeletFile.Get), kubelet.CommandLine.Assume(commandLine))...)
		if err != nil {
			return nil, err
		}
		if i := slices.IndexFunc(results, func(r report.Result) bool { return r.Outcome == report.Errored }); i >= 0 {
			return nil, analyze.Missing(bundle.KindManifests, "", bundle.FactFailed, results[i].Rule+" failed on the upgraded node: "+results[i].Detail)
		}
		return &Forecast{Undecided: newGaps(checked, results), New: slices.DeleteFunc(after, func(f report.Finding) bool {
			return forecast.IsAmong(before, f) || !f.Severity.AtLeast(report.High) || f.Confidence == report.Possible
		})}, nil
	},
}

// newGaps returns the gaps that each rule has only after the upgrade.
func newGaps(before, after []report.Result) map[string][]report.Gap {
	out := map[string][]report.Gap{}
	for _, r := range after {
		for _, g := range r.Gaps {
			if !slices.ContainsFunc(before, func(old report.Result) bool { return old.Rule == r.Rule && slices.Contains(old.Gaps, g) }) {
				out[r.Rule] = append(out[r.Rule], g)
			}
		}
	}
	return out
}
