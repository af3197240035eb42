//go:build linux

package collect

import (
	"strings"
	"testing"
)

func TestOnlyCopiesOfMissingManifestsAreTaken(t *testing.T) {
	pod := func(name string) string {
		return "apiVersion: v1\nkind: Pod\nmetadata:\n  labels:\n    tier: control-plane\n  name: " + name + "\n"
	}
	n := newTree(t)
	n.put("etc/kubernetes/pki/apiserver.crt", "")
	n.put("etc/kubernetes/manifests/kube-scheduler.yaml", pod("kube-scheduler"))
	want := map[string]bool{"root/stopped/kube-controller-manager.yaml.bak": true, "root/kube-scheduler.yaml": false, "etc/kubernetes/tmp/kube-controller-manager.yaml": false}
	for file := range want {
		n.put(file, pod("copy"))
	}
	n.put("tmp/kube-controller-manager.yaml", "apiVersion: v1\nkind: Secret\n")
	want["tmp/kube-controller-manager.yaml"] = false
	files, _ := n.collected(func(*Options) {})
	for file, wanted := range want {
		taken := false
		for name := range files {
			taken = taken || strings.HasSuffix("/"+name, "/"+file)
		}
		if taken != wanted {
			t.Errorf("%s is in the bundle: %t", file, taken)
		}
	}
}
