//go:build linux

package collect

import (
	"encoding/base64"
	"encoding/json"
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

func TestFiltersKeepOnlyWhatStopsPackets(t *testing.T) {
	got := append(iptablesFilters("iptables", `*filter
:INPUT DROP [3:180]
:OUTPUT ACCEPT [0:0]
[9:540] -A INPUT -p tcp --dport 22 -j ACCEPT
[4:240] -A INPUT -p tcp --dport 6443 -m comment --comment "ticket \"7\" -j DROP" -j REJECT --reject-with tcp-reset
[1:60] -A INPUT -m comment --comment "not -j DROP" -j ACCEPT
COMMIT
`), nftFilters(`table inet edge {
	chain input {
		type filter hook input priority filter; policy drop;
		tcp dport 22 accept comment "do not drop"
		tcp dport { 2379, 2380 } counter packets 5 bytes 300 drop comment "private"
		reject with icmpx admin-prohibited
	}
}
`)...)
	want := []hostfacts.Filter{
		{Program: "iptables", Table: "filter", Chain: "INPUT", Verdict: "drop", Packets: packets("3")},
		{Program: "iptables", Table: "filter", Chain: "INPUT", Rule: "-p tcp --dport 6443 -j REJECT --reject-with tcp-reset", Verdict: "reject", Packets: packets("4")},
		{Program: "nft", Table: "inet edge", Chain: "input", Verdict: "drop"},
		{Program: "nft", Table: "inet edge", Chain: "input", Rule: "tcp dport { 2379, 2380 } drop", Verdict: "drop", Packets: packets("5")},
		{Program: "nft", Table: "inet edge", Chain: "input", Rule: "reject with icmpx admin-prohibited", Verdict: "reject"},
	}
	a, _ := json.Marshal(got)
	b, _ := json.Marshal(want)
	if string(a) != string(b) {
		t.Errorf("got  %s\nwant %s", a, b)
	}
}

func TestDenialsAreThoseOfTheControlPlane(t *testing.T) {
	got := parseDenials(`type=AVC msg=audit(100.1:1): avc:  denied  { write } for pid=1 comm="etcd" name="db" tcontext=u:r:var_t:s0 permissive=0
type=AVC msg=audit(200.1:2): avc:  denied  { write } for pid=2 comm="etcd" name="db" tcontext=u:r:var_t:s0 permissive=0
type=AVC msg=audit(201.1:3): avc:  denied  { read } for pid=3 comm="kubelet" name="logged" tcontext=u:r:var_t:s0 permissive=1
type=AVC msg=audit(202.1:4): avc:  denied  { read } for pid=4 comm="httpd" name="private" tcontext=u:r:home_t:s0 permissive=0
300.5 cp1 audit[5]: AVC apparmor="DENIED" operation="open" profile="cri" name="/etc/kubernetes/pki/ca.crt" comm="kube-apiserver"
`)
	want := []hostfacts.Denial{
		{At: time.Unix(200, 0).UTC(), Module: "SELinux", Comm: "etcd", Operation: "write", Name: "db", Label: "u:r:var_t:s0"},
		{At: time.Unix(300, 0).UTC(), Module: "AppArmor", Comm: "kube-apiserver", Operation: "open", Name: "/etc/kubernetes/pki/ca.crt", Label: "cri"},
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
		"var/lib/kubelet/config.yaml": "port: 10251\n",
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
	want := []dialed{{"probe", "127.0.0.1:2381"}, {"peer", "192.0.2.1:2380"}, {"peer", "192.0.2.2:2380"}, {"kubelet", "192.0.2.1:10251"}, {"webhook", "guard.example:443"}}
	if got := findWiring(root).dialed; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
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
