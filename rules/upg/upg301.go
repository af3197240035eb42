package upg

import (
	"path"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/internal/upgraded"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "UPG301", Name: "flags-target-rejects", Scope: analyze.PerCluster, Audit: true,
	Severities: []report.Severity{report.Critical, report.High, report.Low},
	Reason:     reason.FlagRemovedInTarget,
	Latent:     true,
	Doc: analyze.Doc{
		Title: "The target version rejects a flag, feature gate or admission plugin",
		Why: "A component exits at startup if it is given an unknown setting. kubeadm regenerates the static pod manifests, but copies extraArgs into them " +
			"unchanged. It does not change the kubelet's own flags and feature gates. If the kubelet does not start, it cannot run any static pod on its node.",
		Fix: "Remove the flag, feature gate or admission plugin before the upgrade. Remove it on every node and from the configuration that the component's flags are generated from.",
		Links: []string{
			"https://kubernetes.io/docs/reference/command-line-tools-reference/feature-gates-removed/",
			"https://github.com/kubernetes/kubernetes/tree/master/CHANGELOG",
		},
		Since: "v0.1",
	},
	Wants:    []analyze.Need{running.Config, running.KubeletConfig, running.OnNode, staticpod.Manifests, kubelet.CommandLine, kubelet.File},
	Uses:     []analyze.Need{upgraded.Manifests, upgraded.KubeletFile},
	Run:      rejected,
	Fallback: behind(rollbacks, said.In()),
})

func rejected(p *analyze.Pass) error {
	t, ok := target(p)
	if !ok {
		return p.NotApplicable("the target is not a Kubernetes 1.x version")
	}
	minor := tabled(p, t)
	seen := false
	cfg, err := running.Config.Try(p, nil)
	if err == nil {
		seen = true
		live := liveTokens(p)
		untriedValues(p)
		for _, tok := range running.ConfigTokens(cfg) {
			if among(live, tok) {
				reject(p, nil, tok, minor, report.Critical, msg.Text("It is in use, and the component will not start with it after the upgrade."))
			} else {
				reject(p, nil, tok, minor, report.High, msg.Text("kubeadm will write it to the manifest, and the component will not start."))
			}
		}
	}
	if d, err := running.KubeletConfig.Try(p, nil); err == nil {
		for _, tok := range running.MapTokens(d) {
			reject(p, nil, tok, minor, report.High, msg.Text("kubeadm writes it to the kubelet configuration on every node."))
		}
	}
	for _, n := range p.Nodes() {
		if m, err := staticpod.Manifests.Try(p, n); err == nil {
			seen = true
			for _, c := range staticpod.Components() {
				pod := m.Component(c)
				if pod == nil {
					continue
				}
				for _, tok := range running.PodTokens(pod) {
					sev, more := report.Critical, msg.Text("")
					if cfg != nil {
						// kubeadm writes the manifest anew; what is not in
						// extraArgs or a patch goes away. The former was reported above, and the latter is UPG305's.
						sev, more = report.Low, msg.Text("kubeadm upgrade will regenerate the manifest without it.")
						after, _ := upgraded.Manifests.Try(p, n) // it has the same pods
						if next := after.Component(c); among(running.ConfigTokens(cfg), tok) || next != pod && among(running.PodTokens(next), tok) {
							continue
						}
					}
					reject(p, n, tok, minor, sev, more)
				}
			}
		}
		flags, ferr := kubelet.CommandLine.Try(p, n)
		conf, cerr := kubelet.File.Try(p, n)
		if cerr != nil {
			conf = nil
		}
		seen = seen || ferr == nil || cerr == nil
		confAfter, _ := upgraded.KubeletFile.Try(p, n) // nil where the present one is
		kept := running.KubeletTokens(upgraded.KubeletFlags(flags, minor), confAfter)
		for _, tok := range running.KubeletTokens(flags, conf) {
			sev, more := report.Critical, msg.Text("The kubelet will not start with it after the upgrade.")
			if !among(slices.DeleteFunc(slices.Clone(kept), func(k running.Token) bool { return k.Source == running.InKubeletFlags && k.Ref != tok.Ref }), tok) {
				sev, more = report.Low, msg.Text("kubeadm upgrade node will remove it from this file.")
			}
			reject(p, n, tok, minor, sev, more)
		}
	}
	if !seen {
		p.Unknown(bundle.KindKubeadmConfig, nil, bundle.NotCollected, "the input has no kubeadm-config, manifest or kubelet configuration")
	}
	return nil
}

// liveTokens are what the static pods run with.
func liveTokens(p *analyze.Pass) []running.Token {
	var out []running.Token
	for _, n := range p.Nodes() {
		m, err := staticpod.Manifests.Try(p, n)
		if err != nil {
			continue
		}
		for _, c := range staticpod.Components() {
			if pod := m.Component(c); pod != nil {
				out = append(out, running.PodTokens(pod)...)
			}
		}
	}
	return out
}

// among reports whether a token is among others, wherever it stands.
func among(have []running.Token, t running.Token) bool {
	for _, h := range have {
		if h.Component == t.Component && h.Kind == t.Kind && h.Name == t.Name && (t.Kind != running.GateToken || h.Value == t.Value) {
			return true
		}
	}
	return false
}

// reject reports a token that the target does not accept and the running
// release, where it is known, did. etcd has a rule of its own (UPG403).
func reject(p *analyze.Pass, n *bundle.Node, t running.Token, minor int, sev report.Severity, more msg.Text) {
	if t.Component == staticpod.Etcd {
		return
	}
	r, refused, known := running.Refused(t, minor)
	if !known || !refused {
		return
	}
	where := t.Source
	if where == running.InKubeletFlags {
		where = path.Base(t.Ref.Origin)
	}
	f := analyze.Finding{
		Node: n, Subject: t.Label() + " in " + where, Severity: sev,
		Text:     msg.Sentences(msg.Sprintf("%s (%s) %s.", t.LabelMessage(), where, r.Message), more),
		Evidence: []analyze.Evidence{analyze.See(t.Ref, t.Text)},
		Fix:      rejectSteps(t),
	}
	if r.Hint != "" && t.Source == running.InKubeadm {
		f.Fix = steps(look.Do(msg.Sprintf("Change %s to %s in the extraArgs of %s in kubeadm-config, or remove it.", t.Name, r.Hint, t.Component)))
	}
	if sev == report.Low {
		f.Fix = steps(report.Step{Text: "Leave the file as it is. The upgrade changes it."})
	} else if n != nil && dispensable(t) {
		f.Args.Change = report.Change{Op: report.RemoveFlag, Path: t.Ref.Origin, Flag: t.Name}
	}
	p.Report(f)
}

// dispensable reports a removed flag on which neither security nor stored data depend.
// Any other may have a successor that must take its place.
func dispensable(t running.Token) bool {
	if t.Kind != running.FlagToken {
		return false
	}
	switch t.Name {
	case "add-dir-header", "alsologtostderr", "log-backtrace-at", "log-dir", "log-file", "log-file-max-size", "logtostderr", "one-output", "skip-headers", "skip-log-headers", "stderrthreshold",
		"pod-infra-container-image", "enable-swagger-ui", "target-ram-mb", "pod-eviction-timeout", "deleting-pods-qps", "deleting-pods-burst", "register-retry-count":
		return true
	case "insecure-port", "port":
		return t.Value == "0" && t.Component != "kubelet"
	case "container-runtime":
		return t.Value == "remote"
	case "enable-v2":
		return strings.EqualFold(t.Value, "false")
	}
	return false
}

var inKubeletMap = look.Kubeadm("Make the same change in the kubelet-config ConfigMap, or the next upgrade reverts it.", "")

func rejectSteps(t running.Token) []report.Step {
	switch t.Source {
	case running.InKubeadm:
		return steps(look.Kubeadm(msg.Sprintf("Remove %s from the extraArgs of %s in kubeadm-config. Then check what kubeadm would write.", t.Name, t.Component), "kubeadm upgrade diff"))
	case running.InKubeletMap:
		return steps(look.Do(msg.Sprintf("Remove %s from featureGates in the kubelet-config ConfigMap.", t.Name)),
			look.Kubeadm("Remove it from the kubelet's configuration file on every node, then restart the kubelet.", "grep -n "+shell.Quote(t.Name)+" /var/lib/kubelet/config.yaml"))
	case running.InKubeletFlags, running.InKubeletConfig:
		return steps(look.Do(msg.Sprintf("Remove %s from %s. Restart the kubelet before you upgrade it.", t.PartMessage(), t.Ref.Origin)),
			report.Step{Text: "Do the same on every node before its kubelet is upgraded."})
	}
	return nil
}
