package upg

import (
	"maps"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/running"
	"coldplane/bundle"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/rehearsed"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/internal/upgraded"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "UPG305", Name: "upgraded-node-has-fault", Scope: analyze.PerCluster, Audit: true,
	Severities: []report.Severity{report.Critical},
	Reason:     reason.UpgradeNote,
	Latent:     true,
	Doc: analyze.Doc{
		Title: "The settings that the upgrade writes do not work",
		Why: "kubeadm upgrade writes the manifests from kubeadm-config and the kubelet's configuration from kubelet-config and the patches, also with settings that have never been in use. " +
			"coldplane works out these files and runs its rules on them. This rule reports a grave fault that they have and the present files do not. " +
			"It stays open for a new value that no collected node runs with and that is not known to work.",
		Fix:   "Correct the setting in the kubeadm-config or kubelet-config ConfigMap or in the patch, then collect and audit again.",
		Links: []string{"https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-reconfigure/"},
		Since: "v0.2",
	},
	Uses: []analyze.Need{upgraded.Faults},
	Run:  faultsAfter,
})

func faultsAfter(p *analyze.Pass) error {
	t, ok := target(p)
	if !ok {
		return p.NotApplicable("the target is not a Kubernetes 1.x version")
	}
	if cfg, err := running.Config.Try(p, nil); err != nil {
		p.UnknownErr(bundle.KindKubeadmConfig, nil, err)
	} else {
		renewalSettings(p, cfg)
	}
	for _, n := range p.Nodes() {
		patches(p, n)
		newValues(p, n, tabled(p, t))
		newKubeletFields(p, n)
	}
	rehearsal(p)
	after := forecast(p)
	undecided(p, after)
	for _, f := range after.New {
		if reportedBy(p, f) == "UPG305" {
			found := foretold(p, f)
			found.Subject = f.Rule + " " + f.Subject
			p.Report(found)
		}
	}
	return nil
}

// undecided leaves the rule open where another one cannot judge a setting that the upgrade changes. UPG303 does so for missing files.
func undecided(p *analyze.Pass, after *upgraded.Forecast) {
	for _, rule := range slices.Sorted(maps.Keys(after.Undecided)) {
		for _, g := range after.Undecided[rule] {
			if rule != missingFiles {
				p.Unknown(bundle.KindManifests, nodeNamed(p, g.Node), bundle.Undecided, p.Render(msg.Sprintf("%s cannot judge the upgraded node: %s: %s", rule, g.Evidence, g.Detail)))
			}
		}
	}
}

// rehearsal reports what the target's real programs have refused, and leaves the rule open for what they were not asked.
func rehearsal(p *analyze.Pass) {
	for _, s := range rehearsed.In(p) {
		if n := nodeNamed(p, s.Node); s.Failure != "" {
			p.Report(analyze.Finding{Node: n, Subject: "rehearsal of " + s.Program, Severity: report.Critical,
				Text: msg.Sprintf("In the rehearsal: %s", s.Failure), Evidence: []analyze.Evidence{analyze.See(s.At, s.Failure)}})
		} else if s.Doubt != "" {
			p.Unknown(bundle.KindManifests, n, bundle.Undecided, p.Render(msg.Sprintf("the rehearsal of %s is incomplete: %s", s.Program, strings.TrimSuffix(s.Doubt, "."))))
		}
	}
}
