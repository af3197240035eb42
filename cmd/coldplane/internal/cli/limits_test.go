package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/cmd/coldplane/internal/clitest"
)

// Every limit can be reached, and whatever it costs the answer names it.
func TestLimitsAreNamed(t *testing.T) {
	root := t.TempDir()
	if err := os.CopyFS(root, os.DirFS(filepath.Join(sampleDir, "nodes/cp1"))); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"kubeadm-config.yaml": "apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\n---\napiVersion: kubeadm.k8s.io/v1beta4\nkind: InitConfiguration\n",
		"crictl/pods.json":    `{"items":[]}` + strings.Repeat(" ", 100),
		"journal/kubelet.log": "May 12 09:29:59 cp1 kubelet[9]: I0512 09:29:59.000001       9 x.go:1] started\n",
	} {
		p := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(p), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(p, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	archive := filepath.Join(goldenDir, "bundle-1.tar.zst")
	for _, c := range []struct{ name, value, in string }{
		{"entries", "10", archive}, {"entry-bytes", "1KiB", archive}, {"archive-bytes", "20KiB", archive}, {"open-time", "1ns", archive},
		{"spool-bytes", "1KiB", archive}, {"memory-entry", "1KiB", archive}, {"memory-entries", "2KiB", archive},
		{"yaml-bytes", "100", root}, {"yaml-depth", "3", root}, {"yaml-documents", "1", root}, {"yaml-nodes", "10", root},
		{"pem-bytes", "100", root}, {"pem-blocks", "1", root}, {"pki-files", "2", root}, {"kubeconfigs", "1", root}, {"etcd-directories", "1", root},
		{"etcd-databases", "1", root}, {"log-files", "1", root}, {"log-bytes", "1KiB", root}, {"log-line", "100", root},
		{"object-bytes", "100", root}, {"raft-snapshot", "100", root}, {"file-bytes", "10", root},
		{"directory-entries", "4", root}, {"findings", "1", root},
	} {
		args := []string{"analyze", c.in, "-o", "json", "--fail-on", "none", "--as-of", "2026-05-12T09:30:00Z", "--limit", c.name + "=" + c.value}
		want := c.name
		switch c.name {
		case "memory-entry", "memory-entries": // what does not fit goes to the spool, which ends
			args, want = append(args, "--limit", "spool-bytes=1KiB"), "spool-bytes"
		case "findings": // the word is in every report
			want = "limit findings"
			manifest := filepath.Join(root, "etc/kubernetes/manifests/kube-scheduler.yaml")
			if err := os.WriteFile(manifest, []byte(strings.Replace(string(clitest.ReadFile(t, manifest)), "    - --kubeconfig", "    - --no-such-flag\n    - --nor-this\n    - --kubeconfig", 1)), 0o600); err != nil {
				t.Fatal(err)
			}
		case "spool-bytes":
			args = append(args, "--limit", "memory-entry=1KiB")
		case "pem-blocks": // a chain of two
			crt := filepath.Join(root, "etc/kubernetes/pki/apiserver.crt")
			b := clitest.ReadFile(t, crt)
			if err := os.WriteFile(crt, append(b, b...), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if _, out, errs := command(t, args...); !strings.Contains(out+errs, want) {
			t.Errorf("%s=%s: nothing names it: %s", c.name, c.value, errs)
		}
		tested[c.name] = true
	}
	for _, x := range limitTable() {
		if !tested[x.name] {
			t.Errorf("limit %s is not tested", x.name)
		}
	}
	// They hold for one command only.
	if code, out, _ := command(t, "analyze", root, "-o", "json", "--fail-on", "none"); code != exitOK || strings.Contains(out, "limit ") {
		t.Errorf("exit %d, or a limit of an earlier command is still in force", code)
	}
}

// tested are the limits that TestSlowConfined reaches, in the program itself.
var tested = map[string]bool{"memory": true, "cpu": true, "file": true}
