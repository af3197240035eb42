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
	"coldplane/analyze/pki"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "UPG204", Name: "release-notes-that-apply", Scope: analyze.PerCluster, Audit: true,
	Severities: []report.Severity{report.High, report.Medium, report.Low},
	Component:  component.Cluster, Reason: reason.UpgradeNote,
	Latent: true,
	Doc: analyze.Doc{
		Title: "A breaking change in the release notes affects this cluster",
		Why: "Each Kubernetes release changes some behavior by default. This check covers the urgent upgrade notes that can be evaluated from the input, " +
			"for every minor version between the current one and the target. Separate checks cover stored API versions (UPG201), flags (UPG301), cgroups (UPG503), the container runtime (UPG504) and a pinned etcd image (UPG404).",
		Fix: "Follow the release note before you upgrade to that minor version.",
		Links: []string{
			"https://github.com/kubernetes/kubernetes/tree/master/CHANGELOG",
		},
		Since: "v0.1",
	},
	Wants: []analyze.Need{running.Config, running.OnNode, running.Nodes, objects.Any, staticpod.Manifests, kubelet.File, host.Machine, kubeconfig.Files},
	Uses:  []analyze.Need{pki.Files},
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
		p.Unknown(bundle.KindManifests, nil, bundle.NotCollected, "the current Kubernetes version is unknown, so the release notes cannot be selected")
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

func (c *noteCheck) say(subject string, sev report.Severity, text msg.Text, fix []report.Step, ev ...analyze.Evidence) {
	c.p.Report(analyze.Finding{Subject: subject, Severity: sev, Evidence: ev, Fix: fix, Text: text})
}

// oldRegistry: new images come from registry.k8s.io only.
func (c *noteCheck) oldRegistry() {
	if c.cfg == nil || !strings.HasPrefix(c.cfg.ImageRepository, "k8s.gcr.io") {
		return
	}
	c.say("imageRepository", report.High, msg.Sprintf("kubeadm-config pulls images from %s, which is frozen. Images for 1.%d and later are published on registry.k8s.io.", c.cfg.ImageRepository, c.minor),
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
			c.say("podsecuritypolicies", report.Medium, msg.Count(int(t.Live), "%d PodSecurityPolicy will have no effect in 1.%d. Pods that it rejects today will be admitted.",
				"%d PodSecurityPolicies will have no effect in 1.%d. Pods that they reject today will be admitted.", c.minor),
				steps(report.Step{Text: "Label the namespaces for Pod Security admission (pod-security.kubernetes.io/enforce). Remove PodSecurityPolicy from the admission plugins before the upgrade."}),
				analyze.See(c.set.TypeRef(t.Type), fmt.Sprintf("PodSecurityPolicy objects: %d", t.Live)))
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
		credentials, err := pki.Files.Try(c.p, n)
		keyless = keyless && err == nil && credentials.ExternalCA()
	}
	switch {
	case len(names) == 0:
	case keyless:
		c.say("admin.conf", report.Medium, msg.Sprintf("kubeadm 1.%d cannot create the new admin.conf and super-admin.conf without the CA key. This release moves administrators to their own group, but the CA key is not on the node.", c.minor),
			steps(look.Kubeadm("After the upgrade, create signing requests for both files in an empty directory (kubeadm certs generate-csr). Have your CA sign them.", "")), ev...)
	default:
		c.say("admin.conf", report.Low, msg.Sprintf("Old copies of admin.conf will still bypass RBAC after the upgrade to 1.%d. kubeadm upgrade apply creates super-admin.conf and a new admin.conf in the group kubeadm:cluster-admins only on the node where it runs. Other copies (%s) stay in system:masters until their certificates expire.", c.minor, msg.List(names, 5)),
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
	c.say("controllerManager "+name, report.Medium, msg.Sprintf("kubeadm 1.%d no longer mounts %s into kube-controller-manager. --%s points to this directory, so FlexVolumes will no longer be attached.", c.minor, dir.Value, name),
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
				c.say("static pod "+e.Pod.Name+" on "+n.Name, report.High, msg.Sprintf("kubelet 1.%d will reject the static pod %s on %s. The pod references %s, and static pods may no longer reference API objects.", c.minor, e.Pod.Name, n.Name, what),
					steps(report.Step{Text: "Move the referenced data to files on the node (hostPath), or run the pod as a DaemonSet."}), analyze.See(e.Pod.Ref(ptr), what.String()))
			}
		}
	}
}

// apiReference finds the first API object a pod names, by pkg/api/pod of
// Kubernetes (what HasAPIObjectReference looks at).
func apiReference(s corev1.PodSpec) (what msg.Text, pointer string) {
	if s.ServiceAccountName != "" {
		return msg.Sprintf("the ServiceAccount %s", s.ServiceAccountName), "/spec/serviceAccountName"
	}
	for i, v := range s.Volumes {
		at := fmt.Sprintf("/spec/volumes/%d", i)
		switch {
		case v.Secret != nil:
			return msg.Sprintf("the Secret %s", v.Secret.SecretName), at
		case v.ConfigMap != nil:
			return msg.Sprintf("the ConfigMap %s", v.ConfigMap.Name), at
		case v.PersistentVolumeClaim != nil:
			return msg.Sprintf("the PersistentVolumeClaim %s", v.PersistentVolumeClaim.ClaimName), at
		case v.Projected != nil:
			return msg.Sprintf("the projected volume %s", v.Name), at
		}
	}
	for i, ct := range s.Containers {
		for j, e := range ct.EnvFrom {
			at := fmt.Sprintf("/spec/containers/%d/envFrom/%d", i, j)
			switch {
			case e.ConfigMapRef != nil:
				return msg.Sprintf("the ConfigMap %s", e.ConfigMapRef.Name), at
			case e.SecretRef != nil:
				return msg.Sprintf("the Secret %s", e.SecretRef.Name), at
			}
		}
		for j, e := range ct.Env {
			at := fmt.Sprintf("/spec/containers/%d/env/%d", i, j)
			switch {
			case e.ValueFrom == nil:
			case e.ValueFrom.ConfigMapKeyRef != nil:
				return msg.Sprintf("the ConfigMap %s", e.ValueFrom.ConfigMapKeyRef.Name), at
			case e.ValueFrom.SecretKeyRef != nil:
				return msg.Sprintf("the Secret %s", e.ValueFrom.SecretKeyRef.Name), at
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
		c.say("eventRecordQPS on "+n.Name, report.Low, msg.Sprintf("The kubelet on %s has eventRecordQPS: 0, which means no event rate limit from 1.%d.", n.Name, c.minor),
			steps(report.Step{Text: "Remove eventRecordQPS from the kubelet's configuration, or set a limit."}, inKubeletMap), analyze.See(k.Ref("/eventRecordQPS"), "eventRecordQPS: 0"))
	}
}
