package objectlist

import (
	"slices"
	"strings"
)

// keyNames are the resources that have another name in etcd keys.
var keyNames = map[string]string{"nodes": "minions", "replicationcontrollers": "controllers", "services": "services/specs",
	"endpoints": "services/endpoints", "ingresses": "ingress", "podsecuritypolicies": "podsecuritypolicy"}

// builtinGroups are the API groups with a dot in their name that etcd keys leave out.
var builtinGroups = strings.Fields(`admissionregistration.k8s.io certificates.k8s.io coordination.k8s.io discovery.k8s.io flowcontrol.apiserver.k8s.io
	networking.k8s.io node.k8s.io rbac.authorization.k8s.io resource.k8s.io scheduling.k8s.io storage.k8s.io`)

// TypeOf names the type of an object as its etcd key does: "pods", "minions", "example.com/widgets".
func TypeOf(apiVersion, kind string) string {
	res := strings.ToLower(kind)
	switch n := len(res); {
	case res == "endpoints":
	case strings.HasSuffix(res, "s"), strings.HasSuffix(res, "x"), strings.HasSuffix(res, "ch"):
		res += "es"
	case n > 1 && res[n-1] == 'y' && !strings.ContainsRune("aeiou", rune(res[n-2])):
		res = res[:n-1] + "ies"
	default:
		res += "s"
	}
	if group, _, ok := strings.Cut(apiVersion, "/"); ok && strings.Contains(group, ".") && !slices.Contains(builtinGroups, group) {
		return group + "/" + res
	}
	if name, ok := keyNames[res]; ok {
		return name
	}
	return res
}

// A Kind is an apiVersion and a kind.
type Kind struct{ APIVersion, Kind string }

// kinds are those that tools write without saying what they are, by API version.
var kinds = map[string]string{
	"v1": `Node Namespace Pod Event Service Endpoints ConfigMap Secret ServiceAccount PersistentVolume PersistentVolumeClaim
		ReplicationController LimitRange ResourceQuota`,
	"apps/v1":                         "Deployment DaemonSet ReplicaSet StatefulSet",
	"batch/v1":                        "Job CronJob",
	"policy/v1":                       "PodDisruptionBudget",
	"coordination.k8s.io/v1":          "Lease",
	"discovery.k8s.io/v1":             "EndpointSlice",
	"storage.k8s.io/v1":               "StorageClass",
	"certificates.k8s.io/v1":          "CertificateSigningRequest",
	"rbac.authorization.k8s.io/v1":    "Role RoleBinding ClusterRole ClusterRoleBinding",
	"admissionregistration.k8s.io/v1": "ValidatingWebhookConfiguration MutatingWebhookConfiguration",
	"apiregistration.k8s.io/v1":       "APIService",
	"apiextensions.k8s.io/v1":         "CustomResourceDefinition",
}

// kindNamed returns the kind that a file or directory is named after: "pods", "node",
// "custom-resource-definitions". group is empty where the path names none.
func kindNamed(group, name string) Kind {
	name = strings.ReplaceAll(name, "-", "")
	for version, list := range kinds {
		if group != "" && !strings.HasPrefix(version, group+"/") && (group != "core" || version != "v1") {
			continue
		}
		for kind := range strings.FieldsSeq(list) {
			if len(name) >= len(kind) && strings.EqualFold(name[:len(kind)], kind) && slices.Contains([]string{"", "s", "es"}, name[len(kind):]) {
				return Kind{version, kind}
			}
		}
	}
	return Kind{}
}

// ClusterScoped reports whether a kind that a path names has no namespace.
func (k Kind) ClusterScoped() bool {
	return strings.HasPrefix(k.Kind, "Cluster") || strings.HasSuffix(k.Kind, "WebhookConfiguration") ||
		slices.Contains([]string{"Node", "Namespace", "PersistentVolume", "StorageClass", "CertificateSigningRequest", "APIService", "CustomResourceDefinition"}, k.Kind)
}
