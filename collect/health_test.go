//go:build linux

package collect

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	runtimev1 "k8s.io/cri-api/pkg/apis/runtime/v1"

	"coldplane/bundle/bundletest"
)

func nodeWithEtcd(t *testing.T, serve http.HandlerFunc) Options {
	server, root := httptest.NewServer(serve), t.TempDir()
	t.Cleanup(server.Close)
	bundletest.Write(t, root, map[string]string{"etc/kubernetes/manifests/etcd.yaml": "- --data-dir=/var/lib/etcd\n- --listen-client-urls=" + server.URL + "\n"})
	return Options{Root: root}
}

func TestHealthAsksOnlyWhatTheNodeHas(t *testing.T) {
	for status, want := range map[int]string{http.StatusOK: "map[etcd:<nil>]", http.StatusUnauthorized: "map[]", http.StatusServiceUnavailable: "map[etcd:HTTP 503]"} {
		results, err := Health(t.Context(), nodeWithEtcd(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }))
		if err != nil || fmt.Sprint(results) != want {
			t.Errorf("with %d: %v, %v", status, results, err)
		}
	}
}

func TestLivenessProbeIsAskedAsTheKubeletDoes(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/livez" {
			http.NotFound(w, r)
		}
	}))
	defer server.Close()
	port := server.URL[strings.LastIndex(server.URL, ":")+1:]
	for probe, want := range map[string]string{
		"host: 127.0.0.1, path: /livez, port: probe-port": "map[etcd liveness probe:<nil>]",
		"host: 127.0.0.1, path: /lives, port: " + port:    "map[etcd liveness probe:HTTP 404]",
		"host: another-machine.invalid, port: " + port:    "map[]",
	} {
		root := t.TempDir()
		bundletest.Write(t, root, map[string]string{"etc/kubernetes/manifests/etcd.yaml": fmt.Sprintf(
			"spec: {containers: [{name: etcd, ports: [{name: probe-port, containerPort: %s}], livenessProbe: {httpGet: {%s}}}]}\n", port, probe)})
		r, err := wired(Options{Root: root})
		if err != nil {
			t.Fatal(err)
		}
		defer r.root.close()
		h := &healthChecks{results: map[string]error{}}
		r.checkControlPlane(t.Context(), h)
		h.Wait()
		if got := fmt.Sprint(h.results); got != want {
			t.Errorf("with %s: %s", probe, got)
		}
	}
}

func TestRefusedPageIsAskedWithTheNextCredentials(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(map[string]int{"anonymous": http.StatusUnauthorized, "admin": http.StatusInternalServerError}[r.TLS.ServerName])
	}))
	defer server.Close()
	h := &healthChecks{results: map[string]error{}}
	h.page(t.Context(), "api", server.URL, &tls.Config{InsecureSkipVerify: true, ServerName: "anonymous"}, &tls.Config{InsecureSkipVerify: true, ServerName: "admin"})
	h.Wait()
	if !hasStatus(h.results["api"], http.StatusInternalServerError) {
		t.Error(h.results)
	}
}

func TestAbsentLeaseFailsWhereItMustExist(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	for flag, want := range map[string]string{
		"--leader-elect=true":                 "kube-scheduler lease",
		"--leader-elect=false":                "",
		"--leader-elect-resource-name=second": "",
		"--config=/etc/scheduler.yaml":        "",
	} {
		for file, more := range map[string][]string{"etc/kubernetes/kubelet.conf": {"kubelet API", "node lease"}, "var/lib/kubelet/config.yaml": nil} {
			root := t.TempDir()
			bundletest.Write(t, root, map[string]string{file: "kind: Config\n"})
			r, err := wired(Options{Root: root})
			if err != nil {
				t.Fatal(err)
			}
			defer r.root.close()
			h := &healthChecks{results: map[string]error{}}
			r.checkThroughAPI(t.Context(), h, server.URL, nil, []staticContainer{{Name: "kube-scheduler", Command: []string{"kube-scheduler", flag}}})
			h.Wait()
			got := strings.Join(slices.Sorted(maps.Keys(h.results)), " ")
			if want := strings.TrimSpace(want + " " + strings.Join(more, " ")); got != want || slices.Contains(slices.Collect(maps.Values(h.results)), nil) {
				t.Errorf("with %s and %s: %v", flag, file, h.results)
			}
		}
	}
}

func TestKubeconfigIsTriedAtItsOwnServer(t *testing.T) {
	untrusted := httptest.NewTLSServer(http.NotFoundHandler()) // the kubeconfig lacks its CA
	defer untrusted.Close()
	usual := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer usual.Close()
	key, err := x509.MarshalPKCS8PrivateKey(untrusted.TLS.Certificates[0].PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	data := func(kind string, der []byte) string {
		return base64.StdEncoding.EncodeToString(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
	}
	certificate := data("CERTIFICATE", untrusted.Certificate().Raw)
	const kubeconfig = "clusters:\n- cluster:\n    server: %s\nusers:\n- user:\n    client-certificate-data: %s\n    client-key-data: %s\n"
	for server, want := range map[string]string{untrusted.URL: "x509", "https://another-machine.invalid:6443": "<nil>"} {
		root := t.TempDir()
		bundletest.Write(t, root, map[string]string{"etc/kubernetes/scheduler.conf": fmt.Sprintf(kubeconfig, server, certificate, data("PRIVATE KEY", key))})
		r, err := wired(Options{Root: root})
		if err != nil {
			t.Fatal(err)
		}
		defer r.root.close()
		if err := r.canRead(t.Context(), kubeconfigOf("kube-scheduler"), usual.URL); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("with %s: %v", server, err)
		}
	}
}

func TestEtcdThatHidesItsMetricsCountsAsSlow(t *testing.T) {
	if slow, err := EtcdIsSlow(t.Context(), nodeWithEtcd(t, http.NotFound), 0); err != nil || !slow {
		t.Error(slow, err)
	}
}

func TestEtcdIsSlowByItsRecentSyncs(t *testing.T) {
	for seconds, want := range map[float64]bool{0.002: false, 0.2: true} {
		var syncs atomic.Int32
		o := nodeWithEtcd(t, func(w http.ResponseWriter, _ *http.Request) {
			n := float64(syncs.Add(1))
			fmt.Fprintf(w, "#\netcd_disk_wal_fsync_duration_seconds_sum %g\netcd_disk_wal_fsync_duration_seconds_count %g\netcd_server_slow_apply_total 9\n", 500+n*seconds, n)
		})
		if slow, err := EtcdIsSlow(t.Context(), o, 0); err != nil || slow != want {
			t.Errorf("%g s: %t, %v", seconds, slow, err)
		}
	}
}

func TestLeaseFailsAfterItsDuration(t *testing.T) {
	for age, fails := range map[int64]bool{30: false, 50: true} {
		r := &run{o: Options{Now: func() time.Time { return time.Unix(age, 0) }}}
		if err := r.leaseIsHeld([]byte(`{"spec":{"renewTime":"1970-01-01T00:00:00.000000Z","leaseDurationSeconds":40}}`)); (err != nil) != fails {
			t.Errorf("after %d s: %v", age, err)
		}
	}
}

func TestRestartLoop(t *testing.T) {
	now := time.Unix(1e6, 0)
	for name, c := range map[string]struct {
		secondsAgo []int
		sandboxes  string
		fails      bool
	}{
		"one run":                  {[]int{5}, "a", false},
		"a restart after a day":    {[]int{86400, 5}, "aa", false},
		"an edit of its manifest":  {[]int{20, 5}, "ab", false},
		"killed by its probe":      {[]int{5, 17}, "aa", true},
		"it has outlived the loop": {[]int{42, 30}, "aa", false},
	} {
		containers := []*runtimev1.Container{{Metadata: &runtimev1.ContainerMetadata{Name: "coredns"}, CreatedAt: now.UnixNano()}}
		for i, ago := range c.secondsAgo {
			containers = append(containers, &runtimev1.Container{
				Metadata: &runtimev1.ContainerMetadata{Name: "etcd"}, PodSandboxId: c.sandboxes[i : i+1], CreatedAt: now.Add(-time.Duration(ago) * time.Second).UnixNano(),
			})
		}
		if err := restartLoop("etcd", containers, now); (err != nil) != c.fails {
			t.Errorf("%s: %v", name, err)
		}
	}
}
