package etcddata

import (
	"cmp"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcddir"
	"coldplane/analyze/etcdservice"
	"coldplane/analyze/kubeadm"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
)

// findUsers notes the directories of the process, the manifests and kubeadm-config.
func (a *Account) findUsers(c *analyze.Ctx) {
	if cfg := optional(running.Config, c); cfg != nil && !cfg.External() {
		a.Kubeadm = cfg.DataDir()
	}
	if m := optional(staticpod.Manifests, c); m != nil {
		parked := optional(staticpod.Parked, c)[staticpod.Etcd]
		own := cmp.Or(m.Component(staticpod.Etcd), parked)
		a.Manifest, a.Picked = own, cmp.Or(m.Rival(staticpod.Etcd), own)
		if a.DirOf(own) != a.Used {
			a.Manifest = a.Picked
		}
		a.Meant = a.meantBy(own)
	}
	var advertised staticpod.Flag
	if a.Manifest != nil {
		advertised, _ = a.Manifest.Setting("advertise-client-urls")
	} else if service := optional(etcdservice.OnNode, c); service != nil {
		advertised, _ = service.Setting("advertise-client-urls")
	}
	if !advertised.Dynamic {
		a.clientURLs = advertised.List()
	}
	// A directory that was renamed under the process keeps its lock, and the mount keeps the old name.
	seen := optional(etcddb.CollectedOn, c)
	if a.Running = first(a.Dirs, func(d *Dir) bool { return seen.Locked(d.Dir) && (d.InUse || a.servedHere(d)) }); a.Running == nil {
		a.Running = a.At(mountedDataDir(optional(cri.OnNode, c)))
	}
}

// DirOf returns the directory on the host of a pod, which may be nil; or nil.
func (a *Account) DirOf(pod *staticpod.Pod) *Dir {
	if pod == nil {
		return nil
	}
	dir, _ := etcddir.HostPaths(pod)
	return a.At(dir)
}

// meantBy returns the unused directory that a pod, which may be nil, names on the host, or mistakes for a path of the host.
func (a *Account) meantBy(pod *staticpod.Pod) *Dir {
	if pod == nil {
		return nil
	}
	onHost, _ := etcddir.HostPaths(pod)
	flag, _ := pod.Setting("data-dir")
	volume := a.Volume()
	for _, named := range []string{onHost, flag.Value, volume.Inside, volume.Host} {
		// What kubeadm wrote shows no intent.
		if d := a.At(named); d != nil && d != a.Used && d.Member() && named != cmp.Or(a.Kubeadm, kubeadm.DefaultDataDir) {
			return d
		}
	}
	return nil
}

// mountedDataDir is the host path behind --data-dir of etcd's running container, or "".
func mountedDataDir(runtime *cri.View) string {
	if runtime == nil {
		return ""
	}
	for _, c := range runtime.Of(staticpod.Etcd) {
		if c.State == cri.Running && c.Namespace == "kube-system" {
			return etcddir.MountedBy(c)
		}
	}
	return ""
}

// A Volume is a directory of the host that etcd's container can write to, as each of them names it.
type Volume struct{ Inside, Host string }

// Volume is the way out of etcd's container for a file such as a snapshot. It is zero if there is none.
// Without a manifest, it is the one that kubeadm writes.
func (a *Account) Volume() Volume {
	pod := a.Manifest
	if pod == nil {
		dir := cmp.Or(a.Kubeadm, kubeadm.DefaultDataDir)
		return Volume{dir, dir}
	}
	flag, _ := pod.Setting("data-dir")
	candidates := []string{flag.Value}
	for _, m := range pod.Spec.Containers[pod.Main()].VolumeMounts {
		candidates = append(candidates, m.MountPath)
	}
	for _, dir := range candidates {
		if m := pod.Resolve(pod.Main(), dir); m.Kind == staticpod.Host && !m.ReadOnly {
			if dir == flag.Value && a.Running != nil {
				return Volume{dir, a.Running.Path}
			}
			return Volume{dir, m.HostPath}
		}
	}
	return Volume{}
}
