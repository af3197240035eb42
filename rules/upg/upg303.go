package upg

import (
	"coldplane/analyze"
	"coldplane/analyze/drift"
	"coldplane/analyze/flagfiles"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/function"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/internal/upgraded"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "UPG303", Name: "files-target-cannot-use", Scope: analyze.PerNode, Audit: true,
	Severities: []report.Severity{report.Critical},
	Reason:     reason.UpgradeNote,
	Latent:     true, Kubeadm: true,
	Doc: analyze.Doc{
		Title: "An upgraded component will not find or accept a file",
		Why: "kubeadm upgrade writes new manifests from kubeadm-config, also with flags and volumes that have never been in use on this node. " +
			"The component does not start if such a file is missing or not mounted, or if a configuration file has an apiVersion that the target no longer reads.",
		Fix:   "Convert the file, or put it on every control plane node and into extraVolumes. Remove what is no longer needed from kubeadm-config.",
		Links: []string{"https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/control-plane-flags/"},
		Since: "v0.2",
	},
	Uses: []analyze.Need{upgraded.Faults, function.IsWorker},
	Run:  filesAfter,
})

func filesAfter(p *analyze.Pass) error {
	if _, ok := target(p); !ok {
		return p.NotApplicable("the target is not a Kubernetes 1.x version")
	}
	manifests, err := staticpod.Manifests.Try(p, p.Node())
	if isWorker(p) || err == nil && !manifests.ControlPlane() {
		return p.NotApplicable("no kubeadm manifest on this node")
	} else if err != nil {
		p.UnknownErr(bundle.KindManifests, p.Node(), err)
		return nil
	}
	if _, err := drift.OnNode.Try(p, p.Node()); err != nil {
		p.UnknownErr(bundle.KindKubeadmConfig, p.Node(), err)
	}
	after := forecast(p)
	for _, f := range after.New {
		if f.Node == p.Node().Name && reportedBy(p, f) == "UPG303" {
			p.Report(foretold(p, f, look.Do(fileFix(f))))
		}
	}
	for _, g := range after.Undecided[missingFiles] {
		if g.Node == p.Node().Name {
			p.Unknown(bundle.KindFiles, p.Node(), bundle.Undecided, p.Render(msg.Sprintf("kubeadm-config names a file that is not in use yet and not in the input; run the audit on the node: %s", g.Detail)))
		}
	}
	unreadVersions(p)
	return nil
}

func fileFix(f report.Finding) msg.Text {
	switch d, _ := f.Defect.(defect.BadConfigFile); {
	case d.Successor != "":
		return msg.Sprintf("Convert %s to %s on every control plane node.", d.Path, d.Successor)
	case d.Version != "":
		return msg.Sprintf("Convert %s to a current apiVersion on every control plane node.", d.Path)
	case f.Rule != missingFiles:
		return msg.Text("Correct the file on every control plane node.")
	}
	return msg.Sprintf("Correct or remove %s in kubeadm-config, or provide the file on every control plane node and add it to extraVolumes.", f.Subject)
}

// unreadVersions leaves the rule open if the input lacks one of the two files of which API versions have been removed.
func unreadVersions(p *analyze.Pass) {
	manifests, _ := upgraded.Manifests.In(p)
	for _, pod := range manifests.Pods() {
		for _, f := range pod.Files() {
			if versioned := f.Flag.Name == "audit-policy-file" || f.Flag.Name == "config"; versioned && pod.Component() != "" && f.Mount.Kind == staticpod.Host {
				if err := flagfiles.Read(p.Node(), f.Mount.HostPath, f.Flag.Name).Err; err != nil {
					p.UnknownErr(bundle.KindFiles, p.Node(), err)
				}
			}
		}
	}
}
