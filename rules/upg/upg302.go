package upg

import (
	"fmt"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/kubeadm"
	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/internal/advice/look"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "UPG302", Name: "kubeadm-config-not-usable", Scope: analyze.PerCluster, Audit: true,
	Severities: []report.Severity{report.High, report.Medium},
	Component:  component.Kubeadm,
	Latent:     true, Kubeadm: true,
	Doc: analyze.Doc{
		Title: "The kubeadm configuration does not work with the target version",
		Why: "kubeadm refuses to upgrade if its configuration has an unsupported API version or a value of the wrong type. For an unknown or duplicate field, " +
			"it prints a warning and ignores the setting. If the configuration differs from the running cluster, the upgrade applies the configuration, which can change the version or remove the pod network.",
		Fix: "Convert the configuration with kubeadm config migrate, using the kubeadm of the running minor version. Check the result with kubeadm config validate. " +
			"Then upload it to the kubeadm-config ConfigMap.",
		Links: []string{"https://kubernetes.io/docs/reference/config-api/kubeadm-config.v1beta4/", "https://kubernetes.io/docs/reference/setup-tools/kubeadm/kubeadm-config/"},
		Since: "v0.1",
	},
	Needs:    []analyze.Need{running.Config},
	Wants:    []analyze.Need{running.OnNode, config.ControlPlane},
	Run:      configUsable,
	Fallback: behind(refusedBy("config"), said.Reports()),
})

func configUsable(p *analyze.Pass) error {
	t, ok := target(p)
	if !ok {
		return p.NotApplicable("the target is not a Kubernetes 1.x version")
	}
	cfg, _ := running.Config.In(p)
	k, known := releases.KubeadmOf(tabled(p, t))
	api := strings.TrimPrefix(cfg.APIVersion, "kubeadm.k8s.io/")
	if known && !slices.Contains(k.ConfigAPIs, api) {
		p.Report(analyze.Finding{
			Subject: "kubeadm-config apiVersion", Severity: report.High, Evidence: []analyze.Evidence{analyze.See(cfg.Ref("/apiVersion"), "apiVersion: "+cfg.APIVersion)},
			Text: msg.Sprintf("kubeadm 1.%d cannot read kubeadm-config, which uses %s. It supports only %s. Migrate the configuration with kubeadm of the current minor version.", k.Version.Minor, api, msg.List(k.ConfigAPIs, 0)),
		})
	}
	var gates []string
	for g := range cfg.FeatureGates {
		if known && !slices.Contains(k.Gates, g) {
			gates = append(gates, g)
		}
	}
	slices.Sort(gates)
	for _, g := range gates {
		p.Report(analyze.Finding{
			Subject: "kubeadm feature gate " + g, Severity: report.Medium, Evidence: []analyze.Evidence{analyze.See(cfg.Ref("/featureGates/"+g), fmt.Sprintf("%s: %t", g, cfg.FeatureGates[g]))},
			Text: msg.Sprintf("kubeadm 1.%d no longer has the feature gate %s in kubeadm-config. The upgrade ignores it, but commands that take the configuration with --config reject it.", k.Version.Minor, g),
			Fix:  steps(look.Do(msg.Sprintf("Remove %s from featureGates in kubeadm-config.", g))),
		})
	}
	for _, f := range unknownFields(cfg, api) {
		name := strings.ReplaceAll(strings.TrimPrefix(f, "/"), "/", ".")
		p.Report(analyze.Finding{
			Subject: "kubeadm-config field " + name, Severity: report.Medium, Evidence: []analyze.Evidence{analyze.See(cfg.Ref(f), name)},
			Text: msg.Sprintf("kubeadm-config has the unknown field %s. ClusterConfiguration %s does not define it, so kubeadm prints a warning and ignores it.", name, api),
		})
	}
	undecodable(p, cfg, api)
	twice(p, cfg)
	configVersion(p, cfg)
	podSubnet(p, cfg)
	return nil
}

func undecodable(p *analyze.Pass, cfg *kubeadm.Config, api string) {
	form := `- {name: FLAG, value: "VALUE"}`
	if beforeV1beta4(api) {
		form = `FLAG: "VALUE"`
	}
	for _, at := range mistypedArgs(cfg, beforeV1beta4(api)) {
		name := strings.ReplaceAll(at[1:], "/", ".")
		p.Report(analyze.Finding{
			Subject: "kubeadm-config field " + name, Severity: report.High, Evidence: []analyze.Evidence{analyze.See(cfg.Ref(at), name)},
			Text: msg.Sprintf("kubeadm cannot decode %s in kubeadm-config. Its form is not that of %s.", name, api),
			Fix:  steps(look.Do(msg.Sprintf("Write each entry of %s as %s, with the quotes.", name, form))),
		})
	}
}

// twice reports keys that are written more than once.
func twice(p *analyze.Pass, cfg *kubeadm.Config) {
	for _, d := range cfg.Doc.Duplicates {
		p.Report(analyze.Finding{
			Subject: "kubeadm-config key " + d.Pointer, Severity: report.Medium, Evidence: []analyze.Evidence{analyze.See(cfg.Ref(d.Pointer), d.Pointer)},
			Text: msg.Sprintf("ClusterConfiguration has the key %s twice. Only the last value is used.", strings.TrimPrefix(d.Pointer, "/")),
		})
	}
}

// configVersion compares kubernetesVersion with what runs.
func configVersion(p *analyze.Pass, cfg *kubeadm.Config) {
	want, ok := releases.Parse(cfg.KubernetesVersion)
	if !ok {
		return
	}
	for _, n := range p.Nodes() {
		r, err := running.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		a := r.Of(staticpod.APIServer)
		if a == nil || a.Vendor || a.Compare(want) == 0 {
			continue
		}
		p.Report(analyze.Finding{
			Subject: "kubernetesVersion", Severity: report.Medium,
			Evidence: []analyze.Evidence{analyze.See(cfg.Ref("/kubernetesVersion"), "kubernetesVersion: "+cfg.KubernetesVersion), analyze.Expect(a.Ref, a.Text)},
			Text:     msg.Sprintf("kubeadm-config specifies %s, but kube-apiserver on %s runs %s. An upgrade was not finished, or the image was changed manually.", cfg.KubernetesVersion, n.Name, a.Version),
			Fix:      steps(look.Kubeadm("Finish the upgrade of every control-plane node first (kubeadm upgrade apply, then kubeadm upgrade node).", "kubectl get nodes -o wide")),
		})
		return
	}
}

// podSubnet finds a pod network that only the manifest knows.
func podSubnet(p *analyze.Pass, cfg *kubeadm.Config) {
	if cfg.Networking.PodSubnet != "" {
		return
	}
	if _, ok := cfg.ControllerManager.ExtraArgs.Get("cluster-cidr"); ok {
		return
	}
	for _, n := range p.Nodes() {
		f, ok := config.Of(p, n, staticpod.ControllerManager).Flag("cluster-cidr")
		if !ok || f.Value == "" {
			continue
		}
		p.Report(analyze.Finding{
			Subject: "podSubnet", Severity: report.Medium, Evidence: []analyze.Evidence{analyze.See(f.Ref, f.Text()), analyze.Expect(cfg.Ref("/networking"), "no podSubnet")},
			Text: msg.Sprintf("kubeadm-config has no networking.podSubnet, so the upgrade will remove --cluster-cidr. kube-controller-manager now runs with --cluster-cidr=%s. Without it, new nodes get no pod CIDR.", f.Value),
			Fix:  steps(look.Do(msg.Sprintf("Set networking.podSubnet in kubeadm-config to %s.", f.Value))),
		})
		return
	}
}
