package undelete

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

var serverMetadata = []string{
	"uid", "resourceVersion", "generation", "selfLink", "managedFields", "ownerReferences",
	"creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds",
}

var serverFinalizers = []string{
	"orphan", "foregroundDeletion", "kubernetes.io/pvc-protection", "kubernetes.io/pv-protection",
	"batch.kubernetes.io/job-tracking", "service.kubernetes.io/load-balancer-cleanup", "customresourcecleanup.apiextensions.k8s.io",
}

// A cleaner removes what the cluster has set in an object of one type. It returns what the
// user should know about that.
type cleaner func(o fields, set clientFields) (comments []string)

var cleaners = map[string]cleaner{
	namespaceKey: cleanNamespace, serviceKey: cleanService, secretKey: cleanSecret, claimKey: cleanClaim, volumeKey: cleanVolume,
	podKey: cleanPod, jobKey: cleanJob, "statefulsets": cleanStatefulSet, "clusterroles": cleanClusterRole,
	"deployments":              dropAnnotations("deployment.kubernetes.io/revision"),
	"daemonsets":               dropAnnotations("deprecated.daemonset.template.generation"),
	"horizontalpodautoscalers": dropAnnotations("autoscaling.alpha.kubernetes.io/conditions", "autoscaling.alpha.kubernetes.io/current-metrics"),
}

// clean removes the fields that the cluster has set.
func clean(typeKey string, o fields) (comments []string) {
	meta := o.object("metadata")
	if c := cleaners[typeKey]; c != nil {
		comments = c(o, clientFieldsOf(meta))
	}
	delete(o, "status")
	meta.remove(serverMetadata...)
	// kubectl create would fill it with the whole object, and the next apply would then
	// try to remove every default.
	meta.removeFrom("annotations", corev1.LastAppliedConfigAnnotation)
	meta.removeItems("finalizers", func(name any) bool { return slices.Contains(serverFinalizers, fmt.Sprint(name)) })
	return comments
}

// clientFields are the fields of the spec that each client has set, as managedFields list
// them. What the API server allocates or the scheduler binds is not among them.
type clientFields []fields

func clientFieldsOf(meta fields) (set clientFields) {
	for _, entry := range meta.objects("managedFields") {
		set = append(set, entry.object("fieldsV1", "f:spec"))
	}
	return set
}

func (c clientFields) has(name string, below ...string) bool {
	return slices.ContainsFunc(c, func(spec fields) bool { return spec.object("f:"+name).object(below...) != nil })
}

func dropAnnotations(names ...string) cleaner {
	return func(o fields, _ clientFields) []string {
		o.object("metadata").removeFrom("annotations", names...)
		return nil
	}
}

func cleanNamespace(o fields, _ clientFields) []string {
	o.object("spec").removeItems("finalizers", func(name any) bool { return name == string(corev1.FinalizerKubernetes) })
	o.removeFrom("spec")
	o.object("metadata").removeFrom("labels", corev1.LabelMetadataName)
	return nil
}

func cleanService(o fields, set clientFields) (comments []string) {
	spec := o.object("spec")
	if spec["clusterIP"] != corev1.ClusterIPNone && !set.has("clusterIP") && !set.has("clusterIPs") {
		spec.remove("clusterIP", "clusterIPs")
	}
	if !set.has("healthCheckNodePort") {
		spec.remove("healthCheckNodePort")
	}
	for _, port := range spec.objects("ports") {
		key := fmt.Sprintf(`k:{"port":%v,"protocol":%q}`, port["port"], port.text("protocol"))
		if port["nodePort"] != nil && !set.has("ports", key, "f:nodePort") {
			comments = append(comments, fmt.Sprintf("Port %v had the node port %v, and gets a new one.", port["port"], port["nodePort"]))
			port.remove("nodePort")
		}
	}
	return comments
}

func cleanSecret(o fields, _ clientFields) []string {
	if o["type"] != string(corev1.SecretTypeServiceAccountToken) {
		return nil
	}
	// The token controller deletes a Secret that names another UID.
	o.object("metadata").removeFrom("annotations", corev1.ServiceAccountUIDKey)
	o.removeFrom("data", corev1.ServiceAccountTokenKey, corev1.ServiceAccountRootCAKey, corev1.ServiceAccountNamespaceKey)
	return []string{"The cluster issues a new token for this Secret."}
}

var cleanClaim = dropAnnotations("pv.kubernetes.io/bind-completed", "pv.kubernetes.io/bound-by-controller", "pv.kubernetes.io/migrated-to",
	"volume.kubernetes.io/storage-provisioner", "volume.beta.kubernetes.io/storage-provisioner",
	"volume.kubernetes.io/selected-node", "volume.kubernetes.io/storage-resizer")

// cleanVolume leaves the volume reserved for a claim of the same name.
func cleanVolume(o fields, _ clientFields) []string {
	o.object("spec", "claimRef").remove("uid", "resourceVersion")
	o.object("metadata").removeFrom("annotations", "pv.kubernetes.io/bound-by-controller")
	return []string{"This restores only the record of the volume. Data that was erased does not come back."}
}

func cleanPod(o fields, set clientFields) []string {
	spec := o.object("spec")
	spec.remove("priority", "preemptionPolicy", "overhead", "ephemeralContainers")
	if !set.has("nodeName") {
		spec.remove("nodeName")
	}
	isToken := func(volume fields) bool { return strings.HasPrefix(volume.text("name"), "kube-api-access-") }
	spec.removeObjects("volumes", isToken)
	for _, container := range slices.Concat(spec.objects("initContainers"), spec.objects("containers")) {
		container.removeObjects("volumeMounts", isToken)
	}
	const defaultTolerationSeconds = int64(300)
	spec.removeObjects("tolerations", func(t fields) bool {
		return (t["key"] == corev1.TaintNodeNotReady || t["key"] == corev1.TaintNodeUnreachable) && t["tolerationSeconds"] == defaultTolerationSeconds
	})
	return nil
}

func cleanJob(o fields, _ clientFields) []string {
	spec := o.object("spec")
	if spec["manualSelector"] == true {
		return nil
	}
	spec.remove("selector")
	for _, meta := range []fields{o.object("metadata"), spec.object("template", "metadata")} {
		meta.removeFrom("labels", "controller-uid", "job-name", "batch.kubernetes.io/controller-uid", "batch.kubernetes.io/job-name")
	}
	return nil
}

func cleanStatefulSet(o fields, _ clientFields) []string {
	for _, claim := range o.object("spec").objects("volumeClaimTemplates") {
		claim.remove("status")
	}
	return nil
}

func cleanClusterRole(o fields, _ clientFields) []string {
	if o["aggregationRule"] != nil {
		o.remove("rules")
	}
	return nil
}
