package bundle

import (
	"bytes"
	"cmp"
	"path"
	"slices"
	"strings"
)

// rancherLayout is what Rancher's log collector saves of one node
// (https://github.com/rancherlabs/support-tools): command output and logs, which are classified by
// content, and the manifests and certificates in a directory that is named after the distribution.
type rancherLayout struct{}

// rancherDirs maps the collector's directories to the node's.
var rancherDirs = map[string]string{
	"rke2/pod-manifests":  "var/lib/rancher/rke2/agent/pod-manifests",
	"rke2/certs/agent":    "var/lib/rancher/rke2/agent",
	"rke2/certs/server":   "var/lib/rancher/rke2/server/tls",
	"k3s/certs/agent":     "var/lib/rancher/k3s/agent",
	"k3s/certs/server":    "var/lib/rancher/k3s/server/tls",
	"kubeadm/pki/kubelet": "var/lib/kubelet/pki",
	"kubeadm/pki/server":  "etc/kubernetes/pki",
}

const rancherHostname = "systeminfo/hostname"

func (rancherLayout) format() Format { return FormatNodeRoot }

func (rancherLayout) match(t tree) bool {
	return hasAny(t, "systeminfo/", "journald/") && hasAny(t, "rke2/", "k3s/", "k8s/", "kubeadm/") && !hasAny(t, "etc/", "var/", "coldplane/")
}

func (rancherLayout) covers(_ *site, name string) coverage {
	if name == rancherHostname || rancherDirs[name] != "" {
		return covered
	}
	return uncovered
}

func (rancherLayout) mount(op *opener, s *site) {
	hostname := cleanNodeName(strings.TrimSpace(string(headOf(s.tree, rancherHostname, 256))))
	if !s.named {
		s.name = cmp.Or(hostname, s.name)
	}
	s.node = op.root(s, &layer{input: s.in, tree: s.tree, prefix: s.dir})
	s.node.Named = s.node.Named || hostname != ""
	from := map[string]string{}
	for _, dir := range sortedKeys(rancherDirs) {
		for _, name := range slices.Concat(matching(s.tree, dir+"/*.*"), matching(s.tree, dir+"/*/*.*")) {
			if slices.Contains(Certificates, path.Ext(name)) && !showsCertificate(headOf(s.tree, name, classifyHead)) {
				s.in.skip(path.Join(s.dir, name), Unsupported, "the collector could not print this certificate")
				continue
			}
			from[rancherPlace(dir, strings.TrimPrefix(name, dir+"/"))] = name
		}
	}
	s.node.layers = append(s.node.layers, &layer{input: s.in, tree: newPlaced(s.tree, from), prefix: s.dir})
}

// showsCertificate tells openssl's text, or PEM, from an error such as "openssl: command not found".
func showsCertificate(head []byte) bool {
	return bytes.Contains(head, []byte("After")) || bytes.Contains(head, []byte("-----BEGIN "))
}

// rancherPlace says where a file was on the node. The collector flattens kubeadm's directories.
func rancherPlace(dir, name string) string {
	if dir == "kubeadm/pki/server" && slices.Contains([]string{"server.crt", "peer.crt", "healthcheck-client.crt"}, name) {
		name = "etcd/" + name
	}
	return path.Join(rancherDirs[dir], name)
}
