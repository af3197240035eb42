package podcheck

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
)

// A User is who a container runs as.
type User struct {
	ID      int64 // -1 for the image's
	groups  []int64
	NonRoot bool
}

// UserOf combines the security contexts of a pod and of its container. Each may be nil.
func UserOf(pod *corev1.PodSecurityContext, container *corev1.SecurityContext) User {
	shared, own := ptr.Deref(pod, corev1.PodSecurityContext{}), ptr.Deref(container, corev1.SecurityContext{})
	return User{ID: ptr.Deref(cmp.Or(own.RunAsUser, shared.RunAsUser), -1), NonRoot: ptr.Deref(cmp.Or(own.RunAsNonRoot, shared.RunAsNonRoot), false),
		groups: append([]int64{ptr.Deref(cmp.Or(own.RunAsGroup, shared.RunAsGroup), 0), ptr.Deref(shared.FSGroup, -1)}, shared.SupplementalGroups...)}
}

// CannotRead judges only root's files, because a copy may have lost other owners.
func (u User) CannotRead(f *bundle.File) bool {
	return u.ID > 0 && f.UID == 0 && f.Mode&0o004 == 0 && (f.Mode&0o040 == 0 || !slices.Contains(u.groups, int64(f.GID)))
}

// ForbiddenRoot reports a container that must not run as root, and would. Kubernetes' own images do unless they are told otherwise.
func (u User) ForbiddenRoot(upstream bool) bool {
	return u.NonRoot && (u.ID == 0 || u.ID < 0 && upstream)
}

var memoryLimit = lazyregexp.New(`^(?:off|\d+(?:B|[KMGT]iB)?|.*\$.*|)$`)

// leastMemory is the lowest limit that container runtimes accept.
const leastMemory = 6 << 20

// Obstacle says why the container of a valid pod would not start, or returns "". upstream says that its image is Kubernetes' own,
// and preserved that the files have the attributes that they had on the node.
func Obstacle(n *bundle.Node, pod *staticpod.Pod, upstream, preserved bool) (why msg.Text, at bundle.Ref) {
	c := pod.Spec.Containers[pod.Main()]
	field := func(name string) bundle.Ref { return pod.Ref(fmt.Sprintf("/spec/containers/%d/%s", pod.Main(), name)) }
	user := UserOf(pod.Spec.SecurityContext, c.SecurityContext)
	if user.ForbiddenRoot(upstream) {
		return msg.Text("It has runAsNonRoot, but would run as root."), field("securityContext")
	}
	for _, use := range pod.Files() {
		if f, err := n.Stat(use.Mount.HostPath); preserved && use.Start && use.Mount.Kind == staticpod.Host && err == nil && user.CannotRead(f) {
			return msg.Sprintf("It runs as user %d, who cannot read %s.", user.ID, use.Mount.HostPath), field("securityContext")
		}
	}
	if limit := c.Resources.Limits.Memory(); !limit.IsZero() && limit.Value() < leastMemory {
		return msg.Sprintf("Its memory limit of %s is less than 6Mi.", limit.String()), field("resources")
	}
	if slices.ContainsFunc(c.Env, func(e corev1.EnvVar) bool {
		return e.Name == "GOMEMLIMIT" && !masked.Possibly(pod.File(), e.Value) && !memoryLimit.MatchString(e.Value)
	}) {
		return msg.Text("GOMEMLIMIT takes a whole number with the unit B, KiB, MiB or GiB."), field("env")
	}
	return "", bundle.Ref{}
}
