//go:build linux

package rehearse

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
)

// security is what the security contexts of a pod mean for one container.
type security struct {
	user                  int64 // -1 for the image's
	groups                []int64
	nonRoot, readOnlyRoot bool
	untried               []any // what the sandbox does not apply, or only in part
}

func (c *container) security() security { return c.securityOf(&c.pod.Pod) }

func (c *container) securityOf(pod *corev1.Pod) security {
	shared, own := ptr.Deref(pod.Spec.SecurityContext, corev1.PodSecurityContext{}), corev1.SecurityContext{}
	for _, spec := range pod.Spec.Containers {
		if spec.Name == c.pod.Spec.Containers[c.pod.Main()].Name {
			own = ptr.Deref(spec.SecurityContext, own)
		}
	}
	s := security{user: ptr.Deref(cmp.Or(own.RunAsUser, shared.RunAsUser), -1), nonRoot: ptr.Deref(cmp.Or(own.RunAsNonRoot, shared.RunAsNonRoot), false), readOnlyRoot: ptr.Deref(own.ReadOnlyRootFilesystem, false),
		groups: append([]int64{ptr.Deref(cmp.Or(own.RunAsGroup, shared.RunAsGroup), 0), ptr.Deref(shared.FSGroup, -1)}, shared.SupplementalGroups...)}
	note := func(set bool, value any) {
		if set {
			s.untried = append(s.untried, value)
		}
	}
	seccomp, apparmor := cmp.Or(own.SeccompProfile, shared.SeccompProfile), cmp.Or(own.AppArmorProfile, shared.AppArmorProfile)
	note(s.user > 0 || s.nonRoot, s.user)
	note(shared.Sysctls != nil, shared.Sysctls)
	note(seccomp != nil && seccomp.LocalhostProfile != nil, seccomp)
	note(apparmor != nil, apparmor)
	note(own.SELinuxOptions != nil || shared.SELinuxOptions != nil, cmp.Or(own.SELinuxOptions, shared.SELinuxOptions))
	// The sandbox has no capabilities either. But the API server's file may have one in its image, and etcd's data may be another user's.
	note(own.Capabilities != nil && own.Capabilities.Drop != nil && (c.name == staticpod.APIServer || c.name == staticpod.Etcd), own.Capabilities)
	return s
}

// forbids reports that the pod is given a new user who cannot read a file. Only root's files count, because a copy may have lost other owners.
func (c *container) forbids(f *bundle.File) bool {
	s, before := c.security(), c.before()
	if s.user <= 0 || f.UID != 0 || before == nil || c.securityOf(before).user == s.user {
		return false
	}
	return f.Mode&0o004 == 0 && (f.Mode&0o040 == 0 || !slices.Contains(s.groups, int64(f.GID)))
}

// checkUser fails a pod that must not run as root, and would. Kubernetes' own images do unless they are told otherwise.
func (c *container) checkUser() {
	versions, _ := running.OnNode.Get(c.facts) // nil has none
	if s, v := c.security(), versions.Of(c.name); s.nonRoot && (s.user == 0 || s.user < 0 && v != nil && !v.Vendor) {
		c.step.fail(c.at("securityContext"), "The kubelet does not start %s, because it has runAsNonRoot and would run as root.", c.name)
	}
}
