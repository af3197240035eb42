package objects

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
)

// Sample sizes keep the cost of judging workloads independent of the size of the cluster.
const (
	podSample   = 500
	sliceSample = 200
)

// WorkloadPods returns the pods outside the kube-* namespaces that are meant to keep
// running. In a large cluster they are a sample, and sampled is true.
func (s *Set) WorkloadPods() (pods List[corev1.Pod], sampled bool) {
	list := s.Store.TypeSample("pods", podSample)
	return each(s, "pods", list, typed[corev1.Pod], func(p *corev1.Pod) bool {
		return !strings.HasPrefix(p.Namespace, "kube-") && p.DeletionTimestamp == nil &&
			(p.Spec.RestartPolicy == corev1.RestartPolicyAlways || p.Spec.RestartPolicy == "") &&
			p.Status.Phase != corev1.PodSucceeded && p.Status.Phase != corev1.PodFailed
	}), len(list) < len(s.Store.TypeInFile("pods", "", nil))
}

// WorkloadSlices returns the non-empty EndpointSlices of Services outside the kube-*
// namespaces, without that of the API server. In a large cluster they are a sample, and
// sampled is true.
func (s *Set) WorkloadSlices() (slices List[discoveryv1.EndpointSlice], sampled bool) {
	list := s.Store.TypeSample("endpointslices", sliceSample)
	return each(s, "endpointslices", list, typed[discoveryv1.EndpointSlice], func(e *discoveryv1.EndpointSlice) bool {
		return !strings.HasPrefix(e.Namespace, "kube-") && len(e.Endpoints) > 0 && (e.Namespace != "default" || e.Name != "kubernetes")
	}), len(list) < len(s.Store.TypeInFile("endpointslices", "", nil))
}
