package sta

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/version"

	"coldplane/analyze"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "STA103", Name: "static-pod-references-api-object", Scope: analyze.PerNode,
	Severities: []report.Severity{report.Critical, report.High, report.Info},
	Reason:     reason.ManifestInvalid,
	Latent:     true,
	Doc: analyze.Doc{
		Title: "A static pod references an API object",
		Why: "A static pod must be able to start without an API server, so it cannot depend on Secrets, ConfigMaps, ServiceAccounts or claims. Since 1.34, " +
			"the kubelet rejects such a manifest unless the feature gate PreventStaticPodAPIReferences is disabled. The gate was removed in 1.37. Older " +
			"kubelets run the pod, but the API server rejects its mirror pod, so kubectl does not show it.",
		Fix: "Replace the reference with a file on the host. Use a hostPath volume instead of a Secret or ConfigMap, and a kubeconfig instead of a service account.",
		Links: []string{
			"https://kubernetes.io/docs/tasks/configure-pod-container/static-pod/",
			"https://github.com/kubernetes/kubernetes/blob/master/CHANGELOG/CHANGELOG-1.37.md",
		},
		Since: "v0.1",
	},
	Needs:    []analyze.Need{staticpod.Manifests},
	Wants:    []analyze.Need{running.Config, kubelet.File},
	Run:      apiReference,
	Fallback: said.Doubted(),
})

// Minor versions of pkg/features: the gate is on by default from the first,
// and gone with the second.
var (
	rejectsByDefault = version.MustParseGeneric("1.34.0")
	rejectsAlways    = version.MustParseGeneric("1.37.0")
)

func apiReference(p *analyze.Pass) error {
	d, _ := staticpod.Manifests.In(p)
	if m := d.Unseen(); m != nil { // such a pod gets no mirror pod
		p.UnknownErr(bundle.KindManifests, p.Node(), m)
	}
	v, from := clusterVersion(p, d)
	for _, pod := range d.Pods() {
		field, what := reference(pod)
		if field == "" {
			continue
		}
		sev, conf, says := report.High, report.Certain, msg.Text("")
		switch {
		case v == nil:
			conf, says = report.Possible, msg.Text("Kubelets reject such pods since 1.34, and the version of this kubelet is unknown.")
		case v.AtLeast(rejectsAlways):
			sev, says = report.Critical, msg.Sprintf("kubelet %s rejects the pod.", short(v))
		case v.AtLeast(rejectsByDefault) && !gateOff(p):
			says = msg.Sprintf("kubelet %s rejects the pod by default.", short(v))
		case v.AtLeast(rejectsByDefault):
			sev, says = report.Info, msg.Text("The feature gate PreventStaticPodAPIReferences is disabled here, but 1.37 removes it.")
		default:
			sev, says = report.Info, msg.Sprintf("kubelet %s still runs the pod, but without a mirror pod.", short(v))
		}
		if t, err := version.ParseGeneric(p.Target()); err == nil && sev != report.Critical {
			switch {
			case t.AtLeast(rejectsAlways):
				sev, says = report.Critical, msg.Sprintf("After the upgrade to %s, the kubelet will reject the pod.", short(t))
			case t.AtLeast(rejectsByDefault) && sev == report.Info && !gateOff(p):
				sev, says = report.High, msg.Sprintf("After the upgrade to %s, the kubelet will reject the pod by default.", short(t))
			}
		}
		evidence := []analyze.Evidence{analyze.See(pod.Ref(field), what.String())}
		if !from.IsZero() {
			evidence = append(evidence, analyze.Context(from, "version "+v.String()))
		}
		p.Report(analyze.Finding{
			Subject: "static pod " + pod.Namespace + "/" + pod.Name, Severity: sev, Confidence: conf,
			Text:     msg.Sentences(msg.Sprintf("Static pod %s references %s, which is not allowed.", pod.Name, what), says),
			Evidence: evidence,
			Fix: []report.Step{
				{Text: "Put the referenced data into a file on the host that only root can read."},
				look.Do(msg.Sprintf("Replace %s in the pod %s with a hostPath volume for that file.", field, pod.Name)),
			},
		})
	}
	for _, e := range d.Entries {
		// What the kubelet cannot decode does not run and refers to nothing.
		if r := bundle.ReasonOf(e.Err); e.Err != nil && r != bundle.Damaged && r != bundle.TooLarge {
			p.UnknownErr(bundle.KindManifests, p.Node(), e.Err)
		}
	}
	return nil
}

func short(v *version.Version) string { return fmt.Sprintf("v%d.%d", v.Major(), v.Minor()) }

// clusterVersion is the version of the control plane, which a kubelet may be
// older than but never newer; nil when nothing says it.
func clusterVersion(p *analyze.Pass, d *staticpod.Dir) (*version.Version, bundle.Ref) {
	if pod := d.Component(staticpod.APIServer); pod != nil {
		if v, err := version.ParseGeneric(pod.ImageTag()); err == nil {
			return v, pod.ImageRef()
		}
	}
	if cfg, err := running.Config.Try(p, nil); err == nil {
		if v, err := version.ParseGeneric(cfg.KubernetesVersion); err == nil {
			return v, cfg.Ref("/kubernetesVersion")
		}
	}
	return nil, bundle.Ref{}
}

func gateOff(p *analyze.Pass) bool {
	cfg, err := kubelet.File.Try(p, p.Node())
	if err != nil {
		return false
	}
	on, set := cfg.FeatureGates["PreventStaticPodAPIReferences"]
	return set && !on
}

// reference finds the first reference to an API object that the kubelet would
// object to (pkg/api/pod HasAPIObjectReference of Kubernetes 1.37).
func reference(p *staticpod.Pod) (field string, what msg.Text) {
	s := p.Spec
	if s.ServiceAccountName != "" {
		return "/spec/serviceAccountName", msg.Plain("ServiceAccount " + s.ServiceAccountName)
	}
	for i, r := range s.ImagePullSecrets {
		return fmt.Sprintf("/spec/imagePullSecrets/%d", i), msg.Plain("Secret " + r.Name)
	}
	if f, w := environment("containers", s.Containers); f != "" {
		return f, msg.Plain(w)
	}
	if f, w := environment("initContainers", s.InitContainers); f != "" {
		return f, msg.Plain(w)
	}
	if len(s.ResourceClaims) > 0 {
		return "/spec/resourceClaims", msg.Plain("ResourceClaim " + s.ResourceClaims[0].Name)
	}
	for i, v := range s.Volumes {
		if w := volume(v); w != "" {
			return fmt.Sprintf("/spec/volumes/%d", i), w
		}
	}
	return "", ""
}

func environment(kind string, list []corev1.Container) (field, what string) {
	for i, c := range list {
		for j, e := range c.Env {
			f := fmt.Sprintf("/spec/%s/%d/env/%d", kind, i, j)
			switch {
			case e.ValueFrom == nil:
			case e.ValueFrom.SecretKeyRef != nil:
				return f, "Secret " + e.ValueFrom.SecretKeyRef.Name
			case e.ValueFrom.ConfigMapKeyRef != nil:
				return f, "ConfigMap " + e.ValueFrom.ConfigMapKeyRef.Name
			}
		}
		for j, e := range c.EnvFrom {
			f := fmt.Sprintf("/spec/%s/%d/envFrom/%d", kind, i, j)
			switch {
			case e.SecretRef != nil:
				return f, "Secret " + e.SecretRef.Name
			case e.ConfigMapRef != nil:
				return f, "ConfigMap " + e.ConfigMapRef.Name
			}
		}
	}
	return "", ""
}

func volume(v corev1.Volume) msg.Text {
	switch {
	case v.Secret != nil:
		return msg.Plain("Secret " + v.Secret.SecretName)
	case v.ConfigMap != nil:
		return msg.Plain("ConfigMap " + v.ConfigMap.Name)
	case v.PersistentVolumeClaim != nil:
		return msg.Plain("PersistentVolumeClaim " + v.PersistentVolumeClaim.ClaimName)
	case v.Ephemeral != nil:
		return msg.Text("an ephemeral volume claim")
	case v.CSI != nil:
		return msg.Plain("CSIDriver " + v.CSI.Driver)
	case v.Glusterfs != nil:
		return msg.Plain("Endpoints " + v.Glusterfs.EndpointsName)
	case v.AzureFile != nil:
		return msg.Plain("Secret " + v.AzureFile.SecretName)
	case v.Projected == nil:
		return ""
	}
	for _, s := range v.Projected.Sources {
		switch {
		case s.Secret != nil:
			return msg.Plain("Secret " + s.Secret.Name)
		case s.ConfigMap != nil:
			return msg.Plain("ConfigMap " + s.ConfigMap.Name)
		case s.ServiceAccountToken != nil:
			return msg.Text("a service account token")
		case s.ClusterTrustBundle != nil:
			return msg.Text("a cluster trust bundle")
		case s.PodCertificate != nil:
			return msg.Text("a pod certificate")
		}
	}
	return ""
}
