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

// recreatedByOwner reports that an object is its controller's business: that controller
// exists, is exported, or is itself left out.
func (f *finder) recreatedByOwner(o *object) bool {
	ref := metav1.GetControllerOfNoCopy(&o.meta)
	if ref == nil {
		return false
	}
	// A StatefulSet adopts a claim of the right name. The one it would create is empty.
	if o.typ.Key == claimKey && ref.Kind == "StatefulSet" {
		return false
	}
	// A mirror pod shows a file on its node.
	if o.typ.Key == "pods" && ref.Kind == "Node" {
		return true
	}
	owner, ok := f.owner(o, *ref)
	return ok && f.manages(owner)
}

// generatedBy has the types whose names are that of their controller and a suffix.
var generatedBy = map[string]string{"replicasets": "deployments", "jobs": "cronjobs"}

func (f *finder) manages(owner *object) bool {
	if !f.gone(owner.identity) {
		return true
	}
	if owner.err != nil {
		// Pods outlast their ReplicaSet or Job on free pages.
		parent, end := f.byKey[generatedBy[owner.typ.Key]], strings.LastIndexByte(owner.name, '-')
		return parent != nil && end > 0 && f.manages(f.object(f.named(parent, owner.namespace, owner.name[:end])))
	}
	return f.omission(owner) != none || f.selects(owner.identity)
}

// liveOwners returns the owner references whose UIDs still exist. The garbage collector
// would delete an object with any other.
func (f *finder) liveOwners(o *object, refs []fields) (live []any) {
	for _, ref := range refs {
		owner, ok := f.owner(o, metav1.OwnerReference{APIVersion: ref.text("apiVersion"), Kind: ref.text("kind"), Name: ref.text("name")})
		if ok && owner.exists() && owner.newer == nil && string(owner.meta.UID) == ref.text("uid") && !f.gone(owner.identity) {
			live = append(live, ref)
		}
	}
	return live
}
