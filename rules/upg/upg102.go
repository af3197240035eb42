package upg

import (
	"fmt"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/component"
	"coldplane/internal/look"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "UPG102", Name: "upgrade-path-not-allowed", Scope: analyze.PerCluster, Audit: true,
	Severities: []report.Severity{report.Critical, report.High, report.Medium, report.Info},
	Component:  component.Kubeadm,
	Latent:     true,
	Doc: analyze.Doc{
		Title: "The target cannot be reached from the running version in one upgrade",
		Why: "kubeadm upgrades one minor at a time and goes back at most one. A minor that is left out is a set of conversions, flag changes and an " +
			"etcd step that never ran. kubeadm takes a cluster to its own minor only, so the right one must be installed first.",
		Fix:   "Upgrade to the newest patch of the next minor, wait until every node runs it, and repeat up to the target.",
		Links: []string{"https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-upgrade/"},
		Since: "v0.1",
	},
	Wants: []analyze.Need{running.OnNode, running.Config, host.Kubeadm},
	Run:   upgradePath,
	Fallback: behind([]string{"kubeadm-version-unsupported", "upgrade-skips-minor"}, said.In(
		refusal(said.Line{IDs: []string{"kubeadm-version-unsupported"}, Subject: "kubeadm version", Severity: report.Critical,
			Says: "this kubeadm is not for the cluster's version",
			Fix: []report.Step{
				look.Kubeadm("Install the kubeadm of the target version, at most one minor version above the cluster.", "kubeadm version -o short; kubectl version"),
			}}),
		refusal(said.Line{IDs: []string{"upgrade-skips-minor"}, Subject: "target version", Severity: report.Critical,
			Says: "kubeadm refuses the upgrade"}),
	)),
})

func upgradePath(p *analyze.Pass) error {
	t, ok := target(p)
	if !ok {
		return p.NotApplicable("the target is not a Kubernetes 1.x version")
	}
	cfg, err := running.Config.Try(p, nil)
	if err != nil {
		cfg = nil
	}
	v, ref, ok := current(p, cfg)
	if !ok {
		p.Unknown(bundle.KindManifests, nil, bundle.NotCollected, "the running version is not known")
		return nil
	}
	see := analyze.See(ref, "Kubernetes "+v.String())
	switch d := t.Minor - v.Minor; {
	case d > 1:
		p.Report(analyze.Finding{Subject: "upgrade path", Severity: report.Critical, Evidence: []analyze.Evidence{see},
			Message: fmt.Sprintf("from %s to %s leaves out %s; kubeadm goes one minor at a time and refuses", v, t, leftOut(v.Minor+1, t.Minor-1)), Fix: between(v, t)})
	case d < -1 || d == -1 && t.Patch == 0 && t.Pre != "":
		p.Report(analyze.Finding{Subject: "upgrade path", Severity: report.Critical, Evidence: []analyze.Evidence{see},
			Message: fmt.Sprintf("from %s back to %s is more than kubeadm takes back; stored objects and etcd may not be readable by the older release", v, t), Fix: back(v)})
	case t.Less(v):
		p.Report(analyze.Finding{Subject: "upgrade path", Severity: report.Medium, Evidence: []analyze.Evidence{see},
			Message: fmt.Sprintf("the target %s is older than the running %s; going back is meant for a failed upgrade only", t, v), Fix: back(v)})
	case t.Compare(v) == 0:
		p.Report(analyze.Finding{Subject: "upgrade path", Severity: report.Info, Evidence: []analyze.Evidence{see},
			Message: fmt.Sprintf("the cluster already runs %s", v)})
	}
	if t.Pre != "" && v.Pre == "" { // a cluster for development runs one already
		p.Report(analyze.Finding{Subject: "target version", Severity: report.Medium, Evidence: []analyze.Evidence{see},
			Message: fmt.Sprintf("the target %s is a pre-release; kubeadm needs --allow-experimental-upgrades or --allow-release-candidate-upgrades for it", t)})
	}
	if v.Less(t) {
		installedKubeadm(p, v, t)
	}
	return nil
}

// installedKubeadm compares the kubeadm of each control-plane node with the next
// step. That of the running minor is what every cluster has before an upgrade.
func installedKubeadm(p *analyze.Pass, v, t releases.Version) {
	next := min(v.Minor+1, t.Minor)
	want := fmt.Sprintf("1.%d", next)
	if next == t.Minor {
		want = t.String()
	}
	byVersion := map[string][]analyze.Evidence{}
	nodes := map[string][]string{}
	for _, n := range p.Nodes() {
		r, err := running.OnNode.Try(p, n)
		if err != nil || r.Of(staticpod.APIServer) == nil {
			continue
		}
		if k, ok := host.Kubeadm.On(p, n); ok {
			byVersion[k.Version] = append(byVersion[k.Version], analyze.See(k.Ref, "kubeadm "+k.Version))
			nodes[k.Version] = append(nodes[k.Version], n.Name)
		}
	}
	for _, text := range sortedKeys(byVersion) {
		k, ok := releases.Parse(text)
		if !ok || k.Major != t.Major || k.Minor == next && (next != t.Minor || !k.Less(t)) {
			continue
		}
		f := analyze.Finding{Subject: "kubeadm " + text, Severity: report.High, Evidence: byVersion[text],
			Message: fmt.Sprintf("kubeadm on %s is %s, which upgrades to its own minor only; the next step is %s and takes kubeadm %s", list(nodes[text], 5), text, want, want),
			Fix:     steps(look.Kubeadm(fmt.Sprintf("Install kubeadm %s on these nodes, then check its version.", want), "kubeadm version -o short"))}
		if k.Minor == v.Minor || k.Minor == next {
			f.Severity = report.Info
			f.Message = fmt.Sprintf("kubeadm on %s is still %s; the upgrade begins with installing kubeadm %s", list(nodes[text], 5), text, want)
		}
		p.Report(f)
	}
}

// leftOut names the minors from one to another.
func leftOut(from, to int) string {
	switch to - from {
	case 0:
		return fmt.Sprintf("1.%d", from)
	case 1:
		return fmt.Sprintf("1.%d and 1.%d", from, to)
	}
	return fmt.Sprintf("1.%d to 1.%d", from, to)
}

// back is for a target older than what runs.
func back(v releases.Version) []report.Step {
	return steps(
		report.Step{Text: fmt.Sprintf("Name a target newer than %s.", v)},
		report.Step{Text: "If an upgrade stopped halfway, run it again with the same version."},
	)
}

// maxBetween bounds the steps to a target that is far away or mistyped.
const maxBetween = 12

// between is the minors in between, as steps.
func between(v, t releases.Version) []report.Step {
	var out []report.Step
	for m := v.Minor + 1; m <= t.Minor; m++ {
		if len(out) == maxBetween {
			return append(out, report.Step{Text: fmt.Sprintf("Go on in the same way, minor by minor, up to v%s.", t)})
		}
		to := fmt.Sprintf("v1.%d.x (the newest patch)", m)
		if m == t.Minor {
			to = "v" + t.String()
		}
		out = append(out, report.Step{Text: fmt.Sprintf("Upgrade every control-plane node, then every worker, to %s.", to)})
	}
	return out
}
