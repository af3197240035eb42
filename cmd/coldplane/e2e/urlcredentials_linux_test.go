package e2e

import (
	"maps"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"coldplane/analyze/analyzetest"
	"coldplane/cmd/coldplane/internal/cli"
	"coldplane/cmd/coldplane/internal/clitest"
	"coldplane/internal/tools/plant"
)

// urlFiles have § for the credentials of a URL. They are added to a node, whose own URLs get credentials too.
var urlFiles = map[string]string{
	"etc/containerd/config.toml":                         "version = 2\n[plugins.\"io.containerd.grpc.v1.cri\".registry.mirrors.\"docker.io\"]\n  endpoint = [\"https://§@mirror.example\"]\n",
	"etc/systemd/system/containerd.service":              "[Service]\nExecStart=/usr/bin/containerd\n",
	"etc/systemd/system/containerd.service.d/proxy.conf": "[Service]\nEnvironment=\"HTTPS_PROXY=http://§@proxy.example:3128\"\n",
	"etc/systemd/system/kubelet.service.d/proxy.conf":    "[Service]\nEnvironment=HTTPS_PROXY=§@proxy.example:3128\n",
	"etc/kubernetes/kubeadm-config.yaml":                 "apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nkubernetesVersion: v1.36.3\netcd:\n  external:\n    endpoints:\n    - https://§@192.0.2.21:2379\n",
	"var/log/pods/kube-system_kube-apiserver-cp1_1/kube-apiserver/0.log": "2026-05-31T23:59:00.000000000Z stderr F E0531 23:59:00.000000 1 run.go:72] \"command failed\" " +
		`err="Get \"https://§@192.0.2.21:2379/version\": dial tcp 192.0.2.21:2379: connect: connection refused"` + "\n",
	"var/log/kubernetes/audit.log": `{"kind":"Event","apiVersion":"audit.k8s.io/v1","auditID":"https://§@ci.example","stage":"ResponseComplete","requestURI":"/api/v1/namespaces/shop","verb":"delete",` +
		`"user":{"username":"https://§@login.example#ann"},"userAgent":"deploy (+https://§@ci.example)","requestReceivedTimestamp":"2026-05-31T23:50:00.000000Z"}` + "\n",
}

// nodeWithURLCredentials has a new account in each URL of the files that a function chooses.
func nodeWithURLCredentials(t *testing.T, r *rand.Rand, chosen func(name string) bool) (root string, all plant.Account) {
	files, err := analyzetest.Base("single")
	if err != nil {
		t.Fatal(err)
	}
	for name, b := range files {
		text := strings.ReplaceAll(string(b), "v1.37.2", "v1.36.3")
		if strings.HasPrefix(name, "etc/kubernetes/") && chosen(name) {
			text = strings.ReplaceAll(text, "://", "://§@")
		}
		files[name] = []byte(text)
	}
	for name, text := range urlFiles {
		files[name] = []byte(text)
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		text := string(files[name])
		for strings.Contains(text, "§") {
			account := plant.NewAccount(r)
			text, all.Words = strings.Replace(text, "§", account.Text, 1), append(all.Words, account.Words...)
		}
		files[name] = []byte(text)
	}
	return analyzetest.Write(t, files), all
}

func TestSlowNoCommandShowsURLCredentials(t *testing.T) {
	r := rand.New(rand.NewPCG(101, 6))
	for round := range 12 {
		part := []string{"", "apiserver", "etcd", ".conf"}[round%4]
		root, planted := nodeWithURLCredentials(t, r, func(name string) bool { return strings.Contains(name, part) })
		other, more := nodeWithURLCredentials(t, r, func(string) bool { return true })
		planted.Words = append(planted.Words, more.Words...)
		check := func(what, output string) {
			if word := planted.In(output); word != "" {
				at := strings.Index(strings.ToLower(output), strings.ToLower(word))
				t.Errorf("round %d, %s shows %s: %s", round, what, word, output[max(0, at-200):min(len(output), at+80)])
			}
		}
		run := func(line string) {
			code, out, errs := command(t, strings.Fields(line)...)
			if check(line, out+errs); code == exitUsage || out == "" {
				t.Fatalf("%s: exit code %d, %s", line, code, errs)
			}
		}
		for _, options := range []string{"", " --target next"} {
			dir, line := t.TempDir(), "analyze -o wide "+root+options
			for _, format := range cli.ReportFormats() {
				line += " --report " + format + "=" + filepath.Join(dir, format)
			}
			run(line)
			reports, _ := filepath.Glob(filepath.Join(dir, "*")) // there is no script without a plan
			for _, file := range reports {
				check("analyze -o "+filepath.Base(file)+options, string(readFile(t, file)))
			}
		}
		for _, line := range []string{"logs", "logs --errors", "timeline -o json", "certs -o json", "audit -o json", "audit -o csv", "audit --top agent", "audit --top user", "diff -o json " + other} {
			run(line + " " + root)
		}
		collected, _ := exec.Command(clitest.Program(t), "collect", "--root", root, "--compress", "none", "--low-priority=false", "-o", "-").CombinedOutput() // its exit code tells of missing files
		if check("collect", string(collected)); !strings.Contains(string(collected), "@proxy.example:3128") {
			t.Fatalf("the bundle lacks the proxy: %.500s", collected)
		}
		if round == 0 {
			for request, answer := range clitest.StartMCP(t, root).Everything() {
				check(request, answer)
			}
		}
	}
}

func TestAuditMasksUserAgents(t *testing.T) {
	const event = `{"kind":"Event","apiVersion":"audit.k8s.io/v1","stage":"ResponseComplete","requestURI":"/api/v1/pods","verb":"list","user":{"username":"ci"},` +
		`"userAgent":"sync/2.1 token=Maple4471stoat via Heron9921otter","requestReceivedTimestamp":"2026-05-31T23:50:00.000000Z"}` + "\n"
	root := analyzetest.Write(t, map[string][]byte{
		"var/log/kubernetes/audit.log": []byte(event),
		"etc/containerd/config.toml":   []byte("[auth]\npassword = '''Heron9921otter'''\n"),
	})
	for _, options := range []string{"-o text", "-o json", "-o csv", "--top agent"} {
		_, out, errs := command(t, append(strings.Fields("audit "+options), root)...)
		if !strings.Contains(out, "sync/2.1 token=xxxxx1111xxxxx via xxxxx1111xxxxx") {
			t.Errorf("%s: %s%s", options, out, errs)
		}
	}
}
