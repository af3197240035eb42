//go:build linux

package collect

import (
	"bytes"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"coldplane/bundle/archive"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/tools/testenv"
)

// liveBundle collects some sources as on the running system, whose files lie below
// the tree.
func liveBundle(t *testing.T, n *tree, mode EtcdMode, names ...string) (map[string]string, *archive.Manifest) {
	t.Helper()
	nr, err := openRoot(n.dir)
	if err != nil {
		t.Fatal(err)
	}
	defer nr.close()
	r := &run{o: options(n.dir, t).withDefaults(), root: nr, scan: newScan(), paths: findWiring(nr)}
	r.o.Root, r.o.Etcd = "/", mode
	var out bytes.Buffer
	w, err := archive.NewWriter(&out, r.header(), archive.Options{Scanner: r.scan})
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range r.sources() {
		for _, name := range names {
			if s.name != name {
				continue
			}
			res, err := r.one(t.Context(), t.Context(), &s).flush(w)
			if err != nil {
				t.Fatal(err)
			}
			t.Logf("%s: %s %s %v", res.Source, res.Outcome, res.Error, res.Notes)
		}
	}
	if _, err := w.Close(archive.Complete, archive.Clock{}); err != nil {
		t.Fatal(err)
	}
	return members(t, out.Bytes()), verified(t, out.Bytes()).Manifest
}

// The snapshot in a bundle is of this node's member, never of another that the API
// server's flags name too; a directory that a restore left is copied beside it.
func TestWhoseDatabase(t *testing.T) {
	if testing.Short() {
		t.Skip("starts real etcd servers")
	}
	servers := map[string]*tree{}
	urls := map[string]string{}
	var saved [][]byte
	for _, name := range []string{"other", "own"} {
		n := newTree(t)
		data := filepath.Join(n.dir, "var/lib/etcd")
		if err := os.MkdirAll(data, 0o700); err != nil {
			t.Fatal(err)
		}
		u := testenv.URL(t, "http")
		e := startEtcd(t, data, "", u)
		t.Cleanup(e.Close)
		c, err := clientv3.New(clientv3.Config{Endpoints: []string{u.String()}, Logger: zap.NewNop()})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := c.Put(t.Context(), "/registry/"+name, "x"); err != nil {
			t.Fatal(err)
		}
		rc, err := c.Snapshot(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		b, err := io.ReadAll(rc)
		if err != nil || len(b) < 1024 {
			t.Fatal(len(b), err)
		}
		c.Close()
		servers[name], urls[name], saved = n, u.String(), append(saved, b[:len(b)-32]) // without its digest
	}
	n := servers["own"]
	n.put("etc/kubernetes/manifests/kube-apiserver.yaml", fmt.Sprintf("kind: Pod\nspec:\n  containers:\n  - command:\n    - kube-apiserver\n    - --etcd-servers=%s,%s\n", urls["other"], urls["own"]))
	n.put("var/lib/before-restore/member/snap/db", string(saved[0]))

	ms, m := liveBundle(t, n, EtcdScrubbed, "etcd")
	if db := ms["etcd/snapshot.db"]; !strings.Contains(db, "/registry/own") || strings.Contains(db, "/registry/other") {
		t.Errorf("the snapshot of %d bytes is not this node's", len(db))
	}
	if db := ms["var/lib/before-restore/member/snap/db"]; !strings.Contains(db, "/registry/other") {
		t.Errorf("the database beside the one in use: %d bytes", len(db))
	}
	if _, ok := ms["var/lib/etcd/member/snap/db"]; ok {
		t.Error("the database in use is there twice")
	}
	if len(m.Entries) == 0 {
		t.Error("no manifest")
	}

	// Facts without a database; sums only of one that nobody writes to.
	long := time.Now().Add(-time.Hour)
	if err := os.Chtimes(filepath.Join(n.dir, "var/lib/before-restore/member/snap/db"), long, long); err != nil {
		t.Fatal(err)
	}
	ms, _ = liveBundle(t, n, EtcdSummary, "etcd")
	var facts []hostfacts.EtcdFacts
	if err := json.Unmarshal([]byte(ms["etcd/facts.json"]), &facts); err != nil {
		t.Fatal(err)
	}
	seen := 0
	for _, f := range facts {
		if f.DBSize > 0 && (f.Digest != nil && f.Digest.Revision > 1) == (f.Origin == "/var/lib/before-restore") {
			seen++
		}
	}
	if seen != 2 || len(ms["etcd/snapshot.db"]) > 0 {
		t.Errorf("summary: %s", ms["etcd/facts.json"])
	}

	// Another member answers, this node's own is dead: its files count.
	n.put("etc/kubernetes/manifests/kube-apiserver.yaml", fmt.Sprintf("kind: Pod\nspec:\n  containers:\n  - command:\n    - kube-apiserver\n    - --etcd-servers=%s\n", urls["other"]))
	n.put("etc/kubernetes/manifests/etcd.yaml", "kind: Pod\nspec:\n  containers:\n  - command:\n    - etcd\n    - --data-dir=/var/lib/etcd\n")
	ms, _ = liveBundle(t, n, EtcdScrubbed, "etcd")
	if db := ms["var/lib/etcd/member/snap/db"]; !strings.Contains(db, "/registry/own") || len(ms["etcd/snapshot.db"]) > 0 {
		t.Errorf("own files %d bytes, snapshot of another member %d", len(db), len(ms["etcd/snapshot.db"]))
	}
}

// kubeadm's configuration comes from the API server where no database is taken.
func TestKubeadmConfigOfTheAPI(t *testing.T) {
	n := newTree(t)
	secret := n.secret("kubeadm-config of the API")
	srv := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		if q.URL.Path != "/api/v1/namespaces/kube-system/configmaps/kubeadm-config" {
			http.NotFound(w, q)
			return
		}
		_ = json.NewEncoder(w).Encode(map[string]any{"data": map[string]string{"ClusterConfiguration": "apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nkubernetesVersion: v1.34.4\napiServer:\n  extraArgs:\n  - name: oidc-client-secret\n    value: " + secret + "\n"}})
	}))
	defer srv.Close()
	pki := t.TempDir()
	c := &ca{}
	c.issue(t, pki, "ca", false)
	c.issue(t, pki, "admin", false)
	read := func(f string) string {
		b, err := os.ReadFile(filepath.Join(pki, f))
		if err != nil {
			t.Fatal(err)
		}
		return b64(string(b))
	}
	n.put("etc/kubernetes/admin.conf", "kind: Config\nclusters:\n- name: c\n  cluster:\n    server: "+srv.URL+"\n    certificate-authority-data: "+b64(string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: srv.Certificate().Raw})))+"\nusers:\n- name: u\n  user:\n    client-certificate-data: "+read("admin.crt")+"\n    client-key-data: "+read("admin.key")+"\n")
	began := time.Now()
	ms, _ := liveBundle(t, n, EtcdNone, "etcd", "kubeadm")
	if got := ms["kubeadm-config.yaml"]; !strings.Contains(got, "kubernetesVersion: v1.34.4") || strings.Contains(got, secret) {
		t.Errorf("after %s: %s", time.Since(began), got)
	}
}
