package e2e

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/bundle/archive"
)

// editFile replaces a text that must be there.
func editFile(t *testing.T, file, old, replacement string) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil || !bytes.Contains(text, []byte(old)) {
		t.Fatalf("%s has no %q (%v)", file, old, err)
	}
	writeTo(t, file, bytes.Replace(text, []byte(old), []byte(replacement), 1))
}

// addFlags adds flags to a component's manifest below a node's root.
func addFlags(t *testing.T, root, component string, flags ...string) {
	t.Helper()
	command := "    - " + component + "\n"
	editFile(t, filepath.Join(root, "etc/kubernetes/manifests", component+".yaml"), command, command+"    - "+strings.Join(flags, "\n    - ")+"\n")
}

func TestCollectValidatesBeforeItMasks(t *testing.T) {
	for scheme, invalid := range map[string]bool{"https": false, "http": true} {
		root := patchedNode(t, "etc/kubernetes/extra/authn.yaml", "apiVersion: apiserver.config.k8s.io/v1\nkind: AuthenticationConfiguration\njwt:\n"+
			"- issuer: {url: '"+scheme+"://hunter.test', audiences: [a]}\n  claimMappings: {username: {claim: sub, prefix: ''}}\n")
		addFlags(t, root, "kube-apiserver", "--authentication-config=/etc/kubernetes/extra/authn.yaml")
		mountInto(t, root, "kube-apiserver", "/etc/kubernetes/extra")
		collected := filepath.Join(t.TempDir(), "cp1.tar.zst")
		command(t, "collect", "--root", root, "-o", collected)
		for _, input := range []string{root, collected} {
			_, out, errs := command(t, "analyze", input, "--rules", "STA203", "-o", "json")
			if out == "" || strings.Contains(out, "cannot start") != invalid || strings.Contains(out, "invalid value in jwt[0].issuer.url") != invalid {
				t.Errorf("%s in %s: %s%s", scheme, input, out, errs)
			}
		}
		unpack(t, collected, root+"/unpacked")
		if manifest, err := os.ReadFile(filepath.Join(root, "unpacked", archive.ManifestPath)); err != nil || bytes.Contains(manifest, []byte("hunter")) {
			t.Errorf("the bundle has the value (%v)", err)
		}
	}
}

// mountInto gives a component a directory of its node.
func mountInto(t *testing.T, root, component, dir string) {
	t.Helper()
	manifest := filepath.Join(root, "etc/kubernetes/manifests", component+".yaml")
	editFile(t, manifest, "    volumeMounts:\n", "    volumeMounts:\n    - {name: extra, mountPath: "+dir+"}\n")
	editFile(t, manifest, "  volumes:\n", "  volumes:\n  - {name: extra, hostPath: {path: "+dir+", type: DirectoryOrCreate}}\n")
}

// A digest sees the files masked, and no result of the collector.
func TestMaskingMakesNoFileInvalid(t *testing.T) {
	root := patchedNode(t, "etc/kubernetes/extra/admission.yaml", "apiVersion: apiserver.config.k8s.io/v1\nkind: AdmissionConfiguration\nplugins: [{name: PodSecurity, path: pods.yaml}]\n")
	writeTo(t, root+"/etc/kubernetes/extra/pods.yaml", []byte("apiVersion: pod-security.admission.config.k8s.io/v1\nkind: PodSecurityConfiguration\ndefaults: {enforce: baseline, enforce-version: v1.30}\n"))
	addFlags(t, root, "kube-apiserver", "--admission-control-config-file=/etc/kubernetes/extra/admission.yaml")
	mountInto(t, root, "kube-apiserver", "/etc/kubernetes/extra")
	if code, out, errs := command(t, "analyze", root, "--rules", "STA203", "-o", "digest"); code != exitOK {
		t.Errorf("%s%s", out, errs)
	}
	editFile(t, root+"/etc/kubernetes/extra/pods.yaml", "v1.30", "newest")
	if _, out, _ := command(t, "analyze", root, "--rules", "STA203", "-o", "json"); !strings.Contains(out, "pods.yaml is invalid") {
		t.Error(out)
	}
}

func TestValidPodThatCannotStart(t *testing.T) {
	for field, want := range map[string]string{
		"securityContext: {runAsNonRoot: true}":    "would run as root",
		"env: [{name: GOMEMLIMIT, value: 512Mi}]":  "GOMEMLIMIT takes",
		"env: [{name: GOMEMLIMIT, value: 512MiB}]": "",
	} {
		root := patchedNode(t, "etc/hostname", "cp1\n")
		editFile(t, root+"/etc/kubernetes/manifests/kube-scheduler.yaml", "    volumeMounts:\n", "    "+field+"\n    volumeMounts:\n")
		if _, out, _ := command(t, "analyze", root, "--rules", "STA203", "-o", "json"); !strings.Contains(out, want) || strings.Contains(out, "cannot start") != (want != "") {
			t.Errorf("%s: %s", field, out)
		}
	}
}
