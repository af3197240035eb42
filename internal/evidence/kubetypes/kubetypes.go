// Package kubetypes names the built-in resources of the Kubernetes API.
package kubetypes

import (
	"slices"
	"strings"
)

// A Type is a resource that every API server has.
type Type struct {
	Kind, Resource string
	Namespaced     bool
	ShortNames     string // separated by spaces
	Category       string
}

// Builtin lists the stable types that are stored in etcd, by API version. They are in the
// order of an API server's discovery, which decides the order of "kubectl get all".
var Builtin = []struct {
	APIVersion string
	Types      []Type
}{
	{"v1", []Type{
		{"ConfigMap", "configmaps", true, "cm", ""},
		{"Endpoints", "endpoints", true, "ep", ""},
		{"Event", "events", true, "ev", ""},
		{"LimitRange", "limitranges", true, "limits", ""},
		{"Namespace", "namespaces", false, "ns", ""},
		{"Node", "nodes", false, "no", ""},
		{"PersistentVolumeClaim", "persistentvolumeclaims", true, "pvc", ""},
		{"PersistentVolume", "persistentvolumes", false, "pv", ""},
		{"Pod", "pods", true, "po", "all"},
		{"PodTemplate", "podtemplates", true, "", ""},
		{"ReplicationController", "replicationcontrollers", true, "rc", "all"},
		{"ResourceQuota", "resourcequotas", true, "quota", ""},
		{"Secret", "secrets", true, "", ""},
		{"ServiceAccount", "serviceaccounts", true, "sa", ""},
		{"Service", "services", true, "svc", "all"},
	}},
	{"apiregistration.k8s.io/v1", []Type{{"APIService", "apiservices", false, "", "api-extensions"}}},
	{"apps/v1", []Type{
		{"ControllerRevision", "controllerrevisions", true, "", ""},
		{"DaemonSet", "daemonsets", true, "ds", "all"},
		{"Deployment", "deployments", true, "deploy", "all"},
		{"ReplicaSet", "replicasets", true, "rs", "all"},
		{"StatefulSet", "statefulsets", true, "sts", "all"},
	}},
	{"autoscaling/v2", []Type{{"HorizontalPodAutoscaler", "horizontalpodautoscalers", true, "hpa", "all"}}},
	{"batch/v1", []Type{
		{"CronJob", "cronjobs", true, "cj", "all"},
		{"Job", "jobs", true, "", "all"},
	}},
	{"certificates.k8s.io/v1", []Type{{"CertificateSigningRequest", "certificatesigningrequests", false, "csr", ""}}},
	{"networking.k8s.io/v1", []Type{
		{"IngressClass", "ingressclasses", false, "", ""},
		{"Ingress", "ingresses", true, "ing", ""},
		{"IPAddress", "ipaddresses", false, "ip", ""},
		{"NetworkPolicy", "networkpolicies", true, "netpol", ""},
		{"ServiceCIDR", "servicecidrs", false, "", ""},
	}},
	{"policy/v1", []Type{{"PodDisruptionBudget", "poddisruptionbudgets", true, "pdb", ""}}},
	{"rbac.authorization.k8s.io/v1", []Type{
		{"ClusterRoleBinding", "clusterrolebindings", false, "", ""},
		{"ClusterRole", "clusterroles", false, "", ""},
		{"RoleBinding", "rolebindings", true, "", ""},
		{"Role", "roles", true, "", ""},
	}},
	{"storage.k8s.io/v1", []Type{
		{"CSIDriver", "csidrivers", false, "", ""},
		{"CSINode", "csinodes", false, "", ""},
		{"CSIStorageCapacity", "csistoragecapacities", true, "", ""},
		{"StorageClass", "storageclasses", false, "sc", ""},
		{"VolumeAttachment", "volumeattachments", false, "", ""},
		{"VolumeAttributesClass", "volumeattributesclasses", false, "vac", ""},
	}},
	{"admissionregistration.k8s.io/v1", []Type{
		{"MutatingWebhookConfiguration", "mutatingwebhookconfigurations", false, "", "api-extensions"},
		{"ValidatingAdmissionPolicy", "validatingadmissionpolicies", false, "", "api-extensions"},
		{"ValidatingAdmissionPolicyBinding", "validatingadmissionpolicybindings", false, "", "api-extensions"},
		{"ValidatingWebhookConfiguration", "validatingwebhookconfigurations", false, "", "api-extensions"},
	}},
	{"apiextensions.k8s.io/v1", []Type{{"CustomResourceDefinition", "customresourcedefinitions", false, "crd crds", "api-extensions"}}},
	{"scheduling.k8s.io/v1", []Type{{"PriorityClass", "priorityclasses", false, "pc", ""}}},
	{"coordination.k8s.io/v1", []Type{{"Lease", "leases", true, "", ""}}},
	{"node.k8s.io/v1", []Type{{"RuntimeClass", "runtimeclasses", false, "", ""}}},
	{"discovery.k8s.io/v1", []Type{{"EndpointSlice", "endpointslices", true, "", ""}}},
	{"resource.k8s.io/v1", []Type{
		{"DeviceClass", "deviceclasses", false, "", ""},
		{"ResourceClaim", "resourceclaims", true, "", ""},
		{"ResourceClaimTemplate", "resourceclaimtemplates", true, "", ""},
		{"ResourceSlice", "resourceslices", false, "", ""},
	}},
	{"flowcontrol.apiserver.k8s.io/v1", []Type{
		{"FlowSchema", "flowschemas", false, "", ""},
		{"PriorityLevelConfiguration", "prioritylevelconfigurations", false, "", ""},
	}},
}

// Expand returns the built-in resource that has a short name, or else the name itself.
func Expand(short string) string {
	for _, g := range Builtin {
		for _, t := range g.Types {
			if slices.Contains(strings.Fields(t.ShortNames), short) {
				return t.Resource
			}
		}
	}
	return short
}
