package e2e

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"coldplane/internal/tools/testenv"
	"coldplane/report"
)

// advice is the text and the commands of the steps of a rule, or of all rules for "".
func advice(t *testing.T, rule string, args ...string) string {
	t.Helper()
	today := time.Date(2026, 12, 26, 0, 0, 0, 0, time.UTC) // the certificates of the inputs without a time are valid then
	_, out, errs := commandAt(t, today, false, append([]string{"analyze", "-o", "json"}, args...)...)
	var r report.Report
	if err := json.Unmarshal([]byte(out), &r); err != nil {
		t.Fatal(err, errs)
	}
	var b strings.Builder
	for _, f := range r.Findings {
		for _, s := range f.Fix {
			if rule == "" || f.Rule == rule {
				b.WriteString(s.Text + "\n" + strings.Join(s.Script(), "\n") + "\n")
			}
		}
	}
	return b.String()
}

// expectText checks that got matches want and, unless not is empty, does not match not.
func expectText(t *testing.T, got, want, not string) {
	t.Helper()
	if !regexp.MustCompile("(?s)" + want).MatchString(got) {
		t.Errorf("no %q in:\n%s", want, got)
	}
	if not != "" && regexp.MustCompile(not).MatchString(got) {
		t.Errorf("%q in:\n%s", not, got)
	}
}

func TestAdviceKeepsTheMajority(t *testing.T) {
	const demo = "../../../testdata/incident"
	expectText(t, advice(t, "RST101", demo), `# on cp2\n.*snapshot save.*# on cp1\n.*etcd\.yaml\.bak.*member remove 2779c8a54c92a398.*member add cp1 --peer-urls=https://192\.0\.2\.11:2380`, "")
	expectText(t, advice(t, "", demo), "Follow the recovery plan", `snapshot restore|on all nodes`)
}

// These inputs were written after other people's incidents, or hold files of an older etcd.
func TestSlowAdvice(t *testing.T) {
	for _, c := range []struct{ input, rule, want, not string }{
		{"field/e05-rke2-old-member-same-address", "", `etcdctl member remove`, `(?i)do not remove members|kubeadm`},
		{"field/p13-rke2-audit-policy-v1beta1", "STA302", `audit\.k8s\.io/v1beta1.audit\.k8s\.io/v1\b`, `(?i)remove it`},
		{"field/e01-v2-wal-after-36-upgrade", "", `previous 3\.5 version`, `(?i)rename|--experimental`},
		{"field/e08-talos-member-removed", "", `talosctl`, `kubeadm|systemctl`},
		{"foreign/etcd35-three-members.tar.zst", "", `No other action is needed`, `member remove`},
	} {
		t.Run(c.input+"/"+c.rule, func(t *testing.T) {
			expectText(t, advice(t, c.rule, testenv.Shared(t, c.input)), c.want, c.not)
		})
	}
}

// TestAdviceFromLogs covers steps whose finding needs nothing but a log.
func TestAdviceFromLogs(t *testing.T) {
	file := filepath.Join(t.TempDir(), "kubelet.log")
	const line = `May 31 23:59:22 cp1 kubelet[18203]: E0531 23:59:22.504393   18203 run.go:74] "command failed" err="failed to load kubelet config file, path: /var/lib/kubelet/config.yaml, error: open /var/lib/kubelet/config.yaml: no such file or directory"` + "\n"
	if err := os.WriteFile(file, []byte(line), 0o600); err != nil {
		t.Fatal(err)
	}
	expectText(t, advice(t, "NOD106", file, "--as-of", "2026-06-01T00:00:00Z"), `/var/lib/kubelet/config\.yaml`, `kubeadm upgrade node phase kubelet-config &&`)
}

// The check of a plan that corrects etcd's certificate must not use the path that was wrong.
func TestAdviceChecksWithTheCorrectedFlag(t *testing.T) {
	root := t.TempDir()
	if err := os.CopyFS(root, os.DirFS("../../../testdata/incident/nodes/cp2")); err != nil {
		t.Fatal(err)
	}
	manifest := root + "/etc/kubernetes/manifests/etcd.yaml"
	b, err := os.ReadFile(manifest)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(manifest, []byte(strings.Replace(string(b), "etcd/server.crt", "etcd/servr.crt", 1)), 0o600); err != nil {
		t.Fatal(err)
	}
	expectText(t, advice(t, "STA202", root), `--cert=/etc/kubernetes/pki/etcd/server\.crt`, `--cert=\S*servr`)
}

// TestSlowAdviceForNeeds takes faults that were made in the lab by other means than its scenarios.
func TestSlowAdviceForNeeds(t *testing.T) {
	for input, c := range map[string]struct{ want, not string }{
		"etcd-volume-read-only":         {`prints: rw\nfindmnt -T /var/lib/etcd `, `Restore the file`},
		"kubelet-drop-in-other-runtime": {`containerd\.sock"\|' /etc/systemd/system/kubelet\.service\.d/.*daemon-reload`, ""},
		"liveness-too-strict":           {`periodSeconds: 10\|`, ""},
		"policy-blocks-leases":          {`To undo this, run: kubectl patch validatingadmissionpolicybinding.*"validationActions":\["Audit"\]`, `delete`},
		"firewall-6443":                 {`prints: open\n[^\n]*/6443`, `nft (delete|flush)|iptables -[DF]`},
		"endpoint-name-lost":            {`prints: resolves\ngetent hosts `, ""},
	} {
		t.Run(input, func(t *testing.T) {
			expectText(t, advice(t, "", testenv.Shared(t, "faults/"+input+".tar.zst")), c.want, c.not)
		})
	}
}
