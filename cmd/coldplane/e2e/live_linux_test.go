package e2e

import (
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"coldplane/analyze/pki/pkitest"
	"coldplane/bundle/archive"
	"coldplane/cmd/coldplane/internal/clitest"
	"coldplane/collect/containerdtest"
	"coldplane/internal/tools/testenv"
)

// kubeadmNode writes the files of a node as kubeadm makes them, with fresh
// certificates; its etcd is at an address.
func kubeadmNode(t *testing.T, root string, etcd url.URL) {
	t.Helper()
	now := time.Now().UTC()
	files := map[string][]byte{"spec!pki": []byte("at " + now.Add(-48*time.Hour).Format(time.RFC3339) + "\nkeys files\n"), "etc/hostname": []byte("cp1\n")}
	for _, f := range []string{"kube-apiserver", "kube-controller-manager", "kube-scheduler", "etcd"} {
		b, err := os.ReadFile("../../../analyze/kubeadm/render/testdata/oracle/v1.37.2/default/" + f + ".yaml")
		if err != nil {
			t.Fatal(err)
		}
		files["etc/kubernetes/manifests/"+f+".yaml"] = []byte(strings.ReplaceAll(string(b), "https://127.0.0.1:2379", etcd.String()))
	}
	for _, f := range []string{"ca", "apiserver", "apiserver-kubelet-client", "apiserver-etcd-client", "front-proxy-ca", "front-proxy-client", "etcd/ca", "etcd/server", "etcd/peer", "etcd/healthcheck-client"} {
		files["etc/kubernetes/pki/"+f+".crt"] = []byte("placeholder")
	}
	files["etc/kubernetes/pki/sa.pub"] = []byte("placeholder")
	for _, f := range []string{"admin", "super-admin", "controller-manager", "scheduler", "kubelet"} {
		files["etc/kubernetes/"+f+".conf"] = []byte("server: https://10.0.0.11:6443\nusers: []\n")
	}
	if err := pkitest.Make(files); err != nil {
		t.Fatal(err)
	}
	for p, b := range files {
		// The collector probes the addresses in these files.
		writeTo(t, filepath.Join(root, p), []byte(strings.ReplaceAll(string(b), "10.0.0.11", "127.0.0.11")))
	}
}

// A running node: etcd with TLS and containerd with a pod, both real, and the
// program on it as a user runs it, in a root of its own. The bundle is intact, and
// what it says is what the node's own files say.
func TestSlowRunningNode(t *testing.T) {
	if os.Geteuid() != 0 {
		testenv.Missing(t, "a root of its own for the collection needs root")
	}
	bin := clitest.Program(t)
	root, err := os.MkdirTemp("", "cp") // a socket's path is short
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(root) }) // scratch
	client := testenv.URL(t, "https")
	kubeadmNode(t, root, client)

	cfg := embed.NewConfig()
	cfg.Dir, cfg.Name = filepath.Join(root, "var/lib/etcd"), "cp1"
	peer := testenv.URL(t, "http")
	cfg.ListenPeerUrls, cfg.AdvertisePeerUrls = []url.URL{peer}, []url.URL{peer}
	cfg.ListenClientUrls, cfg.AdvertiseClientUrls = []url.URL{client}, []url.URL{client}
	cfg.InitialCluster = cfg.InitialClusterFromName(cfg.Name)
	pki := filepath.Join(root, "etc/kubernetes/pki/etcd")
	cfg.ClientTLSInfo = transport.TLSInfo{CertFile: pki + "/server.crt", KeyFile: pki + "/server.key", TrustedCAFile: pki + "/ca.crt", ClientCertAuth: true}
	cfg.ZapLoggerBuilder = embed.NewZapLoggerBuilder(zap.NewNop())
	e, err := embed.StartEtcd(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(e.Close)
	<-e.Server.ReadyNotify()
	tls, err := transport.TLSInfo{CertFile: pki + "/healthcheck-client.crt", KeyFile: pki + "/healthcheck-client.key", TrustedCAFile: pki + "/ca.crt"}.ClientConfig()
	if err != nil {
		t.Fatal(err)
	}
	c, err := clientv3.New(clientv3.Config{Endpoints: []string{client.String()}, TLS: tls, Logger: zap.NewNop()})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	config := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "kube-system", Name: "kubeadm-config"}, Data: map[string]string{"ClusterConfiguration": "apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nkubernetesVersion: v1.37.2\n"}}
	for _, ns := range []string{"kube-system", "default", "team"} {
		if err := putObject(t.Context(), c, "namespaces/"+ns, "Namespace", &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: ns, CreationTimestamp: metav1.Now()}}); err != nil {
			t.Fatal(err)
		}
	}
	if err := putObject(t.Context(), c, "configmaps/kube-system/kubeadm-config", "ConfigMap", config); err != nil {
		t.Fatal(err)
	}
	for i := range 20 {
		s := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: fmt.Sprint("s", i)}, Data: map[string][]byte{"password": []byte(containerdtest.Secret + "store")}}
		if err := putObject(t.Context(), c, "secrets/team/"+s.Name, "Secret", s); err != nil {
			t.Fatal(err)
		}
	}

	runtime, err := containerdtest.Start(t, filepath.Join(root, "run/containerd/containerd.sock"))
	if err == nil {
		err = runtime.Pod("kube-apiserver-cp1", filepath.Join(root, "var/log/pods/kube-system_kube-apiserver-cp1_0123456789abcdef"), map[string][]string{"kube-apiserver": {"--token=" + containerdtest.Secret + "argument"}})
	}
	if err != nil {
		t.Logf("without a container runtime: %v", err)
	}

	writeTo(t, filepath.Join(root, "coldplane"), nil)
	b, err := os.ReadFile(bin)
	if err == nil {
		err = os.WriteFile(filepath.Join(root, "coldplane"), b, 0o700)
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range []string{"proc", "root"} {
		if err := os.MkdirAll(filepath.Join(root, d), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Chmod(filepath.Join(root, "coldplane"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Mount("/proc", filepath.Join(root, "proc"), "", syscall.MS_BIND, ""); err != nil {
		testenv.Missing(t, "cannot mount /proc for the collection: %v", err)
	}
	run := exec.Command("/coldplane", "collect", "-v", "-o", "/root/b.tar.zst", "--rate", "0", "--low-priority=false", "--reserve", "0")
	run.SysProcAttr = &syscall.SysProcAttr{Chroot: root}
	run.Dir = "/"
	out, err := run.CombinedOutput()
	if uerr := syscall.Unmount(filepath.Join(root, "proc"), syscall.MNT_DETACH); uerr != nil {
		t.Fatal(uerr)
	}
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	p := filepath.Join(root, "root/b.tar.zst")
	if v := stateOf(t, p); v.State != archive.Intact {
		t.Fatal(v.State, v.Problems)
	}
	all := entries(t, p)
	for name, text := range all {
		if strings.Contains(text, containerdtest.Secret) {
			t.Errorf("%s holds a secret", name)
		}
	}
	want := []string{"etcd/snapshot.db", "etcd/members.json", "etcd/status.json", "etcd/facts.json", "etcd/wal-index.jsonl", "kubeadm-config.yaml", "probe/ladder.json", "host/processes.json"}
	if runtime != nil {
		want = append(want, "crictl/ps.json", "var/log/pods/kube-system_kube-apiserver-cp1_0123456789abcdef/kube-apiserver/0.log")
	}
	for _, w := range want {
		if all[w] == "" {
			t.Errorf("%s is not in the bundle:\n%s", w, out)
		}
	}
	now := time.Now().UTC().Format(time.RFC3339)
	inside, node := verdicts(t, now, p), verdicts(t, now, root)
	for id, message := range node {
		// The bundle knows more of what runs, also that a container whose log ends badly
		// does; what is wrong with the files stays.
		if _, ok := inside[id]; !ok && !strings.HasPrefix(id, "BUN101") && !strings.HasPrefix(id, "STA302") {
			t.Errorf("%s\n\tnode   %q\n\tbundle %q", id, message, inside[id])
		}
	}
	for id, message := range node {
		if strings.Contains(message, containerdtest.Secret) {
			t.Errorf("%s tells a secret: %s", id, message)
		}
	}
	for id, message := range inside {
		if _, ok := node[id]; !ok {
			t.Logf("only in the bundle: %s %s", id, message)
		}
	}
}
