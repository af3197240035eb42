package undelete

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"coldplane/cmd/coldplane/internal/get/resources"
)

// ephemeralKeys are the types that only record what components are doing.
var ephemeralKeys = []string{
	"events", "leases", "leasecandidates", "ipaddresses", "certificatesigningrequests", "podcertificaterequests",
	"csinodes", "csistoragecapacities", "volumeattachments", "resourceslices", "storageversions",
}

func isEphemeral(t *resources.Type) bool { return slices.Contains(ephemeralKeys, t.Key) }

// publishedByCluster reports that the control plane writes an object without being its owner.
func (f *finder) publishedByCluster(o *object) bool {
	switch o.typ.Key {
	case "configmaps":
		return o.name == "kube-root-ca.crt"
	case accountKey:
		return o.name == "default"
	case "apiregistration.k8s.io/apiservices":
		return o.meta.Labels["kube-aggregator.kubernetes.io/automanaged"] != ""
	case "endpointslices":
		manager := o.meta.Labels[discoveryv1.LabelManagedBy]
		return manager == "endpointslice-controller.k8s.io" || manager == "endpointslicemirroring-controller.k8s.io"
	case endpointsKey:
		service, ok := decodeAs[corev1.Service](f, f.object(f.named(f.byKey[serviceKey], o.namespace, o.name)))
		return ok && len(service.Spec.Selector) > 0 || !ok && o.meta.Labels["endpoints.kubernetes.io/managed-by"] == "endpoint-controller"
	}
	return false
}

// owner returns the object that has the name of an owner now, or last had it.
func (f *finder) owner(of *object, ref metav1.OwnerReference) (*object, bool) {
	t := f.byKind[schema.FromAPIVersionAndKind(ref.APIVersion, ref.Kind).GroupKind()]
	if t == nil || ref.Kind == "" {
		return nil, false
	}
	return f.object(f.named(t, of.namespace, ref.Name)), true
}

// creates has the types that the built-in controller of each type makes from its spec. An operator
// may make empty or different objects, and so does a StatefulSet with its claims.
var creates = map[string][]string{
	"deployments":  {"replicasets"},
	"replicasets":  {podKey},
	"controllers":  {podKey},
	"statefulsets": {podKey, "controllerrevisions"},
	"daemonsets":   {podKey, "controllerrevisions"},
	"cronjobs":     {jobKey},
	jobKey:         {podKey},
	podKey:         {"resourceclaims"},
}

// omissionByOwner says whether an object is left to a built-in controller.
func (f *finder) omissionByOwner(o *object) omission {
	ref := metav1.GetControllerOfNoCopy(&o.meta)
	if ref == nil {
		return none
	}
	// A mirror pod shows a file on its node.
	if o.typ.Key == podKey && ref.APIVersion == "v1" && ref.Kind == "Node" {
		return recreated
	}
	if owner, ok := f.owner(o, *ref); ok && slices.Contains(creates[owner.typ.Key], o.typ.Key) {
		return f.omissionOfDependents(owner)
	}
	return none
}

// generatedBy has the types whose names are that of their controller and a suffix.
var generatedBy = map[string]string{"replicasets": "deployments", jobKey: "cronjobs"}

// omissionOfDependents is none for an owner that is lost or not asked for.
func (f *finder) omissionOfDependents(owner *object) omission {
	if !f.gone(owner.identity) {
		return recreated
	}
	if _, err := f.content(owner); err != nil {
		// Pods outlast their ReplicaSet or Job on free pages.
		parent, end := f.byKey[generatedBy[owner.typ.Key]], strings.LastIndexByte(owner.name, '-')
		if parent == nil || end <= 0 {
			return none
		}
		return f.omissionOfDependents(f.object(f.named(parent, owner.namespace, owner.name[:end])))
	}
	switch why := f.omission(owner); {
	case why == recreated, why == none && f.selects(owner.identity):
		return recreated
	case why != none:
		return ownerLeftOut
	}
	return none
}

// liveOwners returns the owner references whose UIDs still exist. The garbage collector
// would delete an object with any other. A backup does not show which those are.
func (f *finder) liveOwners(o *object, refs []fields) (live []any) {
	for _, ref := range refs {
		owner, ok := f.owner(o, metav1.OwnerReference{APIVersion: ref.text("apiVersion"), Kind: ref.text("kind"), Name: ref.text("name")})
		if ok && !f.FromBackup && owner.exists() && owner.newer == nil && string(owner.meta.UID) == ref.text("uid") && !f.gone(owner.identity) {
			live = append(live, ref)
		}
	}
	return live
}
