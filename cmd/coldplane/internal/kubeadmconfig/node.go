// Package kubeadmconfig makes the configuration that kubeadm needs on a node while the API
// server is down.
package kubeadmconfig

import (
	"cmp"
	"net"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/kubeadm"
	"coldplane/analyze/kubeconfig"
	"coldplane/analyze/pki"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/kubeadmconfig/kubeadmedit"
	"coldplane/cmd/coldplane/internal/kubeadmconfig/kubeadmmerge"
	"coldplane/internal/model/patchdir"
	"coldplane/internal/model/runtimes"
	"coldplane/internal/text/userinfo"
)

// A Node is a control plane node, whose files imply kubeadm's configuration.
type Node struct {
	Name      string
	files     *bundle.Node
	engine    *analyze.Engine
	ctx       *analyze.Ctx
	manifests *staticpod.Dir
}

// Nodes are the nodes that have a control plane manifest, also one that was moved away.
func Nodes(e *analyze.Engine) (out []Node) {
	for _, n := range e.Set().Nodes {
		d, err := staticpod.Manifests.Get(e.Ctx(n))
		if err != nil {
			continue
		}
		if parked, _ := staticpod.Parked.Get(e.Ctx(n)); !d.ControlPlane() {
			d = d.With(parked)
		}
		if d.ControlPlane() {
			out = append(out, Node{n.Name, n, e, e.Ctx(n), d})
		}
	}
	return out
}

// setting is the value of a component's flag, "" if the flag or the manifest is missing.
func (n Node) setting(component, flag string) string {
	if pod := n.manifests.Component(component); pod != nil {
		f, _ := pod.Setting(flag)
		return f.Value
	}
	return ""
}

// server is the API server that a kubeconfig of the node names, empty if it names none.
func (n Node) server(name string) *url.URL {
	if k, err := kubeconfig.Files.Get(n.ctx); err == nil {
		if c := k.Get("/etc/kubernetes/" + name); c != nil && c.Server != nil {
			return c.Server
		}
	}
	return &url.URL{}
}

// endpoint is the address and port of the node's API server. Without its manifest, they come
// from a kubeconfig that points at the node itself, and the address else from etcd's manifest.
func (n Node) endpoint(controlPlaneEndpoint string) (address, port string) {
	if n.manifests.Component(staticpod.APIServer) != nil {
		return n.setting(staticpod.APIServer, "advertise-address"), n.setting(staticpod.APIServer, "secure-port")
	}
	first, _, _ := strings.Cut(n.setting(staticpod.Etcd, "advertise-client-urls"), ",")
	if u, err := userinfo.Parse(first); err == nil && nodeAddress(u.Hostname()) {
		address = u.Hostname()
	}
	shared := (&url.URL{Host: controlPlaneEndpoint}).Hostname()
	for _, name := range []string{"controller-manager.conf", "scheduler.conf"} {
		if u := n.server(name); nodeAddress(u.Hostname()) && (u.Hostname() == address || u.Hostname() != shared) {
			return u.Hostname(), u.Port()
		}
	}
	return address, ""
}

func nodeAddress(host string) bool { return net.ParseIP(host).IsGlobalUnicast() }

// version is the Kubernetes version of the node's control plane, "" if no image names one.
func (n Node) version() string {
	for _, c := range []string{staticpod.APIServer, staticpod.ControllerManager, staticpod.Scheduler} {
		if pod := n.manifests.Component(c); pod != nil && strings.HasPrefix(pod.ImageTag(), "v1.") {
			return pod.ImageTag()
		}
	}
	return ""
}

// InitConfiguration goes with a ClusterConfiguration. It is nil when nothing on the node
// tells its address.
func (n Node) InitConfiguration(cluster map[string]any) map[string]any {
	shared, _ := cluster["controlPlaneEndpoint"].(string)
	address, port := n.endpoint(shared)
	if address == "" && n.manifests.Component(staticpod.APIServer) == nil {
		return nil
	}
	endpoint := filled("advertiseAddress", address)
	if p, err := strconv.Atoi(port); err == nil {
		endpoint["bindPort"] = p
	}
	out := map[string]any{
		"apiVersion": cluster["apiVersion"], "kind": "InitConfiguration",
		"localAPIEndpoint": endpoint,
		"nodeRegistration": filled("name", n.Name, "criSocket", runtimes.Endpoint(n.ctx)),
	}
	if dir := patchdir.Of(n.files).Path; dir != "" {
		out["patches"] = filled("directory", dir)
	}
	return out
}

// rebuilt is a ClusterConfiguration with what certificates and kubeconfigs depend on. It has no
// extraArgs or extraVolumes, and is nil without the API server's manifest.
func (n Node) rebuilt() map[string]any {
	api, version := n.manifests.Component(staticpod.APIServer), n.version()
	if api == nil || version == "" {
		return nil
	}
	apiVersion := "kubeadm.k8s.io/v1beta4"
	if v, _ := running.Target(version); v.Minor < 31 {
		apiVersion = "kubeadm.k8s.io/v1beta3"
	}
	flag := func(name string) string { return n.setting(staticpod.APIServer, name) }
	out := filled("apiVersion", apiVersion, "kind", "ClusterConfiguration", "kubernetesVersion", version,
		"imageRepository", path.Dir(api.Spec.Containers[api.Main()].Image),
		"certificatesDir", path.Dir(cmp.Or(flag("client-ca-file"), kubeadm.DefaultCertificatesDir+"/ca.crt")),
		"clusterName", n.setting(staticpod.ControllerManager, "cluster-name"))
	if admin := n.server("admin.conf"); admin.Host != "" && admin.Hostname() != flag("advertise-address") {
		out["controlPlaneEndpoint"] = admin.Host
	}
	domain, ok := strings.CutPrefix(flag("service-account-issuer"), "https://kubernetes.default.svc.")
	if !ok {
		domain = ""
	}
	out["networking"] = filled("serviceSubnet", flag("service-cluster-ip-range"), "podSubnet", n.setting(staticpod.ControllerManager, "cluster-cidr"), "dnsDomain", domain)
	if names := n.names(flag("tls-cert-file")); len(names) > 0 {
		out["apiServer"] = map[string]any{"certSANs": names}
	}
	if servers := flag("etcd-servers"); n.manifests.Component(staticpod.Etcd) == nil && servers != "" && !local(servers) {
		external := filled("caFile", flag("etcd-cafile"), "certFile", flag("etcd-certfile"), "keyFile", flag("etcd-keyfile"))
		external["endpoints"] = strings.Split(servers, ",")
		out["etcd"] = map[string]any{"external": external}
	} else if dir := n.setting(staticpod.Etcd, "data-dir"); dir != "" {
		pod := n.manifests.Component(staticpod.Etcd)
		out["etcd"] = map[string]any{"local": filled("dataDir", pod.Resolve(pod.Main(), dir).HostPath)}
	}
	return out
}

// local reports an etcd URL that kubeadm writes for stacked etcd. Other addresses of 127/8
// are chosen on purpose.
func local(server string) bool {
	u, err := userinfo.Parse(server)
	return err == nil && slices.Contains([]string{"127.0.0.1", "::1", "localhost"}, u.Hostname())
}

// names are the subject alternative names of a certificate file.
func (n Node) names(file string) (out []string) {
	f, err := n.files.Stat(file)
	if err != nil {
		return nil
	}
	b, err := f.Bytes(1 << 20)
	if err != nil {
		return nil
	}
	return pki.Names(kubeadmmerge.Certificate(b))
}

// KeepSANs extends an edit so that kubeadm issues the node's certificates with all the names that they have now.
func (n Node) KeepSANs(edit *kubeadmedit.Edit, cluster map[string]any) {
	dir, _ := cluster["certificatesDir"].(string)
	dir = cmp.Or(dir, kubeadm.DefaultCertificatesDir)
	edit.CertSANs = append(edit.CertSANs, n.names(dir+"/apiserver.crt")...)
	if etcd, _ := cluster["etcd"].(map[string]any); etcd["external"] == nil {
		edit.ServerSANs, edit.PeerSANs = n.names(dir+"/etcd/server.crt"), n.names(dir+"/etcd/peer.crt")
	}
}

// filled makes a map of the key and value pairs whose value is not empty.
func filled(pairs ...string) map[string]any {
	m := map[string]any{}
	for i := 0; i < len(pairs); i += 2 {
		if pairs[i+1] != "" {
			m[pairs[i]] = pairs[i+1]
		}
	}
	return m
}
