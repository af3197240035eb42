package upg

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/drift"
	"coldplane/analyze/flagfiles"
	"coldplane/analyze/kubeadm"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/model/blame"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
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
	Needs: []analyze.Need{staticpod.Manifests},
	Uses:  []analyze.Need{drift.OnNode},
	Run:   filesAfter,
})

// An upgraded is a component as the upgrade will start it. Where that is not known, next is now.
type upgraded struct {
	p         *analyze.Pass
	name      string
	now, next *staticpod.Pod
	config    *kubeadm.Config
	patches   []*bundle.File
}

func filesAfter(p *analyze.Pass) error {
	t, ok := target(p)
	if !ok {
		return p.NotApplicable("the target is not a Kubernetes 1.x version")
	}
	manifests, _ := staticpod.Manifests.In(p)
	if !manifests.ControlPlane() {
		return p.NotApplicable("no kubeadm manifest on this node")
	}
	d, err := drift.OnNode.Try(p, p.Node())
	if err != nil {
		p.UnknownErr(bundle.KindKubeadmConfig, p.Node(), err)
		d = &drift.Node{}
	}
	for _, name := range staticpod.Components() {
		pod := manifests.Component(name)
		if pod == nil {
			continue
		}
		u := upgraded{p: p, name: name, now: pod, next: pod, config: d.Config}
		if c := d.Of(name); c != nil && c.Target != nil {
			u.next, u.patches = pod.Rewritten(c.Target), c.Patched
		}
		u.volumes()
		for _, f := range u.next.Files() {
			if f.Start {
				u.file(f, t.Minor)
			}
		}
	}
	return nil
}

// volumes looks for the new volumes that the kubelet does not create.
func (u upgraded) volumes() {
	for _, v := range u.next.Spec.Volumes {
		h := v.HostPath
		if h != nil && h.Type != nil && (*h.Type == corev1.HostPathDirectory || *h.Type == corev1.HostPathFile) &&
			!slices.ContainsFunc(u.now.Spec.Volumes, func(w corev1.Volume) bool { return w.HostPath != nil && w.HostPath.Path == h.Path }) {
			u.exists(h.Path, "volume "+v.Name)
		}
	}
}

func (u upgraded) file(f staticpod.FileUse, minor int) {
	flag := "--" + f.Flag.Name
	inUse := slices.ContainsFunc(u.now.Files(), func(g staticpod.FileUse) bool { return g.Path == f.Path }) // STA206 tells if it loses its mount
	if f.Mount.Kind == staticpod.None && !inUse && len(u.patches) == 0 {
		u.unusable(flag, f.Path, msg.Sprintf("no volume mounts %s", f.Path))
	}
	if f.Mount.Kind != staticpod.Host || f.Key || !inUse && !u.exists(f.Mount.HostPath, flag) {
		return
	}
	switch c := flagfiles.Read(u.p.Node(), f.Mount.HostPath, f.Flag.Name); {
	case c.Err != nil && (!inUse || flag == "--audit-policy-file" || flag == "--config"): // the two whose versions have been removed
		u.p.UnknownErr(bundle.KindFiles, u.p.Node(), c.Err)
	case c.Removed() > 0 && c.Removed() <= minor:
		fix := msg.Sprintf("Convert %s to a current apiVersion on every control plane node.", c.File.Origin)
		if next := blame.Successor[c.APIVersion]; next != "" {
			fix = msg.Sprintf("Convert %s to %s on every control plane node.", c.File.Origin, next)
		}
		u.p.Report(analyze.Finding{Subject: u.name + " " + flag, Severity: report.Critical, Fix: steps(look.Do(fix)),
			Text:     msg.Sprintf("%s will not start after the upgrade because %s has a removed apiVersion. %s was removed in 1.%d.", u.name, c.File.Origin, c.APIVersion, c.Removed()),
			Evidence: []analyze.Evidence{analyze.See(c.File.Line(c.Line), "apiVersion: "+c.APIVersion)}})
	case c.Fault != nil && !inUse:
		u.unusable(flag, f.Path, msg.Sprintf("%s %s", c.File.Origin, c.Fault.Message))
	}
}

// exists reports whether the node is known to have a path that only kubeadm-config names.
func (u upgraded) exists(path, setting string) bool {
	_, err := u.p.Node().Stat(path)
	if bundle.IsAbsent(err) {
		u.unusable(setting, path, msg.Sprintf("%s does not exist", path))
	} else if err != nil {
		u.p.Unknown(bundle.KindFiles, u.p.Node(), bundle.Undecided, "kubeadm-config gives "+u.name+" "+path+", which is not in use yet and not in the input; run the audit on the node")
	}
	return err == nil
}

func (u upgraded) unusable(setting, path string, why msg.Text) {
	u.p.Report(analyze.Finding{Subject: u.name + " " + setting, Severity: report.Critical,
		Text:     msg.Sprintf("%s will not start after the upgrade because %s. kubeadm will write %s to the manifest, as kubeadm-config says.", u.name, why, setting),
		Evidence: []analyze.Evidence{analyze.See(u.config.Ref(sections[u.name]), setting+": "+path)},
		Fix:      steps(look.Do(msg.Sprintf("Correct or remove %s of %s in kubeadm-config, or provide and mount %s on every control plane node.", setting, u.name, path)))})
}
