package etcddata

import (
	"maps"
	"slices"
	"strings"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
)

// This file tells what a control plane writes by itself, and would write again, from the changes of its users.
// An object whose metadata cannot be read is a user's.

// routine are the keys that a control plane writes again by itself.
var routine = []string{"leases/", "masterleases/", "peerserverleases/", "events/", "minions/", "csinodes/", "pods/kube-system/", "services/endpoints/", "endpointslices/", "ranges/"}

// collected are the keys that a control plane deletes again by itself.
var collected = []string{"pods/", "jobs/", "certificatesigningrequests/", "secrets/kube-system/bootstrap-token-", "secrets/kube-system/kubeadm-certs"}

// irreplaceable are the keys that would not get the same content again, whoever made them.
var irreplaceable = []string{"persistentvolume", "secrets/"}

// objectName returns a key without its prefix. ok is false unless it is that of an object which is not routine.
func objectName(s *etcdstore.Store, v etcdstore.Version) (name string, ok bool) {
	name, ok = strings.CutPrefix(v.Key, s.Prefix+"/")
	return name, ok && !hasPrefix(name, routine)
}

func hasPrefix(name string, prefixes []string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

func (c Content) head(v etcdstore.Version) (objects.Head, bool) {
	if v.Tombstone || v.Encrypted {
		return objects.Head{}, false
	}
	h, _, err := c.objects.HeadOf(v)
	return h, err == nil && h.UID != ""
}

// users are the entries of managedFields that are neither of Kubernetes' components nor of a status.
func users(h objects.Head) []objects.Manager {
	return slices.DeleteFunc(slices.Clone(h.Managers), func(m objects.Manager) bool { return m.System() || m.Subresource == "status" })
}

// generated reports an object that only the control plane has written, such as a ReplicaSet or the Job of a CronJob.
func (c Content) generated(name string, v etcdstore.Version) bool {
	if hasPrefix(name, irreplaceable) {
		return false
	}
	h, ok := c.head(v)
	return ok && len(users(h)) == 0 && slices.ContainsFunc(h.Managers, func(m objects.Manager) bool { return m.System() && m.Subresource == "" })
}

// onlyReconciled reports that two versions of an object differ only in their status, or in what a controller
// has written. It goes by the metadata, because a bundle has no values.
func (c Content) onlyReconciled(name string, v etcdstore.Version, other Content, theirs etcdstore.Version) bool {
	if strings.HasPrefix(name, "pods/") { // little but its status can change
		return true
	}
	a, readA := c.head(v)
	b, readB := other.head(theirs)
	if !readA || !readB || a.UID != b.UID || (a.Deleted == nil) != (b.Deleted == nil) || !maps.Equal(a.Labels, b.Labels) || !slices.Equal(users(a), users(b)) {
		return false
	}
	switch {
	case a.Generation != b.Generation: // the entry of kubectl scale has no time, so it looks the same after a second one
		return slices.ContainsFunc(a.Managers, func(m objects.Manager) bool { return m.System() && m.Subresource == "scale" })
	case a.Generation > 0:
		return a.Annotations == b.Annotations
	}
	// Removing a field leaves the time of a user's entry as it is, but makes the entry shorter.
	return !slices.Equal(a.Managers, b.Managers) && a.Managed-a.ManagedBySystem == b.Managed-b.ManagedBySystem
}
