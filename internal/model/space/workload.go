package space

import (
	"cmp"
	"path"
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"coldplane/analyze/objects"
	"coldplane/report"
)

// A Workload runs the client that fills a database.
type Workload struct {
	Kind, Namespace, Name string
	Replicas              int32  // 0 if it is stopped; else 1 for a kind that has none
	Selector              string // matches its pods and no others; may be ""

	pod corev1.PodTemplateSpec
}

// StopLabel is a node selector that no Node has. It stops a DaemonSet.
const StopLabel = "stopped"

// workloadOf returns the one workload that a filler's writer can be, unless the cluster may need it. f may be nil.
func workloadOf(set *objects.Set, f *report.Filler) *Workload {
	if f == nil || f.Writer == "" {
		return nil
	}
	all := slices.DeleteFunc(workloads(set), func(w Workload) bool { return !w.runs(f) })
	if len(all) > 1 {
		all = slices.DeleteFunc(all, func(w Workload) bool { return w.Namespace != f.Namespace })
	}
	if len(all) != 1 || all[0].vital(set) {
		return nil
	}
	w := &all[0]
	selector, err := labels.ValidatedSelectorFromSet(w.pod.Labels)
	if err == nil && !selector.Empty() && (w.Kind == "Deployment" || w.Kind == "DaemonSet") { // the others stop their pods in their own way
		pods := set.PodsLabeled(w.Namespace, selector)
		if pods.Complete() && !slices.ContainsFunc(pods.Items, func(p objects.Object[corev1.Pod]) bool { return !w.owns(p.Value) }) {
			w.Selector = selector.String()
		}
	}
	return w
}

func workloads(set *objects.Set) (out []Workload) {
	add := func(kind string, m metav1.ObjectMeta, pod corev1.PodTemplateSpec, replicas *int32, stopped *bool) {
		w := Workload{Kind: kind, Namespace: m.Namespace, Name: m.Name, Replicas: *cmp.Or(replicas, new(int32(1))), pod: pod}
		if stopped != nil && *stopped {
			w.Replicas = 0
		}
		out = append(out, w)
	}
	for _, o := range set.Deployments().Items {
		add("Deployment", o.Value.ObjectMeta, o.Value.Spec.Template, o.Value.Spec.Replicas, nil)
	}
	for _, o := range set.DaemonSets().Items {
		add("DaemonSet", o.Value.ObjectMeta, o.Value.Spec.Template, nil, new(o.Value.Spec.Template.Spec.NodeSelector[StopLabel] != ""))
	}
	for _, v := range set.Store.TypeInFile("statefulsets", "", nil) {
		if o, err := objects.One[appsv1.StatefulSet](set, v.Key); err == nil {
			add("StatefulSet", o.Value.ObjectMeta, o.Value.Spec.Template, o.Value.Spec.Replicas, nil)
		}
	}
	for _, v := range set.Store.TypeInFile("cronjobs", "", nil) {
		if o, err := objects.One[batchv1.CronJob](set, v.Key); err == nil {
			add("CronJob", o.Value.ObjectMeta, o.Value.Spec.JobTemplate.Spec.Template, nil, o.Value.Spec.Suspend)
		}
	}
	return out
}

// runs reports that it or its service account has the writer's name. Many containers and images
// share a name such as "manager", so theirs count only in the filler's namespace.
func (w Workload) runs(f *report.Filler) bool {
	if f.ControlPlane {
		return w.Kind == "CronJob" && f.Owner == "CronJob "+path.Join(w.Namespace, w.Name)
	}
	account := w.pod.Spec.ServiceAccountName
	return slices.Contains([]string{w.Name, account, "system:serviceaccount:" + w.Namespace + ":" + account}, f.Writer) ||
		w.Namespace == f.Namespace && slices.ContainsFunc(w.pod.Spec.Containers, func(c corev1.Container) bool {
			image, _, _ := strings.Cut(path.Base(c.Image), ":")
			return c.Name == f.Writer || image == f.Writer
		})
}

func (w Workload) owns(p *corev1.Pod) bool {
	owner := metav1.GetControllerOf(p)
	return owner != nil && (owner.Kind == w.Kind && owner.Name == w.Name || owner.Name == w.Name+"-"+p.Labels[appsv1.DefaultDeploymentUniqueLabelKey])
}

// vital reports a part of the cluster itself, or the backend of a webhook, without which requests would be refused.
func (w Workload) vital(set *objects.Set) bool {
	var hooks []admissionv1.WebhookClientConfig
	for _, o := range set.ValidatingWebhooks().Items {
		for _, h := range o.Value.Webhooks {
			hooks = append(hooks, h.ClientConfig)
		}
	}
	for _, o := range set.MutatingWebhooks().Items {
		for _, h := range o.Value.Webhooks {
			hooks = append(hooks, h.ClientConfig)
		}
	}
	system := w.Namespace == metav1.NamespaceSystem || strings.HasPrefix(w.pod.Spec.PriorityClassName, "system-")
	return w.Kind != "CronJob" && (system || slices.ContainsFunc(hooks, func(h admissionv1.WebhookClientConfig) bool {
		if h.Service == nil || h.Service.Namespace != w.Namespace {
			return false
		}
		s, err := set.Service(w.Namespace, h.Service.Name)
		return err != nil || labels.SelectorFromSet(s.Value.Spec.Selector).Matches(labels.Set(w.pod.Labels))
	}))
}
