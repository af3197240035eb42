package distro

import "coldplane/internal/text/lazyregexp"

// PatchDirs are where people keep the directory that they give to kubeadm's --patches.
var PatchDirs = []string{
	"/etc/kubernetes/patches", "/etc/kubernetes/kubeadm-patches", "/etc/kubernetes/kubeadm/patches", "/etc/kubeadm/patches",
	"/etc/kubernetes/patch", "/var/lib/kubeadm/patches", "/root/patches", "/root/kubeadm-patches",
}

// KubeletPatch is the target of a patch for the kubelet's configuration.
const KubeletPatch = "kubeletconfiguration"

// patchName is TARGET[SUFFIX][+TYPE].EXTENSION (cmd/kubeadm/app/util/patches).
var patchName = lazyregexp.New(`^(etcd|kube-apiserver|kube-controller-manager|kube-scheduler|kubeletconfiguration|corednsdeployment)[^.+\n]*(?:\+(\w*))?\.(?:json|yaml)$`)

// Patch returns the target and the type that a file's name states. The target is "" if kubeadm ignores the file.
func Patch(name string) (target, kind string) {
	if m := patchName.FindStringSubmatch(name); m != nil {
		return m[1], m[2]
	}
	return "", ""
}
