// Package credentials finds the secrets in a node's files, so that the collector and the analyzer remove the same ones from its logs.
package credentials

import (
	"bytes"
	"path"
	"slices"
	"strings"

	"coldplane/bundle/redact"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/text/lazyregexp"
)

// settings are the files that may name a secret on any distribution. The last line is for files that were given beside a log.
var settings = strings.Fields(`
	/etc/kubernetes/*.conf /etc/kubernetes/*.y*ml /etc/kubernetes/*.env /etc/kubernetes/*.json /etc/kubernetes/cloud?config /etc/kubernetes/manifests/*
	/var/lib/kubelet/kubeadm-flags.env /var/lib/kubelet/config.json /var/lib/kubelet/kubeconfig /root/.docker/config.json /root/.kube/config
	/etc/containerd/config.toml /etc/containerd/conf.d/*.toml /etc/containerd/certs.d/*/hosts.toml /etc/docker/daemon.json
	/etc/environment /etc/default/kubelet /etc/sysconfig/kubelet /etc/systemd/system/etcd.service /etc/systemd/system/kubelet.service
	/etc/keepalived/keepalived.conf /etc/haproxy/haproxy.cfg
	/*.y*ml /*.env /*.conf /*.toml`)

var units = []string{"kubelet", "containerd", "crio", "docker", "etcd"}

// namedFile matches a flag that names a list of tokens, or else a configuration with credentials.
var namedFile = lazyregexp.New(`(?:(token-auth-file|basic-auth-file|token-file)|encryption-provider-config|webhook-config-file|cloud-config|private-registry)(?:[= ]|"?: *)["']?(/[^"'\s,\]]+)`)

const maxFiles = 500

// Learn teaches a redactor the secrets in a node's files.
func Learn(r *redact.Redactor, fs distro.FS, l *distro.Layout) {
	seen := map[string]bool{}
	var read func(pattern string, secretsOf func([]byte) [][]byte)
	read = func(pattern string, secretsOf func([]byte) [][]byte) {
		if !path.IsAbs(pattern) {
			return
		}
		for _, p := range fs.Glob(path.Clean(pattern)) {
			if seen[p] || len(seen) == maxFiles || path.Ext(p) == ".kubeconfig" { // those of k3s only name files
				continue
			}
			seen[p] = true
			b := fs.Read(p)
			if bytes.IndexByte(b, 0) >= 0 {
				continue
			}
			for _, secret := range secretsOf(b) {
				r.Learn(secret)
			}
			for line := range bytes.Lines(b) {
				if !bytes.Contains(line, []byte("-file")) && !bytes.Contains(line, []byte("-config")) && !bytes.Contains(line, []byte("-registry")) {
					continue
				}
				for _, m := range namedFile.FindAllSubmatch(line, -1) {
					if m[1] != nil {
						read(string(m[2]), redact.SecretsIn)
					} else {
						read(string(m[2]), redact.Named)
					}
				}
			}
		}
	}
	for _, p := range slices.Concat(l.Secrets, []string{l.Setting("token-file"), l.Setting("agent-token-file"), "/etc/kubernetes/*.csv"}) {
		if read(p, redact.SecretsIn); p != "" {
			read(p+"/*", redact.SecretsIn)
		}
	}
	patterns := slices.Concat(l.ConfigFiles, l.ServiceFiles, l.EnvFiles, l.Files, l.Kubeconfigs, []string{l.RuntimeConfig}, distro.EtcdEnvFiles, settings)
	if l.StaticPods != "" {
		patterns = append(patterns, l.StaticPods+"/*")
	}
	if l.DataDir != "" { // the add-ons of k3s and RKE2
		patterns = append(patterns, l.DataDir+"/server/manifests/*.y*ml")
	}
	for _, unit := range units {
		patterns = append(patterns, "/etc/systemd/system/"+unit+".service.d/*.conf")
	}
	for _, p := range patterns {
		read(p, redact.Named)
	}
}
