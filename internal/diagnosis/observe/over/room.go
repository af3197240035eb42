package over

import (
	"slices"

	"coldplane/analyze/host"
	"coldplane/bundle/hostfacts"
)

// written are the directories in which the control plane, the kubelet and the runtime write by default.
var written = []string{"/", "/etc/kubernetes", "/run", "/var/lib/etcd", "/var/lib/containerd", "/var/lib/kubelet", "/var/lib/rancher", "/var/log/pods"}

// HasRoom reports that df shows room for a path, which may be "", and wherever else the control plane writes.
// Other file systems may be as full as they like. A mount that was not measured, such as NFS, shows nothing.
func HasRoom(mounts *host.List[hostfacts.Mount], path string) bool {
	return !slices.ContainsFunc(append([]string{path}, written...), func(path string) bool {
		m, _, known := host.Covering(mounts, path)
		return path != "" && (!known || m.Size == 0 || full(m))
	})
}

// full reports a file system on which the kubelet would evict pods (its defaults of evictionHard).
func full(m hostfacts.Mount) bool {
	image := m.FSType == "squashfs" || m.FSType == "iso9660"
	return !image && (m.Available < m.Size/10 || m.InodesFree < m.Inodes/20)
}
