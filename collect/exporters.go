//go:build linux

package collect

import (
	"bytes"
	"crypto/tls"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"coldplane/internal/evidence/sampled"
	"coldplane/internal/text/lazyregexp"
)

// An exporter is a program on this node whose metrics are sampled.
type exporter struct {
	program string
	url     string
	client  *http.Client
	prefix  string // of the program's own families
	keep    func(line []byte) bool

	pages [2][]byte
	times [2]time.Time
	err   error
}

// plainSample allows only known labels, and only names and numbers as their values.
var plainSample = lazyregexp.New(`^\w{1,120}(?:\{(?:(?:le|To|From|Type|Local|Remote|op|success|type|server_version|cluster_version|server_id|` +
	`component|dry_run|group|version|resource|subresource|scope|verb|operation|request_kind|flow_schema|priority_level|reason)="[\w./*+-]{0,120}",?)+\})? [-+.e\d]{1,32}$`)

var (
	processFamilies = []string{"process_cpu_seconds_total", "process_resident_memory_bytes", "process_start_time_seconds"}
	etcdFamilies    = []string{"etcd_disk_", "etcd_network_", "etcd_server_", "etcd_mvcc_", "etcd_snap_", "etcd_debugging_mvcc_", "etcd_cluster_"}
	apiFamilies     = []string{"apiserver_request_duration_seconds_sum", "apiserver_request_duration_seconds_count", "apiserver_response_sizes_sum",
		"etcd_request_duration_seconds_sum", "etcd_request_duration_seconds_count", "apiserver_current_inflight_requests",
		"apiserver_flowcontrol_rejected_requests_total", "apiserver_flowcontrol_current_inqueue_requests"}
)

// ofFamilies selects the plain samples of the process, and those whose name begins with one of some prefixes.
func ofFamilies(prefixes []string) func(line []byte) bool {
	prefixes = slices.Concat(prefixes, processFamilies)
	return func(line []byte) bool {
		return slices.ContainsFunc(prefixes, func(p string) bool { return bytes.HasPrefix(line, []byte(p)) }) && plainSample.Match(line)
	}
}

// exporters returns the node's own etcd member and API server. Those of other nodes have other disks and processors.
func (r *run) exporters() (out []*exporter) {
	endpoints := slices.Concat(r.etcdEndpoints(), r.paths.urls("listen-client-http-urls"), r.paths.urls("listen-metrics-urls"))
	if r.paths.layout.EtcdMetrics != "" {
		endpoints = append(endpoints, r.paths.layout.EtcdMetrics)
	}
	// The last one is made for metrics. A client URL may serve gRPC alone.
	for _, endpoint := range slices.Backward(endpoints) {
		if u, err := url.Parse(endpoint); err == nil && ownAddress(u.Host) {
			auth, _ := r.etcdTLS() // without a certificate, the request says why it fails
			out = append(out, &exporter{program: sampled.Etcd, url: endpoint, client: scrapeClient(auth), prefix: "etcd_", keep: ofFamilies(etcdFamilies)})
			break
		}
	}
	servers := slices.Concat(r.paths.local, r.paths.api)
	if i, auth := slices.IndexFunc(servers, ownAddress), r.apiCredentials(); i >= 0 && auth != nil {
		out = append(out, &exporter{program: sampled.APIServer, url: "https://" + servers[i], client: scrapeClient(r.apiTLS(auth, servers[i])), prefix: "apiserver_", keep: ofFamilies(apiFamilies)})
	}
	return out
}

// scrapeClient keeps its connection, to spare a busy server the handshakes.
func scrapeClient(auth *tls.Config) *http.Client {
	c := httpClient(auth)
	c.Transport, c.Timeout = &http.Transport{TLSClientConfig: auth, DisableCompression: true}, scrapeTimeout
	return c
}

// ownAddress reports whether host:port is on this machine. It resolves no name.
func ownAddress(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	ip := net.ParseIP(host)
	own, _ := net.InterfaceAddrs()
	return host == "localhost" || ip.IsLoopback() || slices.ContainsFunc(own, func(a net.Addr) bool {
		n, ok := a.(*net.IPNet)
		return ok && n.IP.Equal(ip)
	})
}

// urls returns the elements of a flag that holds a list.
func (w *wiring) urls(flag string) []string {
	return strings.FieldsFunc(strings.Join(w.flags[flag], ","), func(r rune) bool { return r == ',' })
}

func (w *wiring) peerPorts() []uint16 {
	ports := []uint16{2380}
	for _, peer := range slices.Concat(w.urls("listen-peer-urls"), w.urls("initial-cluster")) {
		ports = append(ports, portOf(peer))
	}
	return ports
}

func (w *wiring) apiPort() uint16 {
	if len(w.local) == 0 {
		return 6443
	}
	return portOf(w.local[0])
}

// portOf returns the port at the end of an address or URL, or 0.
func portOf(address string) uint16 {
	port, _ := strconv.ParseUint(address[strings.LastIndexByte(address, ':')+1:], 10, 16)
	return uint16(port)
}
