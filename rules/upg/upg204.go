package upg

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/analyze/kubeadm"
	"coldplane/analyze/kubeconfig"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/objects"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/component"
	"coldplane/internal/look"
	"coldplane/internal/reason"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "UPG204", Name: "release-notes-that-apply", Scope: analyze.PerCluster, Audit: true,
	Severities: []report.Severity{report.High, report.Medium, report.Low},
	Component:  component.Cluster, Reason: reason.UpgradeNote,
	Latent: true,
	Doc: analyze.Doc{
		Title: "A must-read note of a release on the way applies to this cluster",
		Why: "Each release comes with notes about what changes without anybody asking for it. Those that can be decided from the evidence are asked here, " +
			"one by one, for every minor between the running one and the target; the others are rules of their own (stored kinds UPG201, flags UPG301, cgroups UPG503, runtime UPG504, pinned etcd UPG404).",
		Fix: "Do what the note says before the step to that minor.",
		Links: []string{
			"https://github.com/kubernetes/kubernetes/tree/master/CHANGELOG",
		},
		Since: "v0.1",
	},
	Wants: []analyze.Need{running.Config, running.OnNode, running.Nodes, objects.Any, staticpod.Manifests, kubelet.File, host.Machine, kubeconfig.Files},
	Run:   releaseNotes,
})

// A note is one entry of a changelog and how it is decided.
type note struct {
	minor int // 1.N whose upgrade it is about
	ask   func(*noteCheck)
	store bool // asks for objects of the cluster
}

// notes are the entries, by minor.
func notes() []note {
	return []note{
		{24, (*noteCheck).masterLabel, true},
		{24, (*noteCheck).masterTaint, true},
		{25, (*noteCheck).oldRegistry, false},
		{25, (*noteCheck).podSecurityPolicies, true},
		{29, (*noteCheck).adminGroup, false},
		{36, (*noteCheck).flexVolumes, false},
		{37, (*noteCheck).staticPodReferences, false},
		{37, (*noteCheck).unlimitedEvents, false},
		{37, (*noteCheck).mixedLabels, true},
	}
}

type noteCheck struct {
	p     *analyze.Pass
	minor int
	cfg   *kubeadm.Config
	set   *objects.Set
}

func releaseNotes(p *analyze.Pass) error {
	t, ok := target(p)
	if !ok {
		return p.NotApplicable("the target is not a Kubernetes 1.x version")
	}
	c := &noteCheck{p: p}
	var err error
	if c.cfg, err = running.Config.Try(p, nil); err != nil {
		c.cfg = nil
	}
	var noStore error
	if c.set, noStore = objects.Any.Try(p, nil); noStore != nil {
		c.set = nil
	}
	from, _, known := current(p, c.cfg)
	if !known {
		p.Unknown(bundle.KindManifests, nil, bundle.NotCollected, "the running version, and with it which notes lie on the way")
		return nil
	}
	tabled(p, t)
	for _, n := range notes() {
		switch {
		case n.minor <= from.Minor || n.minor > t.Minor:
		case n.store && c.set == nil:
			p.UnknownErr(bundle.KindStore, nil, noStore)
		default:
			c.minor = n.minor
			n.ask(c)
		}
	}
	return nil
}

func (c *noteCheck) say(subject string, sev report.Severity, text string, fix []report.Step, ev ...analyze.Evidence) {
	c.p.Report(analyze.Finding{Subject: subject, Severity: sev, Evidence: ev, Fix: fix, Message: fmt.Sprintf("1.%d: %s", c.minor, text)})
}

// oldRegistry: new images come from registry.k8s.io only.
func (c *noteCheck) oldRegistry() {
	if c.cfg == nil || !strings.HasPrefix(c.cfg.ImageRepository, "k8s.gcr.io") {
		return
	}
	c.say("imageRepository", report.High, fmt.Sprintf("kubeadm-config takes images from %s, which has none of newer releases; they are in registry.k8s.io", c.cfg.ImageRepository),
		steps(look.Kubeadm("Set imageRepository to registry.k8s.io, or to a mirror of it, in kubeadm-config.", "")),
		analyze.See(c.cfg.Ref("/imageRepository"), "imageRepository: "+c.cfg.ImageRepository))
}

// podSecurityPolicies stop to have any effect.
func (c *noteCheck) podSecurityPolicies() {
	if c.set.Exported() {
		c.set.Heads("podsecuritypolicy", "") // a gap unless the export lists them
	}
	for _, t := range c.set.Types() {
		if t.Type == "podsecuritypolicy" && t.Live > 0 {
			c.say("podsecuritypolicies", report.Medium, fmt.Sprintf("%d PodSecurityPolicies stop to have any effect; what they forbid is allowed then", t.Live),
				steps(report.Step{Text: "Label the namespaces for Pod Security admission (pod-security.kubernetes.io/enforce). Remove PodSecurityPolicy from the admission plugins before the upgrade."}),
				analyze.See(c.set.TypeRef(t.Type), fmt.Sprintf("%d PodSecurityPolicies", t.Live)))
		}
	}
}

// adminGroup: kubeadm upgrade apply gives admin.conf to the group
// kubeadm:cluster-admins and puts super-admin.conf beside it, on its own node and
// where the CA's key lies (createSuperAdminKubeConfig of 1.29).
func (c *noteCheck) adminGroup() {
	var names []string
	var ev []analyze.Evidence
	keyless := true
	for _, n := range c.p.Nodes() {
		k, err := kubeconfig.Files.Try(c.p, n)
		if err != nil {
			continue
		}
		a := k.Role(kubeconfig.Admin)
		if a == nil || len(a.Cert.PEM.Blocks) == 0 {
			continue
		}
		cert := a.Cert.PEM.Blocks[0].Cert
		if cert == nil || !slices.Contains(cert.Subject.Organization, "system:masters") {
			continue
		}
		names = append(names, n.Name)
		ev = append(ev, analyze.See(a.Cert.Ref, "subject "+cert.Subject.String()))
		_, err = n.Stat("/etc/kubernetes/pki/ca.key")
		keyless = keyless && bundle.IsAbsent(err)
	}
	switch {
	case len(names) == 0:
	case keyless:
		c.say("admin.conf", report.Medium, "administrators get a group of their own, but kubeadm makes no new admin.conf and no super-admin.conf where the CA's key is not on the node",
			steps(look.Kubeadm("After the upgrade, create signing requests for both files in an empty directory (kubeadm certs generate-csr). Have your CA sign them.", "")), ev...)
	default:
		c.say("admin.conf", report.Low, fmt.Sprintf("the node of kubeadm upgrade apply gets a new admin.conf of the group kubeadm:cluster-admins and a super-admin.conf; other copies of admin.conf (%s) stay system:masters, above all RBAC, until their certificates end", list(names, 5)),
			steps(look.Kubeadm("After the upgrade, keep super-admin.conf in a safe place off the node. On the other control-plane nodes, issue a new admin.conf and delete the backup of the old one.", "")), ev...)
	}
}

// flexVolumes: kubeadm no longer mounts the directory of flexvolume plugins.
func (c *noteCheck) flexVolumes() {
	const name = "flex-volume-plugin-dir"
	if c.cfg == nil {
		return
	}
	dir, ok := c.cfg.ControllerManager.ExtraArgs.Get(name)
	if !ok {
		return
	}
	for _, v := range c.cfg.ControllerManager.ExtraVolumes {
		if staticpod.Covers(v.MountPath, dir.Value) {
			return
		}
	}
	c.say("controllerManager "+name, report.Medium, fmt.Sprintf("kubeadm no longer mounts %s into the controller manager, which --%s names: flexvolumes are not attached any more", dir.Value, name),
		steps(look.Kubeadm("Move to CSI drivers, or add the directory to controllerManager.extraVolumes before the upgrade.", "")),
		analyze.See(c.cfg.Ref("/controllerManager/extraArgs"+dir.Pointer), name+": "+dir.Value))
}

// staticPodReferences: a static pod that names an API object is refused.
func (c *noteCheck) staticPodReferences() {
	for _, n := range c.p.Nodes() {
		m, err := staticpod.Manifests.Try(c.p, n)
		if err != nil {
			continue
		}
		for _, e := range m.Entries {
			if e.Pod == nil || e.Ignored != "" {
				continue
			}
			if what, ptr := apiReference(e.Pod.Spec); what != "" {
				c.say("static pod "+e.Pod.Name+" on "+n.Name, report.High, fmt.Sprintf("the static pod %s on %s names %s; kubelets refuse static pods that name API objects", e.Pod.Name, n.Name, what),
					steps(report.Step{Text: "Put what it needs into files on the node (hostPath), or run it as a DaemonSet."}), analyze.See(e.Pod.Ref(ptr), what))
			}
		}
	}
}

// apiReference finds the first API object a pod names, by pkg/api/pod of
// Kubernetes (what HasAPIObjectReference looks at).
func apiReference(s corev1.PodSpec) (what, pointer string) {
	if s.ServiceAccountName != "" {
		return "the service account " + s.ServiceAccountName, "/spec/serviceAccountName"
	}
	for i, v := range s.Volumes {
		at := fmt.Sprintf("/spec/volumes/%d", i)
		switch {
		case v.Secret != nil:
			return "the Secret " + v.Secret.SecretName, at
		case v.ConfigMap != nil:
			return "the ConfigMap " + v.ConfigMap.Name, at
		case v.PersistentVolumeClaim != nil:
			return "the PersistentVolumeClaim " + v.PersistentVolumeClaim.ClaimName, at
		case v.Projected != nil:
			return "a projected volume " + v.Name, at
		}
	}
	for i, ct := range s.Containers {
		for j, e := range ct.EnvFrom {
			at := fmt.Sprintf("/spec/containers/%d/envFrom/%d", i, j)
			switch {
			case e.ConfigMapRef != nil:
				return "the ConfigMap " + e.ConfigMapRef.Name, at
			case e.SecretRef != nil:
				return "the Secret " + e.SecretRef.Name, at
			}
		}
		for j, e := range ct.Env {
			at := fmt.Sprintf("/spec/containers/%d/env/%d", i, j)
			switch {
			case e.ValueFrom == nil:
			case e.ValueFrom.ConfigMapKeyRef != nil:
				return "the ConfigMap " + e.ValueFrom.ConfigMapKeyRef.Name, at
			case e.ValueFrom.SecretKeyRef != nil:
				return "the Secret " + e.ValueFrom.SecretKeyRef.Name, at
			}
		}
	}
	return "", ""
}

// unlimitedEvents: eventRecordQPS 0 comes to mean what it says.
func (c *noteCheck) unlimitedEvents() {
	for _, n := range c.p.Nodes() {
		k, err := kubelet.File.Try(c.p, n)
		if err != nil || k.EventRecordQPS == nil || *k.EventRecordQPS != 0 {
			continue
		}
		c.say("eventRecordQPS on "+n.Name, report.Low, fmt.Sprintf("the kubelet of %s has eventRecordQPS: 0, which comes to mean no limit on the events it writes", n.Name),
			steps(report.Step{Text: "Remove eventRecordQPS from the kubelet's configuration, or set a limit."}, inKubeletMap), analyze.See(k.Ref("/eventRecordQPS"), "eventRecordQPS: 0"))
	}
}
