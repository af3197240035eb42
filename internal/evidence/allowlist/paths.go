// Package allowlist decides what of a node may leave it. The collector and the redacted view of raw inputs share it.
package allowlist

import (
	"slices"
	"strings"

	"coldplane/internal/evidence/distro"
	"coldplane/internal/text/lazyregexp"
)

// Forbidden reports a path that is never taken, whatever names it.
func Forbidden(abs string) bool {
	return strings.HasPrefix(abs, "/etc/kubernetes/tmp/") || abs == "/etc/kubernetes/tmp" || strings.HasPrefix(abs, "/proc/") || strings.HasPrefix(abs, "/sys/") || strings.HasPrefix(abs, "/dev/") ||
		shadowFile.MatchString(abs) || strings.HasPrefix(abs, "/etc/ssh/") || strings.Contains(abs, "/.ssh/") || distro.Secret(abs)
}

var shadowFile = lazyregexp.New(`^/(?:etc|var/backups)/g?shadow\b`)

// SavedOutput matches the names of files that hold the output of a command which
// prints no stored values. Other files, such as that of `etcdctl get`, are only listed.
var SavedOutput = lazyregexp.New(`^/(?:` +
	`(?:crictl/logs|journal|logs|metrics)/[^/]+|(?:crictl|listing|host)/[^/]+\.txt|[^/]+\.log|` +
	`etcd(?:ctl)?/(?:member|endpoint|alarm|snapshot|restore|status|health|defrag|compact|version)[\w-]*(?:\.(?:txt|json|err|log|out))?|` +
	`(?:crictl|journal|systemctl|kubeadm|dmesg|df|ls|ss|ps|ip|mount|free|uname|timedatectl|chronyc|events|metrics|(?:kubectl-)?(?:get-)?(?:nodes|pods|events))(?:[-_.][\w.-]*)?\.txt` +
	`)$`)

// controlPlane are names of pods whose logs are taken besides the static ones.
var controlPlane = []string{"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-vip", "haproxy", "keepalived", "kube-proxy", "coredns", "cloud-controller-manager"}

// PodLogs reports whether a directory of /var/log/pods is taken.
func PodLogs(dir string) bool {
	pod, ok := strings.CutPrefix(dir, "kube-system_")
	return ok && slices.ContainsFunc(controlPlane, func(name string) bool { return strings.HasPrefix(pod, name) })
}

// HostFiles say where the node is.
var HostFiles = []string{"/etc/os-release", "/etc/hostname", "/etc/hosts", "/etc/resolv.conf", "/etc/machine-id"}
