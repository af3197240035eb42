package podcheck

import (
	"fmt"
	"path"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/utils/ptr"

	"coldplane/internal/evidence/masked"
)

// A validator keeps the first demand that a pod does not meet.
type validator struct{ first error }

func (v *validator) demand(met bool, format string, args ...any) {
	if !met && v.first == nil {
		v.first = fmt.Errorf(format, args...)
	}
}

func unknown(value string) bool { return strings.Contains(value, masked.Unknown) }

func oneOf[T ~string](v *validator, field string, value T, words ...string) {
	v.demand(value == "" || unknown(string(value)) || slices.Contains(words, string(value)), "%s must be one of %s", field, strings.Join(words, ", "))
}

// alternatives counts the members of a union, such as a VolumeSource, that are set.
func alternatives(union any) (n int) {
	fields := reflect.ValueOf(union)
	for i := range fields.NumField() {
		if !fields.Field(i).IsZero() {
			n++
		}
	}
	return n
}

func (v *validator) spec(s *corev1.PodSpec) {
	oneOf(v, "restartPolicy", s.RestartPolicy, "Always", "OnFailure", "Never")
	oneOf(v, "dnsPolicy", s.DNSPolicy, "ClusterFirstWithHostNet", "ClusterFirst", "Default", "None")
	addresses := slices.Clone(ptr.Deref(s.DNSConfig, corev1.PodDNSConfig{}).Nameservers)
	v.demand(s.DNSPolicy != corev1.DNSNone || len(addresses) > 0, "dnsPolicy None needs dnsConfig.nameservers")
	v.demand(len(addresses) <= 3, "dnsConfig takes at most three nameservers")
	for _, alias := range s.HostAliases {
		addresses = append(addresses, alias.IP)
	}
	for _, a := range addresses {
		v.demand(unknown(a) || validation.IsValidIPForLegacyField(nil, a, false, nil) == nil, "hostAliases and nameservers take only IP addresses")
	}
	for _, t := range s.Tolerations {
		oneOf(v, "the effect of a toleration", t.Effect, "NoSchedule", "PreferNoSchedule", "NoExecute")
		exists := t.Operator == corev1.TolerationOpExists
		v.demand(unknown(string(t.Operator)) || exists && t.Value == "" || !exists && t.Key != "", "a toleration needs a key, or the operator Exists and no value")
	}
	for _, volume := range s.Volumes {
		v.demand(alternatives(volume.VolumeSource) < 2, "the volume %q has two sources", volume.Name)
		if h := volume.HostPath; h != nil {
			v.demand(h.Path != "" && !strings.Contains(h.Path, "/../"), "the volume %q needs a path without \"..\"", volume.Name)
			oneOf(v, "hostPath.type", ptr.Deref(h.Type, ""), "DirectoryOrCreate", "Directory", "FileOrCreate", "File", "Socket", "CharDevice", "BlockDevice")
		}
	}
	if c := s.SecurityContext; c != nil {
		v.seccomp(c.SeccompProfile)
		for _, sysctl := range c.Sysctls {
			v.demand(!s.HostNetwork || !strings.HasPrefix(sysctl.Name, "net."), "a pod with hostNetwork cannot set %s", sysctl.Name)
		}
	}
	for _, c := range slices.Concat(s.InitContainers, s.Containers) {
		v.container(&c, s.HostNetwork)
	}
}

func (v *validator) container(c *corev1.Container, hostNetwork bool) {
	oneOf(v, "imagePullPolicy", c.ImagePullPolicy, "Always", "IfNotPresent", "Never")
	oneOf(v, "terminationMessagePolicy", c.TerminationMessagePolicy, "File", "FallbackToLogsOnError")
	for _, p := range c.Ports {
		oneOf(v, "the protocol of a port", p.Protocol, "TCP", "UDP", "SCTP")
		v.demand(p.Name == "" || unknown(p.Name) || validation.IsValidPortName(p.Name) == nil, "the port %q has an invalid name", p.Name)
		v.demand(!hostNetwork || p.HostPort == 0 || p.HostPort == p.ContainerPort, "with hostNetwork, hostPort must equal containerPort")
	}
	for _, e := range c.Env {
		v.demand(e.Name != "" && !strings.Contains(e.Name, "="), "a variable needs a name without \"=\"")
		v.demand(e.Value == "" || e.ValueFrom == nil, "%s has both value and valueFrom", e.Name)
	}
	for _, list := range []corev1.ResourceList{c.Resources.Requests, c.Resources.Limits} {
		for name := range list {
			if !strings.Contains(string(name), "/") && !strings.HasPrefix(string(name), corev1.ResourceHugePagesPrefix) {
				oneOf(v, "a resource", name, "cpu", "memory", "ephemeral-storage")
			}
		}
	}
	security := ptr.Deref(c.SecurityContext, corev1.SecurityContext{})
	privileged := ptr.Deref(security.Privileged, false)
	v.seccomp(security.SeccompProfile)
	v.demand(!privileged || ptr.Deref(security.AllowPrivilegeEscalation, true), "a privileged container cannot forbid privilege escalation")
	for _, m := range c.VolumeMounts {
		v.demand(m.MountPath != "" && !path.IsAbs(m.SubPath), "the mount %q needs a mountPath, and its subPath must be relative", m.Name)
		v.demand(privileged || ptr.Deref(m.MountPropagation, "") != corev1.MountPropagationBidirectional, "Bidirectional propagation needs a privileged container")
	}
	for _, p := range []*corev1.Probe{c.StartupProbe, c.LivenessProbe, c.ReadinessProbe} {
		if p == nil {
			continue
		}
		v.demand(alternatives(p.ProbeHandler) > 0, "a probe of the container %q has no handler", c.Name)
		v.demand(p == c.ReadinessProbe || p.SuccessThreshold <= 1, "only a readinessProbe takes a successThreshold above 1")
		v.demand(p != c.ReadinessProbe || p.TerminationGracePeriodSeconds == nil, "a readinessProbe takes no terminationGracePeriodSeconds")
		if get := p.HTTPGet; get != nil {
			oneOf(v, "the scheme of a probe", get.Scheme, "HTTP", "HTTPS")
			v.demand(get.Port.Type == intstr.Int || unknown(get.Port.StrVal) || validation.IsValidPortName(get.Port.StrVal) == nil, "the port of a probe must be a name, or a number without quotes")
		}
	}
}

func (v *validator) seccomp(p *corev1.SeccompProfile) {
	if p != nil && !unknown(string(p.Type)) {
		oneOf(v, "seccompProfile.type", p.Type, "RuntimeDefault", "Localhost", "Unconfined")
		v.demand((p.Type == corev1.SeccompProfileTypeLocalhost) == (p.LocalhostProfile != nil), "the seccomp type Localhost and localhostProfile need each other")
	}
}
