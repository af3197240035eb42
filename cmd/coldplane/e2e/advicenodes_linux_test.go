package e2e

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"coldplane/analyze/etcdstore/storetest"
)

const (
	etcdManifest   = "etc/kubernetes/manifests/etcd.yaml"
	serverManifest = "etc/kubernetes/manifests/kube-apiserver.yaml"
	fullStore      = "member 1f name=cp1 peer=https://10.77.0.11:2380\nalarm NOSPACE 1f\nput /registry/configmaps/shop/a size=1000 times=50\n"
)

// filesOfCase is a node of the corpus without what was measured while it ran, and without some more.
func filesOfCase(t *testing.T, name string, without ...string) changed {
	c := changed{t, unpackedCase(t, name)}
	const measured = "coldplane/HEADER.json coldplane/MANIFEST.json coldplane/COLLECT.jsonl crictl etcdctl host journal probe var/log kubeadm-config.yaml etcd/members.json etcd/status.json"
	for _, path := range append(strings.Fields(measured), without...) {
		c.must(os.RemoveAll(filepath.Join(c.root, path)))
	}
	return c
}

func builtStore(t *testing.T, spec string) string {
	t.Helper()
	db, err := storetest.Build(spec)
	if err != nil {
		t.Fatal(err)
	}
	return string(db)
}

// staleConfig has the file from which the cluster was made, one upgrade ago.
func staleConfig(t *testing.T) string {
	c := filesOfCase(t, "untouched-one")
	c.write("root/kubeadm-config.yaml", "apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nkubernetesVersion: v1.33.0\n")
	return c.root
}

func withoutEtcd(t *testing.T) string {
	c := filesOfCase(t, "untouched-one", "etcd", etcdManifest)
	c.replace(serverManifest, "10.96.0.0/12", "10.96.0.0/16")
	for _, file := range []string{"config.yaml", "instance-config.yaml"} {
		c.replace("var/lib/kubelet/"+file, "containerd/containerd.sock", "cri-dockerd.sock")
	}
	return c.root
}

func movedDataDir(t *testing.T) changed {
	c := filesOfCase(t, "untouched-one", "etcd")
	c.replace(etcdManifest, "/var/lib/etcd", "/data/etcd")
	return c
}

// tinyRequests has an etcd that has refused every write since it got --max-request-bytes=10.
func tinyRequests(t *testing.T) string {
	c := filesOfCase(t, "untouched-one")
	addFlags(t, c.root, "etcd", "--max-request-bytes=10")
	edited := time.Date(2026, 12, 27, 10, 0, 0, 0, time.UTC)
	c.must(os.Chtimes(filepath.Join(c.root, etcdManifest), edited, edited))
	line := func(second int, level, rest string) string {
		at := edited.Add(time.Duration(second) * time.Second).Format("2006-01-02T15:04:05.000000Z")
		return fmt.Sprintf(`%s stderr F {"level":%q,"ts":%q,"caller":"etcdserver/server.go:1",%s}`+"\n", at, level, at, rest)
	}
	log := line(3, "info", `"msg":"starting an etcd server","etcd-version":"3.6.5"`)
	for second := 4; second < 120; second++ {
		log += line(second, "warn", `"msg":"failed to publish local member to cluster through raft","error":"etcdserver: request is too large"`)
	}
	c.write("var/log/pods/kube-system_etcd-cp1_u1/etcd/0.log", log)
	return c.root
}

func TestAdvice(t *testing.T) {
	const clusterConfig = "apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nkubernetesVersion: v1.34.3\n"
	corpus := func(name string) func(*testing.T) string {
		return func(*testing.T) string { return filepath.Join(corpusDir, name) }
	}
	for name, c := range map[string]struct {
		input           func(*testing.T) string
		rule, want, not string
	}{
		"stale configuration": {staleConfig, "HAV101", `^$`, ""},
		"no API server":       {corpus("apiserver-manifest-missing"), "STA102", `--out \S+ &&\n.*phase control-plane apiserver --rootfs /root/.*kubeadm-merge /root/.*\ninstall -m 600 `, `> \S*\.yaml`},
		"no database":         {withoutEtcd, "STA102", `Do not start etcd unless`, `kubeadm init`},
		"external etcd": {func(t *testing.T) string {
			return attachment(t, "var/lib/etcd/member/snap/db", builtStore(t, fullStore), "etc/kubernetes/kubeadm-config.yaml", clusterConfig+
				"etcd:\n  external:\n    endpoints: [https://192.0.2.1:2379, https://192.0.2.2:2379]\n    caFile: /ca.crt\n    certFile: /client.crt\n    keyFile: /client.key\n")
		}, "CAP101", `--endpoints=https://192\.0\.2\.1:2379 .*snapshot save /root/.*defrag.*--endpoints=https://192\.0\.2\.2:2379 .*defrag`, `2379,https`},
		"moved data": {func(t *testing.T) string {
			root := unpackedCase(t, "nospace")
			inspected, _ := filepath.Glob(root + "/crictl/inspect/*")
			for _, file := range append(inspected, filepath.Join(root, etcdManifest)) {
				writeTo(t, file, bytes.ReplaceAll(readFile(t, file), []byte("/var/lib/etcd"), []byte("/data/etcd")))
			}
			return root
		}, "CAP101", `snapshot save /data/etcd/`, `/var/lib/etcd`},
		"kubeadm does not know of the move": {func(t *testing.T) string {
			c := movedDataDir(t)
			c.write("kubeadm-config.yaml", clusterConfig+"etcd: {local: {dataDir: /var/lib/etcd}}\n")
			return c.root
		}, "DIR102", `kubeadm-config`, `--dry-run`},
		"k3s": {func(t *testing.T) string {
			return attachment(t, k3sServer+"db/etcd/member/snap/db", builtStore(t, fullStore), k3sServer+"db/etcd/name", "cp1")
		}, "", `type -P etcdctl.*etcdctl snapshot save`, `kubeadm|systemctl status containerd`},
		"kubeconfig":    {corpus("scheduler-kubeconfig"), "PKI303", `phase kubeconfig scheduler --rootfs /root/.*kubeadm-merge /root/.*stop_containers running kube-scheduler`, ""},
		"tiny requests": {tinyRequests, "", `sed -i -e '\\\|--max-request-bytes=\|d'`, `postpones|To keep --max-request-bytes|--dry-run`},
		"probe without a user": {func(t *testing.T) string {
			c := filesOfCase(t, "untouched-one", "etcd")
			c.replace(etcdManifest, "/livez", "/health")
			c.write("crictl/logs/etcd.log", `{"level":"warn","ts":"2026-12-27T10:00:00.000Z","caller":"etcdhttp/metrics.go:78","msg":"/health error",`+
				`"output":"{\"health\":\"false\",\"reason\":\"RANGE ERROR:auth: user name is empty\"}","status-code":503}`+"\n")
			return c.root
		}, "STA208", `--user root:PASSWORD auth disable`, ""},
		"misspelt flag": {corpus("scheduler-flag-typo"), "STA203", `sed -i`, `--dry-run`},
		"firewall":      {corpus("kubelet-port-dropped"), "", `prints: open\n[^\n]*/10250`, `nft (delete|flush)|iptables -[DF]`},
		"name lost":     {corpus("kubelet-name-lost"), "", `prints: resolves\ngetent hosts `, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			expectText(t, advice(t, c.rule, c.input(t)), c.want, c.not)
		})
	}
}

func TestAdviceRenewalRestartsEveryPod(t *testing.T) {
	got := advice(t, "PKI101", filesOfCase(t, "untouched-one", "etc/kubernetes/manifests/kube-scheduler.yaml").root, "--as-of", "2029-01-01T00:00:00Z")
	expectText(t, got, `cp -pRL [^\n]*/etc/kubernetes/\{pki,[^\n]*&&\n.*kubeadm certs renew all --rootfs .*kubeadm-merge /root/.*stop_containers running etcd kube-apiserver kube-controller-manager &&`, "")
}

func TestAdviceKubeadmConfig(t *testing.T) {
	const rebuilt = "rebuilt from the node's files"
	for _, c := range []struct{ input, want, warning string }{
		{staleConfig(t), `criSocket: unix:///.*controlPlaneEndpoint: api\.lab\.test:6443.*kubernetesVersion: v1\.34\.3`, `root/kubeadm-config\.yaml differs`},
		{corpusDir + "/apiserver-manifest-missing", `advertiseAddress: 10\.77\.0\.11\n  bindPort: 6443.*serviceSubnet: 10\.96\.0\.0/12`, ""},
		{withoutEtcd(t), `criSocket: unix:///var/run/cri-dockerd\.sock.*api\.lab\.test.*kubernetesVersion: v1\.34\.3.*serviceSubnet: 10\.96\.0\.0/16`, rebuilt},
		{movedDataDir(t).root, `dataDir: /data/etcd`, rebuilt},
	} {
		_, out, errs := command(t, "kubeadm-config", c.input)
		expectText(t, out, c.want, `v1\.33`)
		expectText(t, errs, c.warning, "error")
	}
}

func TestAdviceRestoresK3sWithK3s(t *testing.T) {
	const snapshot = k3sServer + "db/snapshots/on-demand-cp1-1"
	_, out, _ := command(t, "verify", filepath.Join(attachment(t, snapshot, builtStore(t, fullStore+"trailer\n")), snapshot))
	expectText(t, out, `token.*--cluster-reset-restore-path`, `/var/lib/etcd`)
}

// No plan moves a separate write-ahead log, so the two clusters get steps in words.
func TestAdviceInWordsKeepsTheMajority(t *testing.T) {
	dir := copyOfSample(t, ".")
	addFlags(t, dir+"/nodes/cp1", "etcd", "--wal-dir=/var/lib/etcd/member/wal")
	expectText(t, advice(t, "QRM112", dir, "--rules", "QRM112"), `on cp1 only\. Keep cp2 and cp3 running`, `on all nodes`)
}
