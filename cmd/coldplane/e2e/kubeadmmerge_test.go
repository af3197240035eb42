package e2e

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// filesIn makes a directory with some files, given by their paths below /etc/kubernetes or from the root.
func filesIn(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, content := range files {
		if !strings.HasPrefix(name, "/") {
			name = "etc/kubernetes/" + name
		}
		file := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(content), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func certificateOf(t *testing.T, name, group string, sans ...string) string {
	t.Helper()
	public, private, _ := ed25519.GenerateKey(rand.Reader)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: name, Organization: strings.Fields(group)}, DNSNames: sans,
		BasicConstraintsValid: true, IsCA: name == "kubernetes"}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
}

func kubeconfigOf(server, certificate string) string {
	return "apiVersion: v1\nkind: Config\ncurrent-context: c\ncontexts: [{name: c, context: {cluster: k, user: u}}]\nclusters: [{name: k, cluster: {server: '" + server + "'}}]\n" +
		"users: [{name: u, user: {client-certificate-data: " + base64.StdEncoding.EncodeToString([]byte(certificate)) + "}}]\n"
}

func TestKubeadmMerge(t *testing.T) {
	const (
		manifest = "manifests/kube-scheduler.yaml"
		draft    = "apiVersion: v1\nkind: Pod\nmetadata: {name: kube-scheduler}\nspec:\n  containers:\n  - {name: kube-scheduler, image: s, command: [kube-scheduler, --leader-elect=true]}\n"
		broken   = "spec:\n  containers:\n  - command:\n    - kube-scheduler\n\t- --v=2\n    - --config=/etc/kubernetes/pki/s.yaml\n    volumeMounts:\n    - {name: c, mountPath: /etc/kubernetes/pki}\n" +
			"  volumes:\n  - {name: c, hostPath: {path: /etc/kubernetes/pki}}\n    - --cut=of"
		inspected = `{"status": {"id": "ab12", "metadata": {"name": "kube-scheduler"}, "state": "CONTAINER_EXITED"},
			"info": {"config": {"command": ["kube-scheduler", "--v=5"], "envs": [{"key": "GOGC", "value": "50"}]}}}`
	)
	const valid = "manifests/kube-controller-manager.yaml"
	manager := strings.ReplaceAll(draft, "kube-scheduler", "kube-controller-manager")
	serving, admin := certificateOf(t, "kube-apiserver", "", "cp1", "lb.example"), certificateOf(t, "kubernetes-admin", "kubeadm:cluster-admins")
	node := filesIn(t, map[string]string{"pki/apiserver.crt": serving, manifest: strings.Replace(broken, "\n    - --cut=of", "\nx:\n    - --cut=of", 1),
		"pki/apiserver-kubelet-client.crt": certificateOf(t, "client", "kubeadm:cluster-admins"), "pki/apiserver-etcd-client.crt": certificateOf(t, "client", "system:masters"),
		"pki/ca.crt": certificateOf(t, "kubernetes", ""), valid: manager, "pki/front-proxy-client.crt": strings.Repeat("\n", 2<<20),
		"admin.conf": kubeconfigOf("https://lb.example:8443", admin), "scheduler.conf": kubeconfigOf("https://cp2:6443", admin)})
	for name, c := range map[string]struct {
		file, content, options string
		code                   int
		has, lacks             string // in the errors, or else in the file afterwards
	}{
		"a lost SAN":             {"pki/apiserver.crt", certificateOf(t, "kube-apiserver", "", "cp1"), "", 1, "lose the SANs lb.example", ""},
		"a further SAN":          {"pki/apiserver.crt", certificateOf(t, "kube-apiserver", "", "cp1", "lb.example", "new"), "", 0, "BEGIN", ""},
		"a replaced file":        {"pki/apiserver.crt", certificateOf(t, "kube-apiserver", "", "cp2"), "--replace apiserver.crt", 0, "BEGIN", ""},
		"a lost group":           {"pki/apiserver-kubelet-client.crt", certificateOf(t, "client", ""), "", 1, "subject would change", ""},
		"an announced subject":   {"pki/apiserver-kubelet-client.crt", certificateOf(t, "client", ""), "--new-subject apiserver-kubelet-client.crt", 0, "BEGIN", ""},
		"a group of etcd":        {"pki/apiserver-etcd-client.crt", certificateOf(t, "client", ""), "", 0, "BEGIN", ""},
		"a server of one's own":  {"admin.conf", kubeconfigOf("https://cp1:6443", admin), "", 0, "https://lb.example:8443", "cp1"},
		"another node's server":  {"scheduler.conf", kubeconfigOf("https://cp1:6443", admin), "", 0, "https://cp1:6443", "cp2"},
		"another user":           {"admin.conf", kubeconfigOf("https://cp1:6443", serving), "", 1, "subject would change", ""},
		"a broken manifest":      {manifest, draft, "--from manifest", 0, "--leader-elect=true\n    - --config=/etc/kubernetes/pki/s.yaml\n    - --v=2", "--cut"},
		"its mounts":             {manifest, draft, "--from manifest", 0, "mountPath: /etc/kubernetes/pki", ""},
		"a fault of it":          {manifest, draft, "--from manifest --remove --v --set --leader-elect=false", 0, "--leader-elect=false", "--v="},
		"the last container":     {manifest, draft, "--from mirror-pod,container --require env:GOGC", 0, "--v=5\n    env:\n    - name: GOGC", "leader-elect"},
		"an unknown value":       {manifest, draft, "--from mirror-pod --require --token-file", 1, "value of --token-file", ""},
		"a missing directory":    {manifest, draft, "--set mount:/a=/srv/absent,ro", 1, "/srv/absent, which it mounts", ""},
		"another CA":             {"pki/ca.crt", certificateOf(t, "kubernetes", ""), "", 1, "another key", ""},
		"an unreadable old one":  {"pki/front-proxy-client.crt", serving, "", 1, "cannot be read (too-large)", ""},
		"a damaged container":    {manifest, draft, "--from container", 2, "inspect-last.json", ""},
		"a copy of the manifest": {valid, manager, "--set --v=4", 0, "--v=4", ""},
		"less than a valid one":  {valid, strings.Replace(manager, ", --leader-elect=true", "", 1), "", 1, "would change --leader-elect", ""},
		"an empty image":         {manifest, draft, "--set image=", 2, "the image is empty", ""},
		"a relative mount":       {manifest, draft, "--set mount:a=", 2, "must be absolute", ""},
		"an unknown setting":     {manifest, draft, "--set v=4", 2, "--set v=4: unknown setting", ""},
		"no generated file":      {"notes.txt", "", "", 2, "has no certificate", ""},
	} {
		dir := filesIn(t, map[string]string{c.file: c.content, "/crictl/inspect-last.json": inspected})
		if name == "a damaged container" {
			dir = filesIn(t, map[string]string{c.file: c.content, "/crictl/inspect-last.json": inspected[:60]})
		}
		code, _, got := command(t, append([]string{"kubeadm-merge", dir, "--root", node}, strings.Fields(c.options)...)...)
		after := string(readFile(t, dir+"/etc/kubernetes/"+c.file))
		if c.code == 0 {
			got += after
		} else if after != c.content {
			t.Errorf("%s: the refused file was changed", name)
		}
		if code != c.code || !strings.Contains(got, c.has) || c.lacks != "" && strings.Contains(got, c.lacks) {
			t.Errorf("%s: exit code %d, want %d with %q and without %q:\n%s", name, code, c.code, c.has, c.lacks, got)
		}
	}
}
