package cri

import (
	"slices"
	"strings"
)

var controlPlane = []string{"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"}

// Tenant reports whether a container bears a name of the control plane's in a
// namespace of somebody else: his own etcd or API server, as virtual clusters have.
func Tenant(namespace, name string) bool {
	switch {
	case namespace == "", namespace == "kube-system", strings.HasPrefix(namespace, "openshift-"):
		return false
	}
	return slices.Contains(controlPlane, name)
}

// AddOn reports whether a container that is named like a control plane component belongs to a pod
// of another program, as an add-on's own etcd in kube-system does. The API server gives a pod a UUID,
// and the kubelet gives a static pod a hash.
func AddOn(pod, podUID, name string) bool {
	return slices.Contains(controlPlane, name) && pod != "" && !strings.HasPrefix(pod, name) && strings.Count(podUID, "-") == 4
}
