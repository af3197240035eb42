package recipe

import (
	"path"
	"strings"
)

// staged runs a phase of kubeadm init with a scratch directory, "$d", as its root, so that
// it neither sees nor changes the node's files. given, files of one directory, are copied in
// first. then runs only if the phase succeeded.
// Unlike --dry-run, --rootfs behaves the same in every kubeadm version.
func staged(phase string, given []string, then string) string {
	c := `d=$(mktemp -d /etc/kubernetes/staged.XXXXXX) && cp full.yaml "$d"`
	if len(given) > 0 {
		dir := `"$d"` + path.Dir(given[0])
		c += " && mkdir -p " + dir + " && cp " + strings.Join(given, " ") + " " + dir
	}
	return c + " && kubeadm init phase " + phase + ` --rootfs "$d" --config /full.yaml >/dev/null && ` + then + ` && rm -r "$d"`
}

// install moves a staged file into place. What was there stays beside it as NAME.~1~.
func install(file string) string {
	return `mv -T --backup=numbered "$d"` + file + " " + file
}

// Preview prints the manifest that kubeadm would write for a component.
func Preview(component string) string {
	return staged(manifestPhase(component), nil, `cat "$d"/etc/kubernetes/manifests/`+component+".yaml")
}

func manifestPhase(component string) string {
	if component == "etcd" {
		return "etcd local"
	}
	return "control-plane " + strings.TrimPrefix(component, "kube-")
}

const pki = "/etc/kubernetes/pki/"

// issued are the files that kubeadm can issue again, with its phase and the CA that signs.
var issued = map[string]struct{ phase, ca string }{
	pki + "apiserver.crt":                     {"certs apiserver", "ca"},
	pki + "apiserver-kubelet-client.crt":      {"certs apiserver-kubelet-client", "ca"},
	pki + "apiserver-etcd-client.crt":         {"certs apiserver-etcd-client", "etcd/ca"},
	pki + "front-proxy-client.crt":            {"certs front-proxy-client", "front-proxy-ca"},
	pki + "etcd/server.crt":                   {"certs etcd-server", "etcd/ca"},
	pki + "etcd/peer.crt":                     {"certs etcd-peer", "etcd/ca"},
	"/etc/kubernetes/admin.conf":              {"kubeconfig admin", "ca"},
	"/etc/kubernetes/super-admin.conf":        {"kubeconfig super-admin", "ca"},
	"/etc/kubernetes/controller-manager.conf": {"kubeconfig controller-manager", "ca"},
	"/etc/kubernetes/scheduler.conf":          {"kubeconfig scheduler", "ca"},
}

// Reissue replaces a certificate and its key, or a kubeconfig, whether the old one is valid,
// broken or missing. The old one stays in place until the new one exists. The result is ""
// for a file that kubeadm does not issue.
func Reissue(file string) string {
	x, ok := issued[file]
	if !ok {
		return ""
	}
	then := install(file)
	if path.Ext(file) == ".crt" {
		then = install(strings.TrimSuffix(file, ".crt")+".key") + " && " + then
	}
	return staged(x.phase, []string{pki + x.ca + ".crt", pki + x.ca + ".key"}, then)
}

// DefaultKubeletConfig writes kubeadm's default kubelet configuration if the node has none.
// It needs no API server and leaves the kubelet's flags alone.
func DefaultKubeletConfig() string {
	const file = "/var/lib/kubelet/config.yaml"
	return "[ ! -s " + file + " ] && " + staged("kubelet-start", nil, "mkdir -p "+path.Dir(file)+" && "+install(file))
}
