package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"coldplane/analyze/analyzetest"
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
