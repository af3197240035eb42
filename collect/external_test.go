//go:build linux

package collect

import (
	"crypto/tls"
	"crypto/x509"
	"os"
	"path/filepath"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"coldplane/internal/tools/testenv"
)

// Where etcd runs on machines of its own, a control-plane node reaches it with
// what its API server uses: addresses, authority and client certificate stand in
// the manifest's flags. A certificate of another authority gets nothing.
func TestSlowExternalEtcd(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a real etcd")
	}
	const canary = "EXTERNAL-CANARY-51c0"
	pki := t.TempDir()
	c := &ca{}
	c.issue(t, pki, "ca", false)
	c.issue(t, pki, "server", true)
	c.issue(t, pki, "client", false)
	u := testenv.URL(t, "https")
	e := startEtcd(t, t.TempDir(), pki, u)
	t.Cleanup(e.Close)
	pair, err := tls.LoadX509KeyPair(filepath.Join(pki, "client.crt"), filepath.Join(pki, "client.key"))
	if err != nil {
		t.Fatal(err)
	}
	pool := x509.NewCertPool()
	pool.AddCert(c.cert)
	cl, err := clientv3.New(clientv3.Config{Endpoints: []string{u.String()}, TLS: &tls.Config{RootCAs: pool, Certificates: []tls.Certificate{pair}}, Logger: zap.NewNop()})
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	if _, err := cl.Put(t.Context(), "/registry/secrets/ns/s1", canary+strings.Repeat("v", 300)); err != nil {
		t.Fatal(err)
	}

	node := func(from string) *tree {
		n := newTree(t)
		for _, f := range []string{"ca.crt", "client.crt", "client.key"} {
			b, err := os.ReadFile(filepath.Join(from, f))
			if err != nil {
				t.Fatal(err)
			}
			n.put("etc/kubernetes/pki/external/"+f, string(b))
		}
		n.put("etc/kubernetes/manifests/kube-apiserver.yaml", `apiVersion: v1
kind: Pod
metadata: {name: kube-apiserver, namespace: kube-system}
spec:
  containers:
  - name: kube-apiserver
    command:
    - kube-apiserver
    - --etcd-servers=`+u.String()+`
    - --etcd-cafile=/etc/kubernetes/pki/external/ca.crt
    - --etcd-certfile=/etc/kubernetes/pki/external/client.crt
    - --etcd-keyfile=/etc/kubernetes/pki/external/client.key
`)
		return n
	}
	ms, _ := liveBundle(t, node(pki), EtcdScrubbed, "etcd-status", "etcd")
	db := ms["etcd/snapshot.db"]
	if !strings.Contains(db, "/registry/secrets/ns/s1") || strings.Contains(db, canary) {
		t.Errorf("snapshot of %d bytes, secret in it: %v", len(db), strings.Contains(db, canary))
	}
	if !strings.Contains(ms["etcd/members.json"], `"cp1"`) || !strings.Contains(ms["etcd/status.json"], u.String()) {
		t.Errorf("members %s, status %s", ms["etcd/members.json"], ms["etcd/status.json"])
	}

	foreign := t.TempDir()
	f := &ca{}
	f.issue(t, foreign, "ca", false)
	f.issue(t, foreign, "client", false)
	if ms, _ := liveBundle(t, node(foreign), EtcdScrubbed, "etcd-status", "etcd"); ms["etcd/snapshot.db"] != "" {
		t.Error("a snapshot with a certificate of another authority")
	}
}
