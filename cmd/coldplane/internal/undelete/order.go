package undelete

import (
	"slices"

	"coldplane/cmd/coldplane/internal/get/resources"
)

// first are the types that others need, in the order of creation.
var first = []string{
	namespaceKey, crdKey,
	"priorityclasses", "runtimeclasses", "storageclasses", "volumeattributesclasses", "csidrivers", "ingressclasses", "prioritylevelconfigurations",
	accountKey, "clusterroles", "roles", "clusterrolebindings", "rolebindings", secretKey, "configmaps",
	"networkpolicies", // no pod runs without them
	volumeKey, claimKey, serviceKey,
}

// last are the types that could refuse later objects, or break discovery until their pods run.
var last = []string{
	"limitranges", "resourcequotas", "apiregistration.k8s.io/apiservices",
	"mutatingadmissionpolicies", "mutatingadmissionpolicybindings", "validatingadmissionpolicies", "validatingadmissionpolicybindings",
	"mutatingwebhookconfigurations", "validatingwebhookconfigurations",
}

// rank orders the types of an export.
func rank(t *resources.Type) int {
	if i := slices.Index(first, t.Key); i >= 0 {
		return i - len(first)
	}
	return slices.Index(last, t.Key) + 1
}
