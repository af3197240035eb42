package hav

import (
	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/objects"
	"coldplane/bundle"
)

// readPods are the pods of the store. One that cannot be decoded leaves the question open.
func readPods(p *analyze.Pass, set *objects.Set) []objects.Object[corev1.Pod] {
	pods := set.Pods()
	if pods.Failed > 0 {
		p.Unknown(bundle.KindStore, nil, pods.Reason(), pods.Unread("pods"))
	}
	return pods.Items
}
