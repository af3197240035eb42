package e2e

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"net"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/bundle/bundletest"
	"coldplane/internal/evidence/kine/kinetest"
	"coldplane/report"
)

// A fakeNode is a node root under construction. Its paths are spelled out here, not taken
// from package distro, so that the descriptions are tested too.
type fakeNode struct {
	t       *testing.T
	files   map[string]string
	links   map[string]string
	secrets map[string]string // secret -> where
	certs   []string
	cas     map[string]issuer
	expired string // the certificate that is issued expired, or allLeaves
	db      string // etcd's data directory
}

type issuer struct {
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
}

const allLeaves = "*"

var fakeNow = time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)

// secret returns a new secret in the form that k3s generates.
func (n *fakeNode) secret(where string) string {
	b := make([]byte, 16)
	_, _ = rand.Read(b)
	s := fmt.Sprintf("%x", b)
	n.secrets[s] = where
	return s
}

// issue writes a certificate and its key; without a CA, a CA.
func (n *fakeNode) issue(cert, key, ca string) {
	k, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		n.t.Fatal(err)
	}
	c := &x509.Certificate{SerialNumber: big.NewInt(int64(len(n.certs) + 1)), Subject: pkix.Name{CommonName: path.Base(cert), Organization: []string{"system:masters"}},
		NotBefore: fakeNow.AddDate(-1, 0, -9), NotAfter: fakeNow.AddDate(0, 10, 0), BasicConstraintsValid: true}
	by := n.cas[ca]
	if ca == "" {
		c.IsCA, c.KeyUsage, c.NotAfter = true, x509.KeyUsageCertSign, fakeNow.AddDate(9, 0, 0)
		by = issuer{c, k}
		n.cas[cert] = by
	} else {
		c.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}
		c.DNSNames = []string{"cp1", "localhost", "kubernetes", "kubernetes.default", "kubernetes.default.svc", "kubernetes.default.svc.cluster.local"}
		c.IPAddresses = []net.IP{net.IPv4(127, 0, 0, 1), net.IPv4(10, 0, 0, 11)}
	}
	if cert == n.expired || n.expired == allLeaves && !c.IsCA {
		c.NotAfter = fakeNow.AddDate(0, 0, -2)
	}
	der, err := x509.CreateCertificate(rand.Reader, c, by.cert, k.Public(), by.key)
	if err != nil {
		n.t.Fatal(err)
	}
	secret, _ := x509.MarshalECPrivateKey(k)
	n.files[cert] = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	n.files[key] = string(pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: secret}))
	n.secrets[strings.Split(n.files[key], "\n")[1][12:48]] = key
	n.certs = append(n.certs, cert)
}

// pki writes a CA and its leaves, as NAME.crt and NAME.key.
func (n *fakeNode) pki(dir, ca string, leaves ...string) {
	n.issue(dir+ca+".crt", dir+ca+".key", "")
	for _, l := range leaves {
		n.issue(path.Clean(dir+l+".crt"), path.Clean(dir+l+".key"), dir+ca+".crt")
	}
}

const fakeKubeconfig = `apiVersion: v1
clusters:
- cluster: {server: "https://127.0.0.1:6443", certificate-authority%[1]s: %[2]s}
  name: default
contexts:
- context: {cluster: default, user: default}
  name: default
current-context: default
kind: Config
users:
- name: default
  user:
    client-certificate%[1]s: %[3]s
    client-key%[1]s: %[4]s
`

func (n *fakeNode) embedding(p, ca, client string) {
	n.files[p] = fmt.Sprintf(fakeKubeconfig, "-data", b64of(n.files[ca]), b64of(n.files[client+".crt"]), b64of(n.files[client+".key"]))
	n.certs = append(n.certs, p)
}

func (n *fakeNode) pod(dir, name string, flags ...string) {
	if name == "kube-apiserver" {
		n.pki("/etc/", "sa")
		n.certs = n.certs[:len(n.certs)-1] // only its key is used
		flags = append(flags, "--authorization-mode=Node,RBAC", "--service-account-issuer=https://kubernetes.default.svc",
			"--service-account-key-file=/etc/sa.crt", "--service-account-signing-key-file=/etc/sa.key")
	}
	n.files[dir+"/"+name+".yaml"] = fmt.Sprintf(`apiVersion: v1
kind: Pod
metadata: {name: %[1]s, namespace: kube-system, labels: {component: %[1]s, tier: control-plane}}
spec:
  hostNetwork: true
  containers:
  - name: %[1]s
    image: example.org/%[1]s:v1.33.1
    command:
    - %[1]s
    - %[2]s
    volumeMounts: [{name: etc, mountPath: /etc}, {name: var, mountPath: /var}]
  volumes:
  - {name: etc, hostPath: {path: /etc}}
  - {name: var, hostPath: {path: /var}}
`, name, strings.Join(flags, "\n    - "))
}

// kubeadm lays out what kubeadm and kubespray share.
func (n *fakeNode) kubeadm(pki, etcdCA, etcdClient, etcdKey string) {
	n.pki(pki, "ca", "apiserver", "apiserver-kubelet-client")
	n.pki(pki, "front-proxy-ca", "front-proxy-client")
	n.embedding("/etc/kubernetes/admin.conf", pki+"ca.crt", pki+"apiserver-kubelet-client")
	n.pod("/etc/kubernetes/manifests", "kube-apiserver", "--tls-cert-file="+pki+"apiserver.crt", "--tls-private-key-file="+pki+"apiserver.key", "--client-ca-file="+pki+"ca.crt",
		"--etcd-servers=https://127.0.0.1:2379", "--etcd-cafile="+etcdCA, "--etcd-certfile="+etcdClient, "--etcd-keyfile="+etcdKey)
	n.pod("/etc/kubernetes/manifests", "kube-controller-manager", "--v=1")
	n.pod("/etc/kubernetes/manifests", "kube-scheduler", "--v=1")
	n.files["/etc/kubernetes/kubeadm-config.yaml"] = "apiVersion: kubeadm.k8s.io/v1beta4\nkind: InitConfiguration\ncertificateKey: " + n.secret("certificateKey") + "\n"
}

// rancher lays out what k3s and RKE2 share.
func (n *fakeNode) rancher(name, unit, d string) {
	tls, etc := d+"/server/tls/", "/etc/rancher/"+name
	n.pki(tls, "client-ca", "client-admin", "client-controller", "client-scheduler", "client-kube-apiserver", "client-kube-proxy", "../../agent/client-kubelet")
	n.pki(tls, "server-ca", "serving-kube-apiserver", "../../agent/serving-kubelet")
	n.pki(tls, "request-header-ca", "client-auth-proxy")
	n.pki(tls, "etcd/server-ca", "etcd/server-client", "etcd/client")
	n.pki(tls, "etcd/peer-ca", "etcd/peer-server-client")
	n.files[d+"/agent/server-ca.crt"], n.certs = n.files[tls+"server-ca.crt"], append(n.certs, d+"/agent/server-ca.crt")
	n.embedding(etc+"/"+name+".yaml", tls+"server-ca.crt", tls+"client-admin")
	n.files[d+"/agent/kubelet.kubeconfig"] = fmt.Sprintf(fakeKubeconfig, "", d+"/agent/server-ca.crt", d+"/agent/client-kubelet.crt", d+"/agent/client-kubelet.key")
	n.files[d+"/server/cred/controller.kubeconfig"] = fmt.Sprintf(fakeKubeconfig, "", tls+"server-ca.crt", tls+"client-controller.crt", tls+"client-controller.key")
	token, password := n.secret("token file"), n.secret("node password")
	for p, text := range map[string]string{
		d + "/server/token":                        "K10" + strings.Repeat("ab12", 16) + "::server:" + token + "\n",
		d + "/server/cred/passwd":                  n.secret("passwd") + ",node,node,k3s:agent\n",
		d + "/server/cred/ipsec.psk":               n.secret("psk") + n.secret("psk") + n.secret("psk") + "\n",
		d + "/server/cred/encryption-config.json":  `{"apiVersion":"apiserver.config.k8s.io/v1","kind":"EncryptionConfiguration","resources":[{"resources":["secrets"],"providers":[{"aescbc":{"keys":[{"name":"a","secret":"` + b64of(n.secret("AES key")) + `"}]}}]}]}`,
		tls + "dynamic-cert.json":                  `{"metadata":{"name":"k3s-serving"},"data":{"tls.key":"` + b64of(n.files[tls+"client-admin.key"]) + `"}}`,
		n.db + "/config":                           "name: cp1-1a2b\nquota-backend-bytes: 4294967296\n",
		d + "/server/db/snapshots/on-demand-cp1-1": n.secret("snapshot"),
		d + "/agent/etc/containerd/config.toml":    "[plugins.cri.registry.configs.r.auth]\n  password = \"" + n.secret("containerd") + "\"\n",
		"/etc/rancher/node/password":               password + "\n",
		etc + "/registries.yaml":                   "configs:\n  r:\n    auth:\n      password: " + n.secret("registries.yaml") + "\n",
		etc + "/config.yaml": "token: " + n.secret("token") + "\netcd-s3-access-key: " + n.secret("S3") + "\netcd-s3-secret-key: " + n.secret("S3") +
			"\nkube-cloud-controller-manager-arg:\n- oidc-client-secret=" + n.secret("passed flag") + "\nkube-apiserver-arg:\n- event-ttl=2h\n- audit-policy-file=/srv/audit.yaml\n",
		"/srv/audit.yaml":                      "apiVersion: audit.k8s.io/v1\nkind: Policy\n",
		etc + "/config.yaml.d/50-rancher.yaml": `{"agent-token": "` + n.secret("drop-in") + `", "vpn-auth": "name=tailscale,joinKey=` + n.secret("VPN") + `"}`,
		"/etc/systemd/system/" + unit + ".service": "[Service]\nEnvironment=AWS_SECRET_ACCESS_KEY=/" + n.secret("Environment") + "\nExecStart=/usr/local/bin/" + name + " \\\n    server \\\n\t'--token' \\\n\t'/" +
			n.secret("unit") + "' \\\n\t'--data-dir' \\\n\t'" + d + "' \\\n",
		"/etc/systemd/system/" + unit + ".service.env": "K3S_TOKEN='/" + n.secret("environment file") + "'\nDSN='mysql://k3s:" + n.secret("datastore") + "@tcp(db:3306)/k3s'\n",
	} {
		n.files[p] = text
	}
	n.links[d+"/server/node-token"] = d + "/server/token"
	for _, line := range []string{"Starting " + name + " v1.33.1+" + name + "1", "joining with " + token, "node " + password, "K10" + strings.Repeat("cd34", 16) + "::node:" + n.secret("another token"),
		"dial k3s:" + n.secret("DSN") + "@tcp(db:3306)/k3s"} {
		n.files["/var/log/syslog"] += "2026-05-31T23:00:00+00:00 cp1 " + name + `[9]: time="2026-05-31T23:00:00Z" level=info msg="` + line + "\"\n"
	}
}

var fakeDistributions = []struct {
	name, db, expired, fix string
	kept                   []string // texts that the bundle must hold
	build                  func(n *fakeNode)
}{
	{"kubeadm", "/var/lib/etcd", "/etc/kubernetes/pki/apiserver.crt", "kubeadm certs renew", nil, func(n *fakeNode) {
		const pki = "/etc/kubernetes/pki/"
		n.pki(pki, "etcd/ca", "etcd/server", "etcd/peer", "etcd/healthcheck-client", "apiserver-etcd-client")
		n.kubeadm(pki, pki+"etcd/ca.crt", pki+"apiserver-etcd-client.crt", pki+"apiserver-etcd-client.key")
		n.pod("/etc/kubernetes/manifests", "etcd", "--name=cp1", "--listen-client-urls=https://127.0.0.1:2379", "--advertise-client-urls=https://127.0.0.1:2379",
			"--cert-file="+pki+"etcd/server.crt", "--key-file="+pki+"etcd/server.key", "--client-cert-auth=true", "--trusted-ca-file="+pki+"etcd/ca.crt", "--data-dir=/var/lib/etcd")
	}},
	{"kubespray", "/srv/kube/store/etcd", "/etc/ssl/etcd/ssl/member-cp1.pem", "kubespray", []string{"ETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379"}, func(n *fakeNode) {
		const ssl = "/etc/ssl/etcd/ssl/"
		n.issue(ssl+"ca.pem", ssl+"ca-key.pem", "")
		for _, name := range []string{"member-cp1", "node-cp1", "admin-cp1"} {
			n.issue(ssl+name+".pem", ssl+name+"-key.pem", ssl+"ca.pem")
		}
		n.kubeadm("/etc/kubernetes/ssl/", ssl+"ca.pem", ssl+"node-cp1.pem", ssl+"node-cp1-key.pem")
		n.links["/etc/kubernetes/pki"] = "/etc/kubernetes/ssl"
		n.files["/etc/etcd.env"] = "ETCD_DATA_DIR=" + n.db + "\nETCD_LISTEN_CLIENT_URLS=https://127.0.0.1:2379\nETCD_CERT_FILE=" + ssl + "member-cp1.pem\nETCD_KEY_FILE=" + ssl +
			"member-cp1-key.pem\nETCD_TRUSTED_CA_FILE=" + ssl + "ca.pem\nETCDCTL_USER=root:" + n.secret("etcd.env") + "\n"
		n.files["/etc/kubernetes/tokens/known_tokens.csv"] = n.secret("tokens") + ",admin,admin\n"
		n.files["/etc/kubernetes/ssl/secrets_encryption.yaml"] = "kind: EncryptionConfiguration\nresources:\n- providers:\n  - secretbox:\n      keys:\n      - secret: " + n.secret("encryption") + "\n"
	}},
	{"k3s", "/srv/kube/k3s/server/db/etcd", "/srv/kube/k3s/server/tls/serving-kube-apiserver.crt", "k3s certificate rotate --data-dir /srv/kube/k3s",
		[]string{"event-ttl=2h", "kind: Policy", "quota-backend-bytes: 4294967296", "Starting k3s"}, func(n *fakeNode) { n.rancher("k3s", "k3s", "/srv/kube/k3s") }},
	{"rke2", "/var/lib/rancher/rke2/server/db/etcd", "/var/lib/rancher/rke2/server/tls/client-controller.crt", "rke2 certificate rotate &&", []string{"Starting rke2"}, func(n *fakeNode) {
		const d = "/var/lib/rancher/rke2"
		n.rancher("rke2", "rke2-server", d)
		n.pod(d+"/agent/pod-manifests", "kube-apiserver", "--tls-cert-file="+d+"/server/tls/serving-kube-apiserver.crt", "--tls-private-key-file="+d+"/server/tls/serving-kube-apiserver.key",
			"--client-ca-file="+d+"/server/tls/client-ca.crt", "--encryption-provider-config="+d+"/server/cred/encryption-config.json", "--etcd-servers=https://127.0.0.1:2379")
		n.pod(d+"/agent/pod-manifests", "kube-controller-manager", "--kubeconfig="+d+"/server/cred/controller.kubeconfig", "--root-ca-file="+d+"/server/tls/server-ca.crt")
		n.pod(d+"/agent/pod-manifests", "kube-scheduler", "--v=1")
		n.pod(d+"/agent/pod-manifests", "etcd", "--config-file="+n.db+"/config")
	}},
	{"k0s", "/var/lib/k0s/etcd", "/var/lib/k0s/pki/server.crt", "k0s", nil, func(n *fakeNode) {
		const pki = "/var/lib/k0s/pki/"
		n.pki(pki, "ca", "server", "admin", "ccm", "scheduler", "k0s-api", "apiserver-kubelet-client")
		n.pki(pki, "front-proxy-ca", "front-proxy-client")
		n.pki(pki, "etcd/ca", "etcd/server", "etcd/peer", "apiserver-etcd-client")
		n.embedding(pki+"admin.conf", pki+"ca.crt", pki+"admin")
		n.files["/etc/k0s/k0s.yaml"] = "apiVersion: k0s.k0sproject.io/v1beta1\nkind: ClusterConfig\nspec:\n  storage:\n    kine:\n      dataSource: postgres://k0s:" + n.secret("dataSource") + "@db/k0s\n"
		n.files["/etc/k0s/join"] = n.secret("join token")
		n.files["/etc/systemd/system/k0scontroller.service"] = "[Service]\nExecStart=/usr/local/bin/k0s controller --token-file=/etc/k0s/join\n"
	}},
}

// write returns the node's root, with a database made of a storetest spec.
func (n *fakeNode) write(spec string) string {
	n.files["/etc/hostname"] = "cp1\n"
	if spec != "" {
		db, err := storetest.Build("member a1 name=cp1 peer=https://10.0.0.11:2380 client=https://10.0.0.11:2379\nput /registry/configmaps/default/a size=100\n" + spec + "\n")
		if err != nil {
			n.t.Fatal(err)
		}
		n.files[n.db+"/member/snap/db"] = string(db)
	}
	root := filepath.Join(n.t.TempDir(), "cp1")
	bundletest.Write(n.t, root, n.files)
	for p, to := range n.links {
		if err := os.Symlink(to, root+p); err != nil {
			n.t.Fatal(err)
		}
	}
	for p := range n.files {
		if err := os.Chmod(root+p, 0o600); err != nil {
			n.t.Fatal(err)
		}
	}
	return root
}

func newFakeNode(t *testing.T, db, expired string, build func(*fakeNode)) *fakeNode {
	n := &fakeNode{t: t, files: map[string]string{}, links: map[string]string{}, secrets: map[string]string{}, cas: map[string]issuer{}, db: db, expired: expired}
	build(n)
	return n
}

func collectRoot(t *testing.T, root string) (bundle, stderr string) {
	t.Helper()
	bundle = filepath.Join(t.TempDir(), "b.tar.zst")
	code, _, stderr := coldplane(t, "collect", "--root", root, "-o", bundle, "--rate", "0", "--low-priority=false", "--reserve", "0")
	if code != exitOK {
		t.Fatalf("collect: %d: %s", code, stderr)
	}
	return bundle, stderr
}

// A diagnosis is what a root and its bundle must agree on.
type diagnosis struct {
	Headline, Steps string
	Findings, Certs []string // findings of medium severity and above
}

func diagnose(t *testing.T, in string) (d diagnosis) {
	t.Helper()
	_, out, errs := coldplane(t, "analyze", in, "-o", "json", "--as-of", fakeNow.Format(time.RFC3339))
	var r report.Report
	var typed struct {
		Facts struct{ Certificates []report.Certificate }
	}
	if err := errors.Join(json.Unmarshal([]byte(out), &r), json.Unmarshal([]byte(out), &typed)); err != nil {
		t.Fatalf("%v: %s", err, errs)
	}
	for _, f := range r.Findings {
		if r.Verdict.Headline != nil && f.ID == *r.Verdict.Headline {
			d.Headline, d.Steps = f.Rule+" "+f.Message, fmt.Sprint(f.Fix)
		}
		if f.Severity.AtLeast(report.Medium) && !strings.HasPrefix(f.Rule, "BUN") {
			d.Findings = append(d.Findings, f.Rule+" "+f.Message)
		}
	}
	for _, res := range r.Results {
		if res.Outcome == "error" {
			t.Errorf("%s: %s", res.Rule, res.Detail)
		}
	}
	for _, c := range typed.Facts.Certificates {
		if c.Subject != "" {
			d.Certs = append(d.Certs, c.Origin)
		}
	}
	slices.Sort(d.Certs)
	d.Certs = slices.Compact(d.Certs)
	return d
}

func TestSlowDistributions(t *testing.T) {
	for _, c := range fakeDistributions {
		for _, fault := range []struct{ name, expired, store, rule, fix string }{
			{"certificate", c.expired, "version 3.5", "PKI101", c.fix},
			{"alarm", "", "alarm NOSPACE a1", "CAP101", "etcdctl"},
		} {
			t.Run(c.name+"/"+fault.name, func(t *testing.T) {
				n := newFakeNode(t, c.db, fault.expired, c.build)
				root := n.write(fault.store)
				bundle, stderr := collectRoot(t, root)
				if !strings.Contains(stderr, ": complete,") {
					t.Errorf("collect: %s", stderr)
				}
				d := diagnose(t, root)
				if diff := cmp.Diff(d, diagnose(t, bundle)); diff != "" {
					t.Errorf("- root, + bundle:\n%s", diff)
				}
				if !strings.HasPrefix(d.Headline, fault.rule) || fault.expired != "" && !strings.Contains(d.Headline, path.Base(fault.expired)) {
					t.Errorf("headline: %s", d.Headline)
				}
				if !strings.Contains(d.Steps, fault.fix) || !strings.HasPrefix(c.name, "kube") && strings.Contains(d.Steps, "kubeadm") {
					t.Errorf("steps: %s", d.Steps)
				}
				if len(d.Findings) != 1 {
					t.Errorf("one fault was planted, found %q", d.Findings)
				}
				if slices.Sort(n.certs); !slices.Equal(d.Certs, n.certs) {
					t.Errorf("- written, + listed:\n%s", cmp.Diff(n.certs, d.Certs))
				}
				s, all := newSniffer(n.secrets), ""
				for name, text := range entries(t, bundle) {
					s.sniff(name, text)
					if all += text; strings.Contains(name, "/cred/") && text != "" {
						t.Errorf("%s is in the bundle", name)
					}
				}
				for place, where := range s.found {
					t.Errorf("the secret of %s is in %s", place, where)
				}
				for _, text := range c.kept {
					if !strings.Contains(all, text) {
						t.Errorf("%q is not in the bundle", text)
					}
				}
			})
		}
	}
}

// Certificates are issued together, so after a year they expire together.
func TestAllCertificatesExpired(t *testing.T) {
	for _, c := range fakeDistributions {
		t.Run(c.name, func(t *testing.T) {
			root := newFakeNode(t, c.db, allLeaves, c.build).write("version 3.5")
			if d := diagnose(t, root); !strings.HasPrefix(d.Headline, "PKI101") {
				t.Errorf("headline: %q", d.Headline)
			}
		})
	}
}

func TestCollectNamesWhatItDidNotFind(t *testing.T) {
	for _, c := range fakeDistributions {
		if c.name == "kubespray" { // without a member on the node, its etcd may be on other machines
			continue
		}
		_, stderr := collectRoot(t, newFakeNode(t, c.db, "", c.build).write(""))
		if strings.Contains(stderr, "complete") || !strings.Contains(stderr, "not found: etcd database ("+c.db) {
			t.Errorf("%s: %s", c.name, stderr)
		}
	}
}

func TestKineInAMovedDataDirectory(t *testing.T) {
	root := newFakeNode(t, "/srv/k3s/server/db/etcd", "", func(n *fakeNode) { n.rancher("k3s", "k3s", "/srv/k3s") }).write("")
	kinetest.Write(t, root+"/srv/k3s/server/db/state.db", kineSpec)
	bundle, stderr := collectRoot(t, root)
	if !strings.Contains(stderr, ": complete,") {
		t.Errorf("collect: %s", stderr)
	}
	if a, b := diagnose(t, root).Headline, diagnose(t, bundle).Headline; a == "" || strings.Fields(a)[0] != strings.Fields(b + " none")[0] {
		t.Errorf("root: %s\nbundle: %s", a, b)
	}
}

func TestDistributionOfASnapshot(t *testing.T) {
	for info, want := range map[string]string{
		"kubeletVersion: v1.33.1+rke2r1": "rke2 server --cluster-reset",
		"osImage: Talos (v1.10.1)":       "documentation of Talos",
		"kubeletVersion: v1.33.1":        "snapshot restore",
	} {
		p := filepath.Join(t.TempDir(), "snapshot.db")
		if err := storetest.Write(p, "trailer\nalarm NOSPACE a1\nobject\napiVersion: v1\nkind: Node\nmetadata: {name: cp1}\nstatus:\n  nodeInfo:\n    "+info+"\nend\n"); err != nil {
			t.Fatal(err)
		}
		if _, out, errs := coldplane(t, "verify", p); !strings.Contains(out, want) {
			t.Errorf("%s: %s%s", info, out, errs)
		}
		if got := strings.Contains(diagnose(t, p).Steps, "/etc/kubernetes"); got != (want == "snapshot restore") {
			t.Errorf("%s: kubeadm's paths in the steps: %v", info, got)
		}
	}
}
