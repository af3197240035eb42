//go:build linux

package collect

import (
	"cmp"
	"net"
	"net/url"
	"path"
	"slices"
	"strings"

	"coldplane/bundle/hostfacts"
	"coldplane/internal/evidence/yamlfields"
	"coldplane/internal/text/userinfo"
)

// maxNesting is how deep files name each other: admission configuration, plugin configuration, kubeconfig.
const maxNesting = 3

// A dialed is an address that a component is configured to connect to, other than those of etcd's
// clients and of the API.
type dialed struct{ name, address string }

func (w *wiring) dials(name, host, port string) {
	if d := (dialed{name, net.JoinHostPort(host, port)}); mayDial(host, port) && !slices.Contains(w.dialed, d) {
		w.dialed = append(w.dialed, d)
	}
}

func mayDial(host, port string) bool {
	ip := net.ParseIP(host)
	return host != "" && !ip.IsUnspecified() && !ip.IsLinkLocalUnicast() && yamlfields.IsIndex(port) && port != "0"
}

func (w *wiring) dialsURL(name, text string) {
	if u, err := url.Parse(userinfo.Strip(text)); err == nil {
		w.dials(name, u.Hostname(), cmp.Or(u.Port(), map[string]string{"http": "80", "https": "443"}[u.Scheme]))
	}
}

// addDialed finds etcd's peers, the kubelet, the cluster's DNS and the API server's webhooks.
func (w *wiring) addDialed(r *nodeRoot, kubeletConfig []byte) {
	for _, members := range w.flags["initial-cluster"] {
		for member := range strings.SplitSeq(members, ",") {
			_, peer, _ := strings.Cut(member, "=")
			w.dialsURL(hostfacts.TargetPeer, peer)
		}
	}
	kubelet, _ := yamlfields.Parse(kubeletConfig)
	for _, host := range w.flags["advertise-address"] {
		w.dials(hostfacts.TargetKubelet, cmp.Or(strings.TrimPrefix(kubelet.Value("address"), "0.0.0.0"), host), cmp.Or(kubelet.Value("port"), "10250"))
	}
	if dns := kubelet.Value("clusterDNS", "0"); net.ParseIP(dns) != nil {
		w.dials(hostfacts.TargetClusterDNS, dns, "53")
	}
	for _, flag := range []string{"authorization-config", "authorization-webhook-config-file", "authentication-token-webhook-config-file", "audit-webhook-config-file", "admission-control-config-file"} {
		for _, file := range w.flags[flag] {
			w.addWebhooks(r, file, 1)
		}
	}
}

// addWebhooks finds the servers in a configuration file and in those that it names.
func (w *wiring) addWebhooks(r *nodeRoot, file string, depth int) {
	fields, _ := yamlfields.Parse(r.Read(path.Clean(file)))
	for _, f := range fields {
		switch key := f.Key(); {
		case key == "server":
			w.dialsURL(hostfacts.TargetWebhook, f.Value)
		case depth < maxNesting && path.IsAbs(f.Value) && (key == "path" || key == "kubeConfigFile"):
			w.named = add(w.named, path.Clean(f.Value))
			w.addWebhooks(r, f.Value, depth+1)
		}
	}
}

// addProbes finds the addresses at which the kubelet probes a static pod on the node's own network.
func (w *wiring) addProbes(manifest []byte) {
	fields, _ := yamlfields.Parse(manifest)
	beside := func(f *yamlfields.Field, key string) string {
		return fields.Value(append(slices.Clone(f.Path[:len(f.Path)-1]), key)...)
	}
	for _, f := range fields {
		if f.Key() != "port" || !slices.Contains(f.Path, "livenessProbe") {
			continue
		}
		port := f.Value
		for _, named := range fields {
			if named.Key() == "name" && named.Value == port && slices.Contains(named.Path, "ports") {
				port = beside(named, "containerPort")
			}
		}
		if host := beside(f, "host"); net.ParseIP(host).IsLoopback() {
			w.dials(hostfacts.TargetProbe, host, port)
		}
	}
}
