//go:build linux

package collect

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"

	"coldplane/internal/evidence/yamlfields"
)

// Health asks the components of the running node whether they work. The result has an entry for each check
// that could be made, which is nil if it passed. Only the node's own addresses are dialed, and nothing is written.
func Health(ctx context.Context, o Options) (map[string]error, error) {
	r, err := wired(o)
	if err != nil {
		return nil, err
	}
	defer r.root.close()
	h := &healthChecks{results: map[string]error{}}
	r.checkKubelet(ctx, h)
	r.checkControlPlane(ctx, h)
	if own := r.ownEtcd(); len(own) > 0 && r.etcdHTTP(own[0]) != "" {
		cfg, _ := r.etcdTLS() // without it, the check fails if TLS is needed
		h.page(ctx, "etcd", r.etcdHTTP(own[0])+"/health", cfg)
	}
	h.Wait()
	return h.results, ctx.Err()
}

// wired returns a run that knows where things are, and collects nothing.
func wired(o Options) (*run, error) {
	o = o.withDefaults()
	root, err := openRoot(o.Root)
	if err != nil {
		return nil, err
	}
	return &run{o: o, root: root, paths: findWiring(root)}, nil
}

// healthChecks run at the same time.
type healthChecks struct {
	sync.WaitGroup
	mu      sync.Mutex
	results map[string]error
}

func (h *healthChecks) start(name string, check func() error) {
	h.Go(func() { h.record(name, check()) })
}

func (h *healthChecks) record(name string, result error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !errors.Is(result, errUndecided) {
		h.results[name] = result
	}
}

// page checks a health page, with the first of the credentials that the server accepts.
func (h *healthChecks) page(ctx context.Context, name, address string, credentials ...*tls.Config) {
	h.start(name, func() error {
		for _, cfg := range credentials {
			if _, err := readPage(ctx, httpClient(cfg), address); !hasStatus(err, http.StatusUnauthorized, http.StatusForbidden) {
				return err
			}
		}
		return errUndecided
	})
}

// errUndecided is the result of a check that neither passed nor failed.
var errUndecided = errors.New("the answer does not tell")

type statusError int

func (e statusError) Error() string { return fmt.Sprint("HTTP ", int(e)) }

func hasStatus(err error, statuses ...statusError) bool {
	status, ok := errors.AsType[statusError](err)
	return ok && slices.Contains(statuses, status)
}

func readPage(ctx context.Context, client *http.Client, address string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, err
	}
	res, err := client.Do(req)
	if err != nil {
		return nil, unwrapURL(err)
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return nil, statusError(res.StatusCode)
	}
	return io.ReadAll(io.LimitReader(res.Body, 4<<20))
}

// localAddress is where a listener is reached without leaving the node.
func localAddress(bound, port string) string {
	if address := net.JoinHostPort(bound, port); ownAddress(address) {
		return address
	}
	return net.JoinHostPort("127.0.0.1", port)
}

func (r *run) hasKubelet() bool {
	l := r.paths.layout
	return r.root.has(kubeDir+"/kubelet.conf") || r.root.has(kubeletDir+"/config.yaml") || l.HasServer() && r.root.has(l.DataDir+"/agent/kubelet.kubeconfig")
}

func (r *run) checkKubelet(ctx context.Context, h *healthChecks) {
	if !r.hasKubelet() {
		return
	}
	config, _ := yamlfields.Parse(r.root.small(append(r.paths.kubelet["config"], kubeletDir+"/config.yaml")[0]))
	if port := cmp.Or(config.Value("healthzPort"), "10248"); port != "0" {
		h.page(ctx, "kubelet", "http://"+localAddress(config.Value("healthzBindAddress"), port)+"/healthz", nil)
	}
	r.checkRuntime(ctx, h)
}

// checkControlPlane expects a component by its credentials too, because its manifest may be lost or broken.
func (r *run) checkControlPlane(ctx context.Context, h *healthChecks) {
	unverified := &tls.Config{InsecureSkipVerify: true} //nolint:gosec // health pages only
	containers := r.staticContainers()
	for _, c := range containers {
		if address := c.livenessURL(); address != "" && slices.Contains(controlPlane, c.Name) {
			h.page(ctx, c.Name+" liveness probe", address, unverified)
		}
	}
	listener := func(name, credential, port string) string {
		bound := ""
		if i := slices.IndexFunc(containers, func(c staticContainer) bool { return c.Name == name }); i >= 0 {
			bound, port = cmp.Or(containers[i].values([]string{"bind-address"})...), cmp.Or(append(containers[i].values([]string{"secure-port"}), port)...)
		} else if credential == "" || !r.root.has(credential) {
			return ""
		}
		return "https://" + localAddress(bound, port)
	}
	for name, port := range map[string]string{"kube-controller-manager": "10257", "kube-scheduler": "10259"} {
		if server := listener(name, kubeconfigOf(name), port); server != "" {
			h.page(ctx, name, server+"/healthz", unverified)
		}
	}
	credential, port := kubeDir+"/pki/apiserver.crt", "6443"
	if l := r.paths.layout; l.HasServer() {
		_, own, _ := net.SplitHostPort(r.paths.endpoint)
		credential, port = l.Admin, cmp.Or(own, port)
	}
	if server := listener("kube-apiserver", credential, port); server != "" {
		credentials := []*tls.Config{unverified}
		if admin := r.localClient(r.paths.layout.Admin, kubeDir+"/super-admin.conf"); admin != nil {
			credentials = append(credentials, admin)
			r.checkThroughAPI(ctx, h, server, admin, containers)
		}
		h.page(ctx, "kube-apiserver", server+"/readyz", credentials...)
	}
}

var controlPlane = []string{"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"}

// livenessURL is what the kubelet asks before it kills a container. It is "" unless that is an address of this node.
func (c staticContainer) livenessURL() string {
	get := c.Liveness.Get
	for _, port := range c.Ports {
		if port.Name == get.Port {
			get.Port = port.Number
		}
	}
	address := net.JoinHostPort(get.Host, get.Port)
	if get.Port == "" || !ownAddress(address) {
		return ""
	}
	return strings.ToLower(cmp.Or(get.Scheme, "http")) + "://" + address + "/" + strings.TrimPrefix(get.Path, "/")
}

// ownEtcd returns the client URLs of etcd that are on this node.
func (r *run) ownEtcd() []string {
	return slices.DeleteFunc(slices.Clone(r.paths.endpoints), func(endpoint string) bool {
		u, err := url.Parse(endpoint)
		return err != nil || !ownAddress(u.Host)
	})
}
