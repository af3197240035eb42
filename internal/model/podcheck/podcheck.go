// Package podcheck says why a static pod would not start. Kubernetes does not publish its validation of pods,
// so this has the parts that an edit can break. testdata/examples.txt compares them with the real one.
package podcheck

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"coldplane/internal/evidence/masked"
)

// Refusal says why the kubelet would refuse a pod, or returns nil.
func Refusal(pod *corev1.Pod) error {
	for _, key := range slices.Sorted(maps.Keys(pod.Labels)) {
		if value := pod.Labels[key]; !qualified(key) || value != masked.Unknown && len(validation.IsValidLabelValue(value)) > 0 {
			return fmt.Errorf("the label %q is invalid", key)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(pod.Annotations)) {
		if !qualified(strings.ToLower(key)) {
			return fmt.Errorf("the annotation %q has an invalid name", key)
		}
	}
	if name, ok := twice(pod.Spec.Volumes, func(v corev1.Volume) string { return v.Name }); ok {
		return fmt.Errorf("the volume %q is there twice", name)
	}
	for _, v := range pod.Spec.Volumes {
		if !strings.Contains(v.Name, masked.Unknown) && len(validation.IsDNS1123Label(v.Name)) > 0 {
			return fmt.Errorf("the volume %q has an invalid name", v.Name)
		}
	}
	all := slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers)
	if name, ok := twice(all, func(c corev1.Container) string { return c.Name }); ok {
		return fmt.Errorf("the container %q is there twice", name)
	}
	for _, c := range all {
		if c.Image == "" {
			return fmt.Errorf("the container %q has no image", c.Name)
		}
		if at, ok := twice(c.VolumeMounts, func(m corev1.VolumeMount) string { return m.MountPath }); ok {
			return fmt.Errorf("%s is mounted twice", at)
		}
		for _, p := range []*corev1.Probe{c.StartupProbe, c.LivenessProbe, c.ReadinessProbe} {
			if p != nil && alternatives(p.ProbeHandler) > 1 {
				return fmt.Errorf("a probe of the container %q has two handlers", c.Name)
			}
		}
		for _, resource := range slices.Sorted(maps.Keys(c.Resources.Limits)) {
			if request, limit := c.Resources.Requests[resource], c.Resources.Limits[resource]; request.Cmp(limit) > 0 {
				return fmt.Errorf("the %s request of %s is above its limit of %s", resource, &request, &limit)
			}
		}
	}
	var v validator
	v.spec(&pod.Spec)
	return v.first
}

func qualified(name string) bool { return len(validation.IsQualifiedName(name)) == 0 }

// twice returns the first key that two items share.
func twice[T any](items []T, key func(T) string) (string, bool) {
	seen := map[string]bool{}
	for _, item := range items {
		if seen[key(item)] && !strings.Contains(key(item), masked.Unknown) {
			return key(item), true
		}
		seen[key(item)] = true
	}
	return "", false
}
