package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/analyze/analyzetest"
	"coldplane/cmd/coldplane/internal/cli"
)

// nodeWithSecrets has the marker in every secret.
func nodeWithSecrets(t *testing.T, marker string) string {
	files, err := analyzetest.Base("single")
	if err != nil {
		t.Fatal(err)
	}
	add := func(file, after, text string) {
		if !strings.Contains(string(files[file]), after) {
			t.Fatalf("%s lacks %q", file, after)
		}
		files[file] = []byte(strings.Replace(string(files[file]), after, after+strings.ReplaceAll(text, "@@", marker), 1))
	}
	const manifests = "etc/kubernetes/manifests/"
	add(manifests+"kube-controller-manager.yaml", "    name: kube-controller-manager\n", `    env:
    - {name: VSPHERE_PASSWORD, value: Made@@4471}
    - {name: SHORT, value: @@}
    - {name: PHRASE, value: "größer \"@@\" horse"}
    - {name: LONG, value: `+strings.Repeat("@@ runs ", 20)+`}
    - {name: DSN, value: "postgres://app:@@s@db:5432/app"}
    - {name: GOGC, value: "75"}
`)
	add(manifests+"kube-controller-manager.yaml", "\nmetadata:\n", "  annotations: {example.com/note: a@@}\n")
	add(manifests+"kube-controller-manager.yaml", "\nspec:\n", "  initContainers: [{name: i, image: i, args: [--pin, b@@, Lone@@77Q]}]\n")
	add(manifests+"kube-apiserver.yaml", "    - kube-apiserver\n", "    - --oidc-issuer-url=https://me:c@@@login.example.org/dex\n")
	add(manifests+"kube-scheduler.yaml", "    - kube-scheduler\n", "    - --vendor-option=d@@\n")
	add(manifests+"etcd.yaml", "    - etcd\n", "    - --auth-token=jwt,priv-key=e@@\n")
	add(manifests+"broken.yaml", "", "kind: Pod\nspec:\n  containers:\n  - args:\n\t- --login=f@@\n")
	add("etc/default/kubelet", "", "KUBELET_EXTRA_ARGS=\"--vendor-id=g@@ --other h@@\"\n")
	add("etc/systemd/system/kubelet.service.d/proxy.conf", "", "[Service]\nEnvironment=\"HTTPS_PROXY=http://ops:i@@@proxy:3128\"\n")
	files["kubeadm-config.yaml"] = []byte("apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nkubernetesVersion: v1.37.2\n")
	add("kubeadm-config.yaml", "v1.37.2\n", "apiServer:\n  extraArgs: [{name: vendor-login, value: j@@}]\n  extraEnvs: [{name: PENDING, value: k@@}]\n")
	add("var/log/pods/kube-system_kube-scheduler-cp1_1/kube-scheduler/0.log", "",
		"2026-05-31T23:59:00.000000000Z stderr F E0531 23:59:00.000000 1 a.go:1] cannot use Made@@4471\n2026-05-31T23:59:01.000000000Z stderr F Error: unknown flag: --vendor-option\n")
	for name, b := range files {
		files[name] = []byte(strings.ReplaceAll(string(b), "v1.37.2", "v1.36.3"))
	}
	return analyzetest.Write(t, files)
}

func TestReportsOfRawFilesShowNoSecret(t *testing.T) {
	before, after, dir := nodeWithSecrets(t, "otter"), nodeWithSecrets(t, "heron"), t.TempDir()
	check := func(what, output string, wanted ...string) {
		for line := range strings.Lines(output) {
			if i := max(strings.Index(line, "otter"), strings.Index(line, "heron")); i >= 0 {
				t.Errorf("%s shows a secret: %s", what, line[max(i-100, 0):i+5])
			}
		}
		for _, text := range wanted {
			if !strings.Contains(strings.Join(strings.Fields(output), " "), text) {
				t.Errorf("%s lacks %q:\n%s", what, text, output)
			}
		}
	}
	run := func(line string, wanted ...string) {
		code, out, errs := command(t, strings.Fields(line)...)
		if check(line, out+errs, wanted...); code == exitUsage {
			t.Fatalf("%s: %s", line, errs)
		}
	}
	line := "analyze -o wide --target next " + before
	for _, format := range cli.ReportFormats() {
		line += " --report " + format + "=" + filepath.Join(dir, format)
	}
	run(line, "VSPHERE_PASSWORD = $(MASKED)", "GOGC (75)", "$(MASKED)@login.example.org/dex", "PENDING", "example.com/note", `\|--vendor-option=|d`)
	for _, format := range cli.ReportFormats() {
		b, err := os.ReadFile(filepath.Join(dir, format))
		if err != nil {
			t.Fatal(err)
		}
		check(format, string(b))
	}
	if _, korean, _ := command(t, "render", "-o", "wide", "--lang", "ko", filepath.Join(dir, "json")); korean == "" || strings.Contains(korean, "With kubeadm") {
		t.Errorf("a masked message is not translated:\n%s", korean)
	}
	run("timeline -o json " + before)
	run("diff -o json "+before+" "+after, `"name": "kube-scheduler --vendor-option"`)
}
