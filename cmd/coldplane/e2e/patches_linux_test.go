package e2e

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"coldplane/analyze"
	"coldplane/analyze/analyzetest"
	"coldplane/analyze/drift"
	"coldplane/bundle"
	"coldplane/internal/tools/testenv"
	"coldplane/report"
)

// patchedNode is a node's root with one more file.
func patchedNode(t *testing.T, file, text string) string {
	t.Helper()
	files, err := analyzetest.Base("single")
	if err != nil {
		t.Fatal(err)
	}
	files[file] = []byte(text)
	return analyzetest.Write(t, files)
}

// auditOfPatches is the outcome of UPG305 for a node's root, or with flags of collect for its bundle.
func auditOfPatches(t *testing.T, root string, collect ...string) report.Outcome {
	t.Helper()
	input := root
	if collect != nil {
		input = filepath.Join(t.TempDir(), "cp1.tar.zst")
		if code, _, errs := command(t, slices.Concat(collect, []string{"--root", root, "-o", input})...); code != exitOK {
			t.Fatal(errs)
		}
	}
	_, out, errs := command(t, "analyze", input, "--target", "1.37.2", "--rules", "UPG305", "-o", "json")
	var r report.Report
	if err := json.Unmarshal([]byte(out), &r); err != nil {
		t.Fatal(err, errs)
	}
	return r.Results[slices.IndexFunc(r.Results, func(x report.Result) bool { return x.Rule == "UPG305" })].Outcome
}

func TestABundleHasThePatches(t *testing.T) {
	const removedFlag = "- {op: add, path: /spec/containers/0/command/-, value: --insecure-port=0}\n"
	for name, c := range map[string]struct {
		file, text       string
		onNode, inBundle report.Outcome
	}{
		"harmless":      {"etc/kubernetes/patches/etcd.yaml", "metadata: {annotations: {note: hunter}}\n", report.Pass, report.Pass},
		"masked test":   {"etc/kubernetes/patches/etcd+json.yaml", "- {op: add, path: /metadata/annotations/a, value: hunter}\n- {op: test, path: /metadata/annotations/a, value: farmer}\n", report.Fail, report.Unknown},
		"removed flag":  {"root/patches/kube-apiserver+json.yaml", removedFlag, report.Fail, report.Fail},
		"directive":     {"etc/kubeadm/patches/etcd.yaml", "spec: {containers: [{name: etcd, $patch: delete}]}\n", report.Fail, report.Fail},
		"invalid":       {"etc/kubernetes/patches/etcd.yaml", "spec: [\n", report.Fail, report.Fail},
		"no patch":      {"etc/kubernetes/patches/notes.txt", "spec: [\n", report.Pass, report.Pass},
		"masked amount": {"etc/kubernetes/patches/etcd.yaml", "spec: {overhead: {memory: 100Mi}}\n", report.Unknown, report.Unknown},
		"not maskable":  {"etc/kubernetes/patches/etcd.yaml", "%YAML 1.1\n---\nmetadata: {labels: {a: b}}\n", report.Fail, report.Unknown},
		"dotted name":   {"root/patches/kube-apiserver+json.old.yaml", removedFlag, report.Fail, report.Fail},
		"subdirectory":  {"root/patches/old/kube-apiserver+json.yaml", removedFlag, report.Fail, report.Fail},
		"other target":  {"root/patches/corednsdeployment.yaml", "spec: [\n", report.Fail, report.Fail},
		"anchor":        {"etc/kubernetes/patches/etcd.yaml", "metadata: {labels: {a: &v one, b: *v}}\n", report.Unknown, report.Unknown},
	} {
		root := patchedNode(t, c.file, c.text)
		if onNode, inBundle := auditOfPatches(t, root), auditOfPatches(t, root, "collect"); onNode != c.onNode || inBundle != c.inBundle {
			t.Errorf("%s: %s on the node and %s in its bundle, want %s and %s", name, onNode, inBundle, c.onNode, c.inBundle)
		}
	}

	root := patchedNode(t, "opt/cluster/kube-apiserver+json.yaml", removedFlag)
	if err := os.Symlink("/opt/cluster", filepath.Join(root, "etc/kubernetes/patches")); err != nil {
		t.Fatal(err)
	}
	if got := auditOfPatches(t, root, "collect"); got != report.Fail {
		t.Errorf("behind a link: %s", got)
	}
	if got := auditOfPatches(t, patchedNode(t, "etc/kubernetes/patches/etcd.yaml", "{}\n"), "collect", "--skip", "patches"); got != report.Unknown {
		t.Errorf("not collected: %s", got)
	}
}

// TestSlowPatchesAsKubeadm compares what coldplane expects of each patch with what the real kubeadm writes.
func TestSlowPatchesAsKubeadm(t *testing.T) {
	const label, operation = "metadata: {labels: {tier: b}}\n", "- {op: replace, path: /metadata/labels/tier, value: c}\n"
	kubeadm, unshare := testenv.Tool(t, "kubeadm"), testenv.Tool(t, "unshare")
	for _, files := range [][]string{
		{"etcd.patch.yaml", label}, {"etcd.yml", label}, {"etcd.yaml.bak", label}, {"0-etcd.yaml", label}, {"etcd.yaml", ""}, {"old/etcd.yaml", label},
		{"etcd+jsonpatch.yaml", operation}, {"etcd.a+json.yaml", operation}, {"etcd+.yaml", ""}, {"etcd+smp.yaml", label}, {"etcd+json.yaml", label}, {"etcd+merge.yaml", operation},
		{"etcd+merge.yaml", "# why\n---\n" + label}, {"etcd.yaml", "# why\n---\n" + label}, {"etcd+json.yaml", "# why\n---\n" + operation},
		{"etcd+merge.yaml", "---\n" + label + "---\n"}, {"etcd.yaml", "%YAML 1.1\n---\n" + label}, {"etcd.yaml", "metadata: {labels: {tier: 1}}\n"},
		{"etcd+json.yaml", "- {op: replace, path: /metadata/labels/new, value: a}\n"}, {"etcd+json.yaml", "- {op: remove, path: /metadata/labels/new}\n"},
		{"etcd+json.yaml", "- {op: add, path: /spec/containers/0/env/-, value: {name: A}}\n"},
		{"etcd.yaml", label, "corednsdeployment.yaml", "spec: [\n"}, {"etcd2.yaml", label, "etcd10+json.yaml", operation}, {"etcd.yaml", label, "etcd/etcd+json.yaml", operation},
	} {
		root := patchedNode(t, "kubeadm.yaml", "apiVersion: kubeadm.k8s.io/v1beta4\nkind: InitConfiguration\nlocalAPIEndpoint: {advertiseAddress: 10.0.0.11}\n"+
			"nodeRegistration: {name: cp1, criSocket: 'unix:///none'}\npatches: {directory: /root/patches}\n---\napiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nkubernetesVersion: v1.34.0\n")
		for file := range slices.Chunk(files, 2) {
			writeTo(t, filepath.Join(root, "root/patches", file[0]), []byte(file[1]))
		}
		ours, theirs := expectedLabels(t, root), "refused"
		_, _, said := runProgram(t, exec.Command(unshare, "--user", "--map-root-user", "--net", kubeadm, "init", "phase", "etcd", "local", "--rootfs", root, "--config", "/kubeadm.yaml"))
		if !strings.Contains(said, "failed to patch") {
			var pod corev1.Pod
			text, err := os.ReadFile(filepath.Join(root, "etc/kubernetes/manifests/etcd.yaml"))
			if err := cmp.Or(err, yaml.Unmarshal(text, &pod)); err != nil {
				t.Fatal(err)
			}
			theirs = fmt.Sprint(pod.Labels)
		}
		if ours != theirs {
			t.Errorf("%q: coldplane has %s, and kubeadm %s: %s", files, ours, theirs, said)
		}
	}
}

func expectedLabels(t *testing.T, root string) string {
	set, err := bundle.Open(t.Context(), []string{root}, bundle.Options{SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer set.Close()
	d, err := drift.OnNode.Get(analyze.New(t.Context(), set, analyze.Options{}).Ctx(set.Nodes[0]))
	if err != nil {
		t.Fatal(err)
	} else if d.Of("etcd").Unpatched != nil || drift.UnreadablePatch(set.Nodes[0]) != nil {
		return "refused"
	}
	return fmt.Sprint(d.Of("etcd").Want.Labels)
}
