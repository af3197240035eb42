package distro

import "coldplane/internal/text/lazyregexp"

// PatchDirs are where people keep the directory that they give to kubeadm's --patches.
var PatchDirs = []string{
	"/etc/kubernetes/patches", "/etc/kubernetes/kubeadm-patches", "/etc/kubernetes/kubeadm/patches", "/etc/kubeadm/patches",
	"/etc/kubernetes/patch", "/var/lib/kubeadm/patches", "/root/patches", "/root/kubeadm-patches",
}

// KubeletPatch is the target of a patch for the kubelet's configuration.
const KubeletPatch = "kubeletconfiguration"

// patchName is TARGET[SUFFIX][+TYPE]. kubeadm ignores what follows, up to the extension (cmd/kubeadm/app/util/patches).
var patchName = lazyregexp.New(`^(etcd|kube-apiserver|kube-controller-manager|kube-scheduler|kubeletconfiguration|corednsdeployment)[^.+\n]*(\+(?:json|merge|strategic)?)?.*\.(?:json|yaml)$`)

// The types of patches. kubeadm fails on a name with NoPatchType.
const (
	JSONPatch   = "+json"
	MergePatch  = "+merge"
	NoPatchType = "+"
)

// MaxPatchDepth is how many levels of subdirectories are searched for patches.
const MaxPatchDepth = 12

// Patch returns the target and the type that a file's name states. The target is "" if kubeadm ignores the file.
func Patch(name string) (target, kind string) {
	if m := patchName.FindStringSubmatch(name); m != nil {
		return m[1], m[2]
	}
	return "", ""
}
