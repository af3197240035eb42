//go:build linux

package rehearse

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/podcheck"
)

// security is what the security contexts of a pod mean for one container.
type security struct {
	podcheck.User
	readOnlyRoot bool
	untried      []any // what the sandbox does not apply, or only in part
}

func (c *container) security() security { return c.securityOf(&c.pod.Pod) }

func (c *container) securityOf(pod *corev1.Pod) security {
	shared, own := ptr.Deref(pod.Spec.SecurityContext, corev1.PodSecurityContext{}), corev1.SecurityContext{}
	for _, spec := range pod.Spec.Containers {
		if spec.Name == c.pod.Spec.Containers[c.pod.Main()].Name {
			own = ptr.Deref(spec.SecurityContext, own)
		}
	}
	s := security{User: podcheck.UserOf(&shared, &own), readOnlyRoot: ptr.Deref(own.ReadOnlyRootFilesystem, false)}
	note := func(set bool, value any) {
		if set {
			s.untried = append(s.untried, value)
		}
	}
	seccomp, apparmor := cmp.Or(own.SeccompProfile, shared.SeccompProfile), cmp.Or(own.AppArmorProfile, shared.AppArmorProfile)
	note(s.ID > 0 || s.NonRoot, s.ID)
	note(shared.Sysctls != nil, shared.Sysctls)
	note(seccomp != nil && seccomp.LocalhostProfile != nil, seccomp)
	note(apparmor != nil, apparmor)
	note(own.SELinuxOptions != nil || shared.SELinuxOptions != nil, cmp.Or(own.SELinuxOptions, shared.SELinuxOptions))
	// The sandbox has no capabilities either. But the API server's file may have one in its image, and etcd's data may be another user's.
	note(own.Capabilities != nil && own.Capabilities.Drop != nil && (c.name == staticpod.APIServer || c.name == staticpod.Etcd), own.Capabilities)
	return s
}

// forbids reports that the pod is given a new user who cannot read a file.
func (c *container) forbids(f *bundle.File) bool {
	s, before := c.security(), c.before()
	return before != nil && c.securityOf(before).ID != s.ID && s.CannotRead(f)
}

// checkUser fails a pod that must not run as root, and would.
func (c *container) checkUser() {
	versions, _ := running.OnNode.Get(c.facts) // nil has none
	if v := versions.Of(c.name); c.security().ForbiddenRoot(v != nil && !v.Vendor) {
		c.step.fail(c.at("securityContext"), "The kubelet does not start %s, because it has runAsNonRoot and would run as root.", c.name)
	}
}
