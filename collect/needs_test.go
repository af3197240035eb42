//go:build linux

package collect

import (
	"encoding/base64"
	"encoding/pem"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/bundle/hostfacts"
	"coldplane/internal/evidence/distro"
)

func TestDenialsAreThoseOfTheControlPlane(t *testing.T) {
	got := parseDenials(`type=AVC msg=audit(100.1:1): avc:  denied  { write } for pid=1 comm="etcd" name="db" tcontext=u:r:var_t:s0 permissive=0
type=AVC msg=audit(200.1:2): avc:  denied  { write } for pid=2 comm="etcd" name="db" tcontext=u:r:var_t:s0 permissive=0
type=AVC msg=audit(201.1:3): avc:  denied  { read } for pid=3 comm="kubelet" name="logged" tcontext=u:r:var_t:s0 permissive=1
type=AVC msg=audit(202.1:4): avc:  denied  { read } for pid=4 comm="httpd" name="private" tcontext=u:r:home_t:s0 permissive=0
300.5 cp1 audit[5]: AVC apparmor="DENIED" operation="open" profile="cri" name="/etc/kubernetes/pki/ca.crt" comm="kube-apiserver"
type=AVC msg=audit(400.1:5): avc:  denied  { name_connect } for pid=6 comm="haproxy" dest=6443 permissive=0
type=AVC msg=audit(400.1:6): avc:  denied  { execute } for pid=7 comm="keepalived" name="check.sh" permissive=0
type=AVC msg=audit(400.1:7): avc:  denied  { execute } for pid=8 comm="(kubelet)" name="kubelet" permissive=0
type=AVC msg=audit(400.1:8): avc:  denied  { execute } for pid=9 comm="(ntainerd)" name="containerd" permissive=0
`)
	want := []hostfacts.Denial{
		{At: time.Unix(200, 0).UTC(), Module: "SELinux", Comm: "etcd", Operation: "write", Name: "db", Label: "u:r:var_t:s0"},
		{At: time.Unix(300, 0).UTC(), Module: "AppArmor", Comm: "kube-apiserver", Operation: "open", Name: "/etc/kubernetes/pki/ca.crt", Label: "cri"},
		{At: time.Unix(400, 0).UTC(), Module: "SELinux", Comm: "haproxy", Operation: "name_connect", Port: 6443},
		{At: time.Unix(400, 0).UTC(), Module: "SELinux", Comm: "keepalived", Operation: "execute", Name: "check.sh"},
		{At: time.Unix(400, 0).UTC(), Module: "SELinux", Comm: "(kubelet)", Operation: "execute", Name: "kubelet"},
		{At: time.Unix(400, 0).UTC(), Module: "SELinux", Comm: "(ntainerd)", Operation: "execute", Name: "containerd"},
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %+v", got)
	}
}

func TestDialedAddressesComeFromTheConfiguration(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"etc/kubernetes/manifests/etcd.yaml": `spec:
  containers:
  - command: [etcd, "--data-dir=/var/lib/etcd", "--initial-cluster=a=https://192.0.2.1:2380,b=https://192.0.2.2:2380"]
    ports: [{name: probe-port, containerPort: 2381}]
    livenessProbe: {httpGet: {host: 127.0.0.1, port: probe-port}}
`,
		"etc/kubernetes/manifests/kube-apiserver.yaml": "- --advertise-address=192.0.2.1\n- --authorization-config=/srv/authz.yaml\n- --audit-webhook-config-file=/srv/audit.conf\n",
		"srv/authz.yaml":              "authorizers:\n- webhook: {connectionInfo: {kubeConfigFile: /srv/guard.conf}}\n",
		"srv/guard.conf":              "clusters:\n- cluster: {server: 'https://guard.example/authorize'}\n",
		"srv/audit.conf":              "clusters:\n- cluster: {server: 'http://169.254.0.9/'}\n",
		"var/lib/kubelet/config.yaml": "port: 10251\nclusterDNS: [192.0.2.10, 192.0.2.11]\n",
	} {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	root, err := openRoot(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer root.close()
	want := []dialed{{"probe", "127.0.0.1:2381"}, {"peer", "192.0.2.1:2380"}, {"peer", "192.0.2.2:2380"}, {"kubelet", "192.0.2.1:10251"}, {"cluster-dns", "192.0.2.10:53"}, {"webhook", "guard.example:443"}}
	w := findWiring(root)
	if !slices.Equal(w.dialed, want) {
		t.Errorf("got %v, want %v", w.dialed, want)
	}
	for _, c := range []struct{ members, kubelets []string }{
		{nil, []string{"192.0.2.2:10251"}},
		{[]string{"https://192.0.2.1:2380", "https://192.0.2.3:2380", "https://169.254.0.9:2380", "http://localhost:2380"}, []string{"192.0.2.3:10251"}},
	} {
		if got := w.otherKubelets(func() []string { return c.members }); !slices.Equal(got, c.kubelets) {
			t.Errorf("with the members %v, the other kubelets are %v, want %v", c.members, got, c.kubelets)
		}
	}
}

func TestDynamicCertLosesItsKey(t *testing.T) {
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	cert := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	key := pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: []byte("not a real key")})
	encode := base64.StdEncoding.EncodeToString
	out, _, _ := asDynamicCert([]byte(`{"data":{"tls.crt":"` + encode(slices.Concat(cert, key)) + `","tls.key":"` + encode(key) + `"}}`))
	if kept := string(distro.DynamicCertPEM(out)); strings.Contains(string(out), "tls.key") || strings.Contains(kept, "PRIVATE") || !strings.Contains(kept, "CERTIFICATE") {
		t.Errorf("kept %s", out)
	}
}
