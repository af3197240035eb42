package recipe

import (
	"strings"

	"coldplane/analyze/etcdservice"
	"coldplane/analyze/kubeadm"
	"coldplane/report"
)

// inContainer is the etcdctl inside the running stacked etcd, with kubeadm's
// certificates; a control-plane node has none of its own.
const inContainer = `crictl exec "$(crictl ps -q --name '^etcd$' | head -n 1)" etcdctl --endpoints=https://127.0.0.1:2379` +
	` --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key`

// Etcdctl is a command line that reaches the etcd of the node it runs on,
// whatever else the cluster uses.
func Etcdctl(args string) string { return inContainer + " " + args }

// defineEtcdctl is a shell function that lets the word etcdctl reach the etcd
// of a cluster; all may be nil. service is an etcd that no static pod runs.
func defineEtcdctl(cfg *kubeadm.Config, service *etcdservice.Service, server *Server) string {
	if server != nil {
		return server.etcdctl()
	}
	if (cfg == nil || !cfg.External()) && service != nil {
		call := "command etcdctl --endpoints=" + Quote(service.Client())
		for _, f := range [][2]string{{"cacert", "trusted-ca-file"}, {"cert", "cert-file"}, {"key", "key-file"}} {
			if v, ok := service.Setting(f[1]); ok && v.Value != "" && !v.Dynamic {
				call += " --" + f[0] + "=" + Quote(v.Value)
			}
		}
		return "# once per shell, on a machine whose etcd runs:\netcdctl() { " + call + ` "$@"; }`
	}
	if cfg == nil || !cfg.External() {
		return "# once per shell, on a control-plane node whose etcd runs:\netcdctl() { " + inContainer + ` "$@"; }`
	}
	x := cfg.Etcd.External
	var members []string
	for _, e := range x.Endpoints {
		members = append(members, Quote(e))
	}
	if len(members) == 0 {
		members = []string{"URL"}
	}
	// One endpoint: snapshot save refuses several, and defrag would go through all of them.
	call := `command etcdctl --endpoints="$member"`
	for _, f := range [][2]string{{"cacert", x.CAFile}, {"cert", x.CertFile}, {"key", x.KeyFile}} {
		if f[1] != "" {
			call += " --" + f[0] + "=" + Quote(f[1])
		}
	}
	return "# once per shell, on a control-plane node with an etcdctl. To reach another member, set member to one of: " + strings.Join(members, " ") +
		"\nmember=" + members[0] + "\netcdctl() { " + call + ` "$@"; }`
}

// Compact discards the history up to the current revision, once.
func Compact() report.Step {
	return report.Step{Text: "Compact once, to the revision that endpoint status shows.",
		Command: `etcdctl compact "$(etcdctl endpoint status -w json | grep -o '"revision":[0-9]*' | head -n 1 | cut -d : -f 2)"`}
}

// DisableAuth turns etcd's authentication off. The shell asks for the password, because
// etcdctl has no terminal inside the container.
const DisableAuth = `read -rsp 'Password of the etcd user root: ' password && etcdctl --user "root:$password" auth disable`

// ClearAlarms lists and disarms in two commands: disarm clears a CORRUPT alarm
// too, and with it the only sign that members differ.
func ClearAlarms() []report.Step {
	return []report.Step{
		{Text: "List the alarms. With a CORRUPT row stop: the odd member must be rebuilt first.", Command: "etcdctl alarm list"},
		{Text: "When every row says NOSPACE, disarm, and check that a write works.", Command: "etcdctl alarm disarm"},
	}
}
