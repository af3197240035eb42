package upg

import (
	"cmp"

	"coldplane/analyze"
	"coldplane/analyze/drift"
	"coldplane/analyze/kubelet"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "UPG304", Name: "kubelet-settings-lost-on-upgrade", Scope: analyze.PerNode, Audit: true,
	Severities: []report.Severity{report.Critical, report.Medium, report.Low},
	Component:  component.Kubelet, Reason: reason.ManifestDrift,
	Latent: true, Kubeadm: true,
	Doc: analyze.Doc{
		Title: "The upgrade will overwrite settings of the kubelet",
		Why: "kubeadm upgrade replaces /var/lib/kubelet/config.yaml with the kubelet-config ConfigMap, without a warning. The change takes effect when the kubelet restarts. " +
			"With another CPU or memory manager policy the kubelet does not start, and with another cgroup driver, runtime socket or static pod directory it loses its pods. " +
			"The socket is taken from instance-config.yaml, if the node has that file.",
		Fix:   "Put settings for all nodes into the kubelet-config ConfigMap. Put those of one node into kubeletconfiguration.yaml in the directory that you pass to kubeadm upgrade --patches.",
		Links: []string{"https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-reconfigure/"},
		Since: "v0.2",
	},
	Uses: []analyze.Need{drift.Kubelet},
	Run:  kubeletSettings,
})

// vitalFields has the default of each field that a node with pods cannot simply change.
var vitalFields = map[string]string{"cgroupDriver": "cgroupfs", "cpuManagerPolicy": "none", "memoryManagerPolicy": "None", "staticPodPath": kubelet.DefaultStaticPods}

func kubeletSettings(p *analyze.Pass) error {
	k, err := drift.Kubelet.Try(p, p.Node())
	if bundle.IsAbsent(err) {
		return p.NotApplicable("there is no kubelet-config ConfigMap, or no file that it would replace")
	} else if err != nil {
		p.UnknownErr(bundle.KindKubelet, p.Node(), err)
		return nil
	}
	if len(k.Changes) == 0 {
		return nil
	}
	f := analyze.Finding{Subject: "kubelet configuration", Severity: report.Low}
	var items []string
	var parts []msg.Text
	for _, c := range k.Changes {
		items, parts = append(items, c.Item), append(parts, c.Message())
		f.Evidence = append(f.Evidence, analyze.See(k.Now.Main().Ref(c.Pointer), c.Item+": "+cmp.Or(c.Have, "not set")))
		if c.Item == "containerRuntimeEndpoint" && !flagged(p, "container-runtime-endpoint") {
			f.Severity, f.Fix = report.Critical, append(f.Fix, look.Do(msg.Sprintf("Set containerRuntimeEndpoint in %s to the socket in use. kubeadm takes it from there.", kubelet.InstanceConfigPath)))
		} else if usual, vital := vitalFields[c.Item]; vital && c.Have == "" && c.Want != usual {
			f.Severity, f.Fix = report.Critical, append(f.Fix, look.Do(msg.Sprintf("Remove %s from the kubelet-config ConfigMap or the patch, or put it into effect on each drained node before the upgrade.", c.Item)))
		} else if drift.LosesGuard(c) || vital && cmp.Or(c.Have, usual) != cmp.Or(c.Want, usual) {
			f.Severity, f.Fix = report.Critical, append(f.Fix, look.Do(msg.Sprintf("Before the upgrade, put this node's value of %s into the kubelet-config ConfigMap or a patch.", c.Item)))
		} else if c.Have != "" && f.Severity == report.Low {
			f.Severity = report.Medium
		}
	}
	f.Text = msg.Sprintf("The upgrade will overwrite %s in the kubelet's config.yaml. With kubeadm's configuration, %s.", msg.List(items, 3), msg.Join(parts, "; "))
	f.Fix = append(f.Fix, look.Kubeadm("Add the settings that you want to keep to the kubelet-config ConfigMap, or for one node to a kubeletconfiguration patch.",
		"kubectl -n kube-system get configmap kubelet-config -o yaml"))
	p.Report(f)
	return nil
}

// flagged reports that the kubelet has a flag, which wins over its configuration.
func flagged(p *analyze.Pass, name string) bool {
	flags, _ := kubelet.CommandLine.Try(p, p.Node()) // nil has none
	_, ok := flags.Get(name)
	return ok
}
