// Package podsettings describes a static pod of the control plane as named settings, so that pods can be
// compared, and a setting can be carried from one into another. A plan and the command that it runs
// on the node both use it.
package podsettings

import (
	"encoding/json"
	"maps"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"coldplane/bundle"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/model/config"
)

// Settings are values by name. A value may be masked.Unknown.
//
//	--FLAG          its value; those of a repeated flag are on a line each
//	env:NAME        its value
//	mount:PATH      the path on the host, followed by ",ro" if it is read-only
//	image           the image
//	FIELD           a field of the pod or its main container, in JSON: see fields
//	label:KEY       its value
//	annotation:KEY  its value
//	container:NAME  a further container, in JSON
//	volume:NAME     a volume that only those use, in JSON
type Settings map[string]string

// The beginnings of names, and the name of the image.
const (
	Flag       = "--"
	Env        = "env:"
	Mount      = "mount:"
	Image      = "image"
	label      = "label:"
	annotation = "annotation:"
	container  = "container:"
	volume     = "volume:"

	readOnly = ",ro"
)

// fields returns the places of the fields that people change by hand.
func fields(pod *corev1.Pod) map[string]any {
	main := &pod.Spec.Containers[0]
	return map[string]any{
		"resources": &main.Resources, "ports": &main.Ports, "securityContext": &main.SecurityContext,
		"livenessProbe": &main.LivenessProbe, "readinessProbe": &main.ReadinessProbe, "startupProbe": &main.StartupProbe,
		"podSecurityContext": &pod.Spec.SecurityContext, "hostAliases": &pod.Spec.HostAliases, "dnsConfig": &pod.Spec.DNSConfig,
		"dnsPolicy": &pod.Spec.DNSPolicy, "initContainers": &pod.Spec.InitContainers,
	}
}

// Of returns the settings of a pod whose first container is the component. It leaves out what the
// API server and the kubelet add to a mirror pod.
func Of(pod *corev1.Pod) Settings {
	pod = withoutDefaults(pod)
	main, s := pod.Spec.Containers[0], Settings{}
	s.addFlags(slices.Concat(main.Command, main.Args))
	if main.Image != "" {
		s[Image] = main.Image
	}
	for _, e := range main.Env {
		if e.ValueFrom == nil {
			s[Env+e.Name] = e.Value
		}
	}
	for _, v := range pod.Spec.Volumes {
		s.addVolume(main, v)
	}
	for name, place := range fields(pod) {
		if text := asJSON(place); !slices.Contains([]string{"null", "{}", `""`}, text) {
			s[name] = text
		}
	}
	for _, other := range pod.Spec.Containers[1:] {
		s[container+other.Name] = asJSON(other)
	}
	for key, value := range pod.Labels {
		s[label+key] = value
	}
	for key, value := range pod.Annotations {
		if !strings.HasPrefix(key, "kubernetes.io/config.") && !strings.HasPrefix(key, "kubeadm.kubernetes.io/") {
			s[annotation+key] = value
		}
	}
	return s
}

func (s Settings) addFlags(words []string) {
	for _, f := range config.ParseFlags(words, bundle.Ref{}) {
		name, value := Flag+f.Name, strings.TrimPrefix(masked.Value(Flag+f.Name+"="+f.Value), Flag+f.Name+"=")
		if f.Bare {
			value = "true"
		}
		if earlier, repeated := s[name]; repeated {
			value = earlier + "\n" + value
		}
		s[name] = value
	}
}

func (s Settings) addVolume(main corev1.Container, v corev1.Volume) {
	mounted := false
	for _, m := range main.VolumeMounts {
		if m.Name == v.Name && v.HostPath != nil {
			s[Mount+path.Clean(m.MountPath)], mounted = mountValue(path.Join(v.HostPath.Path, m.SubPath), m.ReadOnly), true
		}
	}
	if !mounted {
		s[volume+v.Name] = asJSON(v)
	}
}

func mountValue(host string, isReadOnly bool) string {
	if isReadOnly {
		return host + readOnly
	}
	return host
}

// HostPath is the path in the value of a mount.
func HostPath(value string) string { return strings.TrimSuffix(value, readOnly) }

func withoutDefaults(pod *corev1.Pod) *corev1.Pod {
	pod = pod.DeepCopy()
	if pod.Spec.DNSPolicy == corev1.DNSClusterFirst {
		pod.Spec.DNSPolicy = ""
	}
	main := &pod.Spec.Containers[0]
	for _, probe := range []*corev1.Probe{main.LivenessProbe, main.ReadinessProbe, main.StartupProbe} {
		if probe != nil && probe.SuccessThreshold == 1 {
			probe.SuccessThreshold = 0
		}
	}
	for i := range main.Ports {
		main.Ports[i].HostPort = 0 // the pod is on the host's network
	}
	return pod
}

func asJSON(v any) string {
	text, _ := json.Marshal(v) // the types of a pod always encode
	return string(text)
}

// Names returns the sorted names with a beginning, which may be empty.
func (s Settings) Names(prefix string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s)), func(name string) bool { return !strings.HasPrefix(name, prefix) })
}

// Known reports whether the input shows a value.
func Known(value string) bool { return !strings.Contains(value, masked.Unknown) }

// IsWiring reports a setting of a kind that a bundle keeps. The value of a flag may still be masked.
func IsWiring(name, value string) bool {
	kind, _ := split(name)
	isPlainProbe := strings.HasSuffix(name, "Probe") && !strings.Contains(value, `"httpHeaders"`) && !strings.Contains(value, `"exec"`)
	return kind == Flag || kind == Mount || name == Image || name == "resources" || isPlainProbe
}
