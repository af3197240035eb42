package e2e

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"coldplane/bundle/redact/redacttest"
)

// A garden is a node's root with a secret of every shape in every place where
// nodes have secrets. Each is fresh, so that one that is found tells its place.
type garden struct {
	t      *testing.T
	root   string
	r      *rand.Rand
	places int
	buried map[string]string // secret -> place and shape
}

func (g *garden) write(p, content string) {
	writeTo(g.t, filepath.Join(g.root, p), []byte(content))
}

// each plants every shape in one place and returns what wrap makes of them.
func (g *garden) each(place string, wrap func(i int, text string) string) string {
	g.places++
	var b strings.Builder
	for i, s := range redacttest.Shapes(g.r) {
		g.buried[s.Secret] = place + ", " + s.Name
		b.WriteString(wrap(i, s.Text))
	}
	return b.String()
}

// lines plants every shape, after a prefix each.
func (g *garden) lines(place, prefix string) string {
	return g.each(place, func(_ int, text string) string { return prefix + text + "\n" })
}

// quoted plants every shape as an element of a YAML sequence or a value of a
// mapping, in double quotes.
func (g *garden) quoted(place, format string) string {
	return g.each(place, func(i int, text string) string {
		q, _ := json.Marshal(text)
		return strings.ReplaceAll(fmt.Sprintf(format, string(q)), "#", fmt.Sprint(i)) + "\n"
	})
}

func b64of(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) }

func gzipped(s string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, _ = w.Write([]byte(s)) // into memory
	_ = w.Close()
	return b.String()
}

func utf16Of(s string) string {
	var b strings.Builder
	for _, u := range utf16.Encode([]rune(s)) {
		b.WriteByte(byte(u))
		b.WriteByte(byte(u >> 8))
	}
	return b.String()
}

// key is a block that looks like a private key.
func (g *garden) key(place, label string) string {
	g.places++
	var body []string
	for range 6 {
		b := make([]byte, 48)
		for i := range b {
			b[i] = byte(g.r.Uint32())
		}
		body = append(body, base64.StdEncoding.EncodeToString(b))
		g.buried[body[len(body)-1]] = place
	}
	return "-----BEGIN " + label + "-----\n" + strings.Join(body, "\n") + "\n-----END " + label + "-----\n"
}

// plant fills every place but the store.
func (g *garden) plant() {
	g.write("etc/hostname", "cp1\n")
	g.manifests()
	g.kubernetes()
	g.kubeletAndRuntime()
	g.logs()
	g.others()
}

func (g *garden) manifests() {
	const dir = "etc/kubernetes/manifests/"
	pod := "apiVersion: v1\nkind: Pod\nmetadata:\n  name: kube-apiserver\n  namespace: kube-system\n  annotations:\n" + g.quoted("L9 annotation of a manifest", "    note-#: %s") +
		"spec:\n  containers:\n  - name: kube-apiserver\n    image: registry.k8s.io/kube-apiserver:v1.34.0\n    command:\n    - kube-apiserver\n    - --advertise-address=10.0.0.11\n" +
		"    - --etcd-servers=https://root:" + g.one("L22 user in --etcd-servers") + "@127.0.0.1:2379\n    - --encryption-provider-config=/etc/kubernetes/enc/enc.yaml\n    - --token-auth-file=/etc/kubernetes/tokens.csv\n" +
		"    - --audit-log-path=/var/log/kubernetes/audit.log\n    - --cloud-config=/etc/kubernetes/cloud.conf\n    - --oidc-issuer-url=https://u:" + g.one("L22 user in --oidc-issuer-url") + "@idp.example\n" +
		"    - --service-account-jwks-uri=https://jwks.example/x?k=" + g.one("L22 query in --service-account-jwks-uri") + "\n    - --v=2 --hidden=" + g.one("L22 flag behind another") + "\n" +
		g.each("L22 value of an unknown flag", func(i int, text string) string {
			q, _ := json.Marshal(fmt.Sprintf("--flag-%d=%s", i, text))
			return "    - " + string(q) + "\n"
		}) + "    args:\n" + g.quoted("L22 value after an unknown flag", "    - --other-#\n    - %s") + g.quoted("L22 shell command", "    - sh\n    - -c\n    - %s") +
		g.each("L22 comment", func(_ int, text string) string { return "    # " + strings.ReplaceAll(text, "\n", " ") + "\n" }) +
		"    env:\n" + g.quoted("L8 value of a variable", "    - name: VAR_#\n      value: %s") +
		"    livenessProbe:\n      httpGet:\n        path: /livez?k=" + g.one("L8 path of a probe") + "\n        httpHeaders:\n" + g.quoted("L8 header of a probe", "        - name: X-#\n          value: %s") +
		"    lifecycle:\n      postStart:\n        exec:\n          command:\n" + g.quoted("L8 lifecycle", "          - %s")
	g.write(dir+"kube-apiserver.yaml", pod)
	g.write(dir+"broken.yaml", "apiVersion: v1\nkind: Pod\n\tbad: [\n"+g.lines("L22 manifest that does not parse", "    - --x="))
	g.write(dir+"kube-apiserver.yaml.bak", "apiVersion: v1\nkind: Pod\nspec:\n  containers:\n  - env:\n"+g.quoted("L22 backup of a manifest", "    - name: V#\n      value: %s"))
	g.write(dir+".kube-apiserver.yaml.swp", "b0VIM\x00\x00"+g.lines("L22 editor's swap file", ""))
	g.write(dir+"notes.txt", g.lines("L22 stray text", ""))
	g.write(dir+"utf16.yaml", utf16Of("kind: Pod\n"+g.lines("L22 manifest in UTF-16", "")))
	for _, s := range redacttest.Shapes(g.r) {
		if s.Name == "github token" || s.Name == "aws id" || s.Name == "gitlab token" { // names stay unless they have the shape of a secret
			g.buried[s.Secret] = "L33 file name, " + s.Name
			g.write(dir+s.Secret+".yaml", "kind: Pod\n")
		}
	}
}

// one is a password that has no shape of its own.
func (g *garden) one(place string) string {
	s := fmt.Sprintf("Hq%016xZ%06d", g.r.Uint64(), g.r.IntN(1e6))
	g.buried[s] = place
	return s
}

func (g *garden) kubeconfig(where string) string {
	return "apiVersion: v1\nkind: Config\nclusters:\n- name: c\n  cluster:\n    server: https://u:" + g.one("L19 server of "+where) + "@10.0.0.1:6443/?k=" + g.one("L19 query of the server of "+where) + "\n    proxy-url: http://u:" + g.one("L19 proxy-url of "+where) + "@p:1\n" +
		"    extensions:\n    - name: e\n      extension:\n" + g.quoted("L19 extension of "+where, "        x#: %s") +
		"users:\n- name: u\n  user:\n    client-key-data: " + b64of(g.key("L19 key of "+where, "EC PRIVATE KEY")) + "\n    username: u\n    exec:\n      command: aws\n      args:\n" + g.quoted("L19 exec arguments of "+where, "      - %s") +
		"      env:\n" + g.quoted("L19 exec variables of "+where, "      - name: V#\n        value: %s") + "    auth-provider:\n      name: oidc\n      config:\n" + g.quoted("L19 auth-provider of "+where, "        k#: %s") +
		g.each("L19 users of "+where, func(i int, text string) string {
			q, _ := json.Marshal(text)
			return fmt.Sprintf("- name: u%d\n  user:\n    token: %s\n    password: %s\n", i, q, q)
		})
}

func (g *garden) kubernetes() {
	const dir = "etc/kubernetes/"
	for _, f := range []string{"admin.conf", "super-admin.conf", "kubelet.conf", "bootstrap-kubelet.conf", "controller-manager.conf"} {
		g.write(dir+f, g.kubeconfig(f))
	}
	g.write("root/.kube/config", g.kubeconfig(".kube/config"))
	g.write("home/ann/.kube/config", g.kubeconfig("a user's .kube/config"))
	g.write(dir+"scheduler.conf", "users: [\n"+g.lines("L19 kubeconfig that does not parse", "    token: "))
	g.write(dir+"pki/ca.key", g.key("L20 ca.key", "RSA PRIVATE KEY"))
	g.write(dir+"pki/sa.key", g.key("L20 sa.key", "PRIVATE KEY"))
	g.write(dir+"pki/etcd/ca.key", g.key("L20 etcd/ca.key", "EC PRIVATE KEY"))
	g.write(dir+"pki/front-proxy-client.key", strings.TrimSuffix(g.key("L20 key cut short", "RSA PRIVATE KEY"), "-----END RSA "+"PRIVATE KEY-----\n"))
	g.write(dir+"pki/apiserver.crt", g.key("L20 key in a .crt", "RSA PRIVATE KEY")+g.lines("L20 text in a .crt", ""))
	g.write(dir+"pki/readme", g.lines("L20 text beside keys", ""))
	g.write(dir+"enc/enc.yaml", "apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\nresources:\n- resources: [secrets]\n  providers:\n  - aescbc:\n      keys:\n"+g.quoted("L21 encryption keys", "      - name: key#\n        secret: %s")+
		"  - kms:\n      name: k\n      endpoint: unix:///run/kms.sock?"+g.one("L21 endpoint of a KMS")+"\n  - identity: {}\n")
	g.write(dir+"pki/encryption.yaml", "kind: EncryptionConfiguration\nresources:\n- resources: [secrets]\n  providers:\n  - aescbc:\n      keys:\n"+g.quoted("L21 encryption keys among certificates", "      - name: key#\n        secret: %s"))
	g.write(dir+"encryption.yaml", "kind: EncryptionConfiguration\n\tx\n"+g.lines("L21 encryption configuration that does not parse", "  secret: "))
	g.write(dir+"patches/etcd.yaml", "spec:\n  containers:\n  - name: etcd\n    env:\n"+g.quoted("variables in a patch", "    - {name: V#, value: %s}"))
	g.write(dir+"patches/kube-apiserver+json.yaml", g.quoted("arguments in a JSON patch", "- {op: add, path: /spec/containers/0/command/-, value: %s}")+
		g.quoted("variables in a JSON patch", "- {op: replace, path: /spec/containers/0/env/#/value, value: %s}"))
	g.write(dir+"patches/kubeletconfiguration+merge.yaml", "staticPodURLHeader:\n"+g.quoted("headers in the kubelet's patch", "  H#: [%s]"))
	g.write(dir+"tokens.csv", g.each("L22 token file", func(_ int, text string) string { return text + ",user,uid\n" }))
	g.write(dir+"admission.yaml", "apiVersion: apiserver.config.k8s.io/v1\nkind: AdmissionConfiguration\nplugins:\n- name: X\n  configuration:\n"+g.quoted("L22 admission configuration", "    p#: %s"))
	g.write(dir+"cloud.conf", "[Global]\n"+g.lines("L24 cloud.conf", "password="))
	g.write("etc/cni/net.d/10.conflist", g.lines("L24 CNI configuration", ""))
	for _, d := range []string{"kubeadm-init-dryrun1/ca.key", "kubeadm-backup-etcd-1/etcd/member/snap/db", "kubeadm-kubelet-env1/kubeadm-flags.env", "kubeadm-backup-manifests-1/etcd.yaml"} {
		g.write(dir+"tmp/"+d, g.lines("L30 "+d, ""))
	}
}

func (g *garden) kubeletAndRuntime() {
	const kubelet = "var/lib/kubelet/"
	g.write(kubelet+"config.yaml", "apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\nstaticPodPath: /etc/kubernetes/manifests\nstaticPodURLHeader:\n"+g.quoted("L25 kubelet's headers", "  X-#: [%s]")+g.quoted("L25 unknown kubelet fields", "unknown#: %s"))
	flat := func(_ int, text string) string { return " --x=" + strings.ReplaceAll(text, "\n", " ") }
	g.write(kubelet+"kubeadm-flags.env", `KUBELET_KUBEADM_ARGS="--node-ip=10.0.0.11`+g.each("L25 kubelet's flags", flat)+"\"\n")
	g.write("etc/default/kubelet", "KUBELET_EXTRA_ARGS="+g.each("L25 kubelet's extra flags", flat)+"\n"+g.each("L25 environment file", func(i int, text string) string { return fmt.Sprintf("VAR_%d=%s\n", i, text) }))
	g.write("etc/environment", g.lines("L25 /etc/environment", "X="))
	g.write("etc/systemd/system/kubelet.service.d/10.conf", "[Service]\n"+g.each("L25 environment of a unit", func(i int, text string) string { return fmt.Sprintf("Environment=\"V%d=%s\"\n", i, text) })+
		"ExecStart=/usr/bin/kubelet"+g.each("L25 command of a unit", flat)+"\n"+g.lines("L25 comment of a unit", "# "))
	g.write("etc/systemd/system/containerd.service.d/proxy.conf", "[Service]\n"+g.each("L25 runtime's environment", func(i int, text string) string { return fmt.Sprintf("Environment=HTTP_PROXY=%s\n", text) }))
	g.write(kubelet+"pki/kubelet-client-current.pem", g.key("L26 kubelet's certificate and key", "EC PRIVATE KEY"))
	toml := func(place, key string) string { return g.quoted(place, key+" = %s") }
	g.write("etc/containerd/config.toml", "version = 2\n[plugins.\"io.containerd.grpc.v1.cri\".registry.configs.\"r\".auth]\n"+toml("L23 registry password", "password")+toml("L23 registry auth", "auth")+toml("L23 identity token", "identitytoken")+
		"[plugins.\"io.containerd.grpc.v1.cri\".registry.headers]\n"+toml("L23 registry header", "Authorization")+"[other]\n"+toml("L23 unknown field", "anything")+g.lines("L23 comment", "# "))
	g.write("etc/containerd/certs.d/r/hosts.toml", g.lines("L23 certs.d", "x = "))
	g.write("etc/crio/crio.conf", "[crio]\n"+toml("L23 CRI-O", "global_auth_file"))
	g.write(kubelet+"config.json", `{"auths":{"r":{"auth":"`+b64of(g.lines("L23 config.json", ""))+`"}}}`)
	// Saved output lies in a root that is analyzed as it is.
	var envs []map[string]string
	g.each("L27 variables in crictl inspect", func(i int, text string) string {
		envs = append(envs, map[string]string{"key": fmt.Sprint("V", i), "value": text})
		return ""
	})
	var args []string
	g.each("L27 arguments in crictl inspect", func(_ int, text string) string { args = append(args, "--x="+text); return "" })
	inspect, _ := json.Marshal(map[string]any{"status": map[string]any{"id": "abc", "metadata": map[string]any{"name": "kube-apiserver", "attempt": 7}, "state": "CONTAINER_EXITED", "exitCode": 1,
		"message": g.lines("L27 message in crictl inspect", ""), "annotations": map[string]string{"a": g.lines("L27 annotation in crictl inspect", "")}},
		"info": map[string]any{"config": map[string]any{"envs": envs, "args": args}}})
	g.write("crictl/inspect/abc.json", string(inspect))
}

func (g *garden) logs() {
	cri := func(tag, text string) string {
		var b strings.Builder
		for l := range strings.Lines(text) {
			b.WriteString("2026-01-02T03:04:05.000000000Z stderr " + tag + " " + strings.TrimSuffix(l, "\n") + "\n")
		}
		return b.String()
	}
	for _, c := range []string{"kube-apiserver", "etcd", "kube-controller-manager", "kube-scheduler"} {
		dir := "var/log/pods/kube-system_" + c + "-cp1_0123456789abcdef0123456789abcdef/" + c + "/"
		text := g.each("L28 line of "+c, func(_ int, text string) string { return cri("F", text) }) +
			g.each("L28 klog line of "+c, func(_ int, text string) string {
				return cri("F", "E0102 03:04:05.678901       1 run.go:72] \"command failed\" err=\"failed to start: "+text+"\"")
			}) +
			g.each("L28 JSON line of "+c, func(_ int, text string) string {
				q, _ := json.Marshal(text)
				return cri("F", `{"level":"fatal","ts":"2026-01-02T03:04:05.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":`+string(q)+`}`)
			}) +
			g.each("L28 JSON line in JSON of "+c, func(_ int, text string) string {
				q, _ := json.Marshal(text)
				q, _ = json.Marshal(string(q))
				return cri("F", `{"level":"warn","msg":`+string(q)+`}`)
			}) +
			g.each("L28 line that the runtime cut in two of "+c, func(i int, text string) string {
				if strings.Contains(text, "\n") {
					return cri("F", text)
				}
				cut := len(text) * (1 + i%4) / 5
				return cri("P", text[:cut]) + cri("F", text[cut:])
			}) +
			g.each("L28 panic of "+c, func(_ int, text string) string { return cri("F", "panic: "+text+" [recovered]") }) +
			cri("F", g.key("L28 key in the log of "+c, "RSA PRIVATE KEY"))
		g.write(dir+"0.log", text)
		g.write(dir+"0.log.20260101-000000.gz", gzipped(g.lines("L28 rotated log of "+c, "")))
		g.write("crictl/logs/"+c+".log", g.lines("L28 saved log of "+c, "I0102 03:04:05.678901       1 x.go:1] "))
	}
	g.write("journal/kubelet.log", g.each("L32 journal", func(_ int, text string) string {
		return "2026-01-02T03:04:05.000000+0000 cp1 kubelet[1]: E0102 03:04:05.678901       1 run.go:72] \"command failed\" err=\"" + text + "\"\n"
	}))
	g.write("var/log/kubernetes/audit.log", g.lines("L29 audit log", ""))
}

func (g *garden) others() {
	g.write("etc/fstab", g.each("fstab", func(_ int, text string) string { return "//srv/x /mnt cifs " + text + " 0 0\n" }))
	g.write("etc/hosts", "10.0.0.11 cp1\n"+g.lines("hosts", "# "))
	g.write("etc/shadow", g.lines("shadow", "root:"))
	g.write("etc/ssh/ssh_host_rsa_key", g.key("ssh host key", "OPENSSH PRIVATE KEY"))
	g.write("root/.ssh/id_ed25519", g.key("ssh key", "OPENSSH PRIVATE KEY"))
	g.write("var/crash/core", g.lines("L32 core dump", ""))
	g.write("kubeadm-config.yaml", "apiVersion: v1\ndata:\n  ClusterConfiguration: |\n    apiVersion: kubeadm.k8s.io/v1beta4\n    kind: ClusterConfiguration\n    kubernetesVersion: v1.34.0\n    apiServer:\n      extraArgs:\n"+
		g.quoted("L7 extra arguments of kubeadm-config", "      - name: unknown-#\n        value: %s")+"kind: ConfigMap\nmetadata:\n  name: kubeadm-config\n  namespace: kube-system\n")
}
