//go:build linux

package collect

import (
	"io"
	"path"
	"slices"
	"strings"

	"coldplane/bundle/decode/yamldoc"
	"coldplane/bundle/redact"
	"coldplane/internal/evidence/allowlist"
	"coldplane/internal/evidence/auditlog"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/systemd"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/userinfo"
)

// wiring is where a node keeps its things, read from the manifests and the
// kubelet's configuration before anything is collected.
type wiring struct {
	layout      *distro.Layout
	etcdService []string // files that configure an etcd that systemd runs
	manifests   []string // static-pod directories
	dataDirs    []string // etcd's, on the host
	mounted     []string // directories that etcd's manifest mounts, but for certificates
	pki         []string
	named       []string            // absolute paths that flags and volumes name
	flags       map[string][]string // flag -> values, of all manifests
	kubeletUnit *systemd.Service
	kubelet     map[string][]string // flag -> absolute paths, of the kubelet
	endpoints   []string            // etcd's client URLs
	endpoint    string              // host:port of the API's endpoint, as admin.conf or the kubelet has it
	local       []string            // host:port of this node's API server
	api         []string            // host:port of other API servers that kubeconfigs name
	dialed      []dialed
	sockets     []string // CRI
	audit       auditlog.Places
	external    bool // etcd runs elsewhere
}

const (
	kubeDir    = "/etc/kubernetes"
	kubeletDir = "/var/lib/kubelet"
)

var (
	flagLine   = lazyregexp.New(`--([a-z][a-z0-9-]*)[= ]["']?([^"'\s]+)`)
	pathLine   = lazyregexp.New(`(?m)^\s*-?\s*path:\s*["']?(/[^"'\s#]+)`)
	staticPath = lazyregexp.New(`(?m)^staticPodPath:\s*["']?([^"'\s#]+)`)
	criLine    = lazyregexp.New(`(?m)^containerRuntimeEndpoint:\s*["']?([^"'\s#]+)`)
	kmsSocket  = lazyregexp.New(`(?m)^\s*endpoint:\s*["']?unix://(/[^@"'\s#][^"'\s#]*)`)
	serverKV   = lazyregexp.New(`(?m)^\s*server:\s*["']?(https://[^"'\s#]+)`)
)

// addKubeletFlags adds the absolute paths and the runtime's socket that the kubelet's flags name.
func (w *wiring) addKubeletFlags(r *nodeRoot) {
	w.kubeletUnit, w.kubelet = systemd.Load(r, "kubelet", distro.KubeletEnvFiles...), map[string][]string{}
	w.kubelet["config-dir"] = add(nil, w.layout.KubeletConfigDir)
	for _, f := range w.kubeletUnit.Flags() {
		if p := path.Clean(f.Value); path.IsAbs(p) && !allowlist.Forbidden(p) {
			w.kubelet[f.Name] = add(w.kubelet[f.Name], p)
		}
		if f.Name == "container-runtime-endpoint" {
			w.sockets = add(w.sockets, strings.TrimPrefix(f.Value, "unix://"))
		}
	}
}

// small returns the text of a configuration file, nil when there is none to be had.
func (r *nodeRoot) small(abs string) []byte {
	f, fi, err := r.open(abs)
	if err != nil {
		return nil
	}
	defer f.Close()
	if fi.Size() > yamldoc.KubeletBytes {
		return nil
	}
	b, _ := io.ReadAll(io.LimitReader(f, yamldoc.KubeletBytes))
	return yamldoc.FromUTF16(b)
}

func findWiring(r *nodeRoot) wiring {
	w := wiring{flags: map[string][]string{}, manifests: []string{kubeDir + "/manifests"}, pki: []string{kubeDir + "/pki", kubeletDir + "/pki"}}
	w.layout = distro.Find(r)
	w.pki = add(add(w.pki, w.layout.PKIDir), w.layout.MorePKI...)
	w.addServer(r)
	w.addKubeletFlags(r)
	kubelet := r.small(kubeletDir + "/config.yaml")
	for _, p := range w.kubelet["config"] {
		kubelet = append(append(kubelet, '\n'), r.small(p)...)
	}
	for _, d := range w.kubelet["config-dir"] {
		names, _, _ := r.readdir(d, 100)
		for _, n := range names {
			kubelet = append(append(kubelet, '\n'), r.small(path.Join(d, n))...)
		}
	}
	for _, m := range staticPath.FindAllSubmatch(kubelet, -1) {
		w.manifests = add(w.manifests, path.Clean(string(m[1])))
	}
	w.manifests = add(w.manifests, w.kubelet["pod-manifest-path"]...)
	for _, b := range [][]byte{kubelet, r.small(kubeletDir + "/instance-config.yaml")} {
		for _, m := range criLine.FindAllSubmatch(b, -1) {
			w.sockets = add(w.sockets, strings.TrimPrefix(string(m[1]), "unix://"))
		}
	}
	w.sockets = add(w.sockets, "/run/containerd/containerd.sock", "/run/crio/crio.sock", "/run/cri-dockerd.sock", "/var/run/containerd/containerd.sock", "/var/run/crio/crio.sock")
	w.audit = auditlog.Find(r, w.layout, w.manifests...)
	etcd := false
	for _, file := range r.manifestFiles(w.manifests) {
		b := withoutCredentials(r.small(file))
		isEtcd := strings.Contains(string(b), "--data-dir=")
		etcd = etcd || isEtcd
		w.addProbes(b)
		for _, m := range flagLine.FindAllSubmatch(b, -1) {
			w.flags[string(m[1])] = add(w.flags[string(m[1])], string(m[2]))
			if strings.HasPrefix(string(m[2]), "/") && !redact.SecretFlag("--"+string(m[1])) {
				w.named = add(w.named, path.Clean(string(m[2])))
			}
		}
		for _, m := range pathLine.FindAllSubmatch(b, -1) {
			p := path.Clean(string(m[1]))
			w.named = add(w.named, p)
			if isEtcd && strings.Count(p, "/") > 1 && !strings.Contains(p, "pki") && !strings.Contains(p, "ssl") && !strings.Contains(p, "healthz") {
				w.dataDirs, w.mounted = add(w.dataDirs, p), add(w.mounted, p)
			}
		}
	}
	for _, p := range w.flags["encryption-provider-config"] {
		for _, m := range kmsSocket.FindAllSubmatch(r.small(path.Clean(p)), -1) {
			w.named = add(w.named, path.Clean(string(m[1])))
		}
	}
	w.addEtcdService(r)
	w.addDialed(r, r.small(kubeletDir+"/config.yaml"))
	w.dataDirs = add(w.dataDirs, distro.Kubeadm.EtcdDir)
	for _, d := range w.flags["data-dir"] {
		w.dataDirs = add(w.dataDirs, path.Clean(d))
	}
	for _, left := range leftDataDirs(r, w.dataDirs) {
		// Where a known one is a link to it, it is no second member.
		if !slices.ContainsFunc(w.dataDirs, func(d string) bool { to, _ := r.resolve(d); return to == left }) {
			w.dataDirs = add(w.dataDirs, left)
		}
	}
	for _, v := range w.flags["etcd-servers"] {
		for _, u := range strings.Split(v, ",") {
			w.endpoints = add(w.endpoints, u)
		}
	}
	for _, v := range w.flags["listen-client-urls"] {
		for _, u := range strings.Split(v, ",") {
			w.endpoints = add(w.endpoints, u)
		}
	}
	w.external = !etcd && len(w.flags["etcd-servers"]) > 0
	for _, p := range add(nil, w.layout.Admin, kubeDir+"/super-admin.conf", kubeDir+"/kubelet.conf", kubeDir+"/controller-manager.conf") {
		if m := serverKV.FindSubmatch(withoutCredentials(r.small(p))); m != nil {
			a := strings.TrimPrefix(string(m[1]), "https://")
			if w.endpoint == "" && path.Base(p) != "controller-manager.conf" {
				w.endpoint = a
			}
			w.api = add(w.api, a)
		}
	}
	for _, a := range w.flags["advertise-address"] {
		port := "6443"
		if p := w.flags["secure-port"]; len(p) > 0 && p[0] != "0" {
			port = p[0]
		}
		w.local = add(w.local, hostPort(a, port), hostPort("127.0.0.1", port))
	}
	for _, f := range []string{"etcd-cafile", "etcd-certfile", "etcd-keyfile", "trusted-ca-file", "client-ca-file", "tls-cert-file"} {
		for _, p := range w.flags[f] {
			if d := path.Dir(path.Clean(p)); strings.HasPrefix(d, "/etc/") && d != kubeDir && !strings.HasPrefix(d, kubeDir+"/pki") && d != "/etc" {
				w.pki = add(w.pki, d)
			}
		}
	}
	for _, d := range []string{"/etc/ssl/etcd/ssl", "/etc/etcd/pki", "/etc/etcd/ssl"} {
		if fi, err := r.stat(d); err == nil && fi.IsDir() {
			w.pki = add(w.pki, d)
		}
	}
	return w
}

func hostPort(h, p string) string {
	if strings.Contains(h, ":") {
		h = "[" + h + "]"
	}
	return h + ":" + p
}

// add leaves out "/": taken for the place of something, it would be the whole disk.
func add(list []string, more ...string) []string {
	for _, m := range more {
		if m != "" && m != "/" && !slices.Contains(list, m) && len(list) < 1000 {
			list = append(list, m)
		}
	}
	return list
}

// dataParents are where data directories are looked for that no manifest names
// any more: the old one after a restore, or one that was moved away. The analyzer
// looks at the same places of a disk.
var dataParents = []string{"/var/lib", "/data", "/opt", "/backup", "/srv", "/mnt", "/var/backups", "/root", "/"}

// leftDataDirs finds directories with a member in them, at most 32.
func leftDataDirs(r *nodeRoot, known []string) (out []string) {
	parents := slices.Clone(dataParents)
	for _, d := range known {
		parents = add(parents, path.Dir(d))
	}
	has := func(d string) bool {
		fi, err := r.stat(d + "/member")
		return err == nil && fi.IsDir() && !(otherUser(owner(fi)) && inside(d, openDirs)) // anybody can put one there
	}
	for _, parent := range parents {
		names, _, _ := r.readdir(parent, 500)
		for _, n := range names {
			for _, d := range []string{path.Join(parent, n), path.Join(parent, n, "etcd")} {
				if li, err := r.lstat(d); len(out) < 32 && err == nil && li.IsDir() && has(d) {
					out = add(out, d)
				}
			}
		}
	}
	return out
}

// withoutCredentials removes those of URLs from a file, so that no part of a password is dialed or recorded as an address.
func withoutCredentials(file []byte) []byte { return []byte(userinfo.Strip(string(file))) }
