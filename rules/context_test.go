package rules

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/analyze"
	"coldplane/analyze/analyzetest"
	"coldplane/bundle"
	"coldplane/report"
)

const (
	etcdLog    = "var/log/pods/kube-system_etcd-cp1_1/etcd/0.log"
	etcdPrefix = "2026-05-12T08:00:00.000000000Z stderr F "
)

// citeAll reports every line of the files as evidence, and returns it with its context.
func citeAll(t *testing.T, files map[string]string) []report.Evidence {
	t.Helper()
	root := t.TempDir()
	if err := os.MkdirAll(filepath.Join(root, "etc/kubernetes/manifests"), 0o700); err != nil {
		t.Fatal(err)
	}
	for name, text := range files {
		if err := os.MkdirAll(filepath.Join(root, filepath.Dir(name)), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(root, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	set, err := bundle.Open(t.Context(), []string{root}, bundle.Options{SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer set.Close()
	var cited []report.Evidence
	for name, text := range files {
		number, offset := 1, int64(0)
		for line := range strings.Lines(text) {
			cited = append(cited, report.Evidence{Input: set.Inputs[0].ID, Node: set.Nodes[0].Name, Path: name, Line: number, Offset: offset * int64(number%2)}) // not all evidence has one
			number, offset = number+1, offset+int64(len(line))
		}
	}
	r := &report.Report{Findings: []report.Finding{{Evidence: cited}}}
	addContext(analyze.New(t.Context(), set, analyze.Options{AsOf: analyzetest.DefaultAsOf}), r)
	return r.Findings[0].Evidence
}

func TestContextHidesSecrets(t *testing.T) {
	const key = "-----BEGIN RSA PRIVATE KEY-----\nMIIEowIBAAKCAQEAplantedAAAAbbbbCCCCddddEEEEffffGGGGhhhhIIIIjjjjKK\nplanted0\n-----END RSA PRIVATE KEY-----\n"
	const pod = "apiVersion: v1\nkind: Pod\nmetadata:\n  name: etcd\n  annotations:\n    note: planted1\nspec:\n  containers:\n  - command:\n    - etcd\n"
	var packed bytes.Buffer
	zw := gzip.NewWriter(&packed)
	fmt.Fprint(zw, etcdPrefix+"planted\n")
	if err := zw.Close(); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct{ path, text, shown string }{
		"manifest": {"etc/kubernetes/manifests/etcd.yaml", pod + "    - --name=cp1\n    - --db-password=planted2\n    - --unknown=planted3\n    # old: planted4\n" +
			"    env:\n    - name: ANYTHING\n      value: planted5\n    - name: LONG\n      value: |\n        planted6\n        planted7\n", "    - --name=cp1"},
		"invalid manifest":    {"etc/kubernetes/manifests/etcd.yaml", pod + "   env: [\n\tvalue: planted\n", "kind: Pod"},
		"manifest and Secret": {"etc/kubernetes/manifests/etcd.yaml", pod + "---\nkind: Secret\nstringData:\n  planted: planted\n", ""},
		"kubeconfig": {"etc/kubernetes/admin.conf", "apiVersion: v1\nkind: Config\nclusters:\n- cluster:\n    server: https://192.0.2.1:6443\nusers:\n- name: a\n  user:\n" +
			"    token: planted1\n    password: planted2\n    client-key-data: planted3\n", "server: https://192.0.2.1:6443"},
		"kubeadm":    {"etc/kubernetes/kubeadm.yaml", "apiVersion: kubeadm.k8s.io/v1beta4\nkind: InitConfiguration\ncertificateKey: planted1\nbootstrapTokens:\n- token: planted2\n", "kind: InitConfiguration"},
		"flags":      {"var/lib/kubelet/kubeadm-flags.env", "KUBELET_KUBEADM_ARGS=\"--node-ip=192.0.2.1\"\nAPI_TOKEN=planted\n", "--node-ip=192.0.2.1"},
		"encryption": {"etc/kubernetes/enc.yaml", "kind: EncryptionConfiguration\nresources:\n- providers:\n  - aescbc:\n      keys:\n      - name: a\n        secret: planted\n", ""},
		"token file": {"etc/kubernetes/tokens.csv", "planted1,admin,1\nplanted2,ops,2\n", ""},
		"PEM":        {"etc/kubernetes/pki/ca.key", key, ""},
		"log": {etcdLog, etcdPrefix + "ready to serve\n" + etcdPrefix + "password=planted1\n" + etcdPrefix + "Authorization: Bearer planted2planted2planted2\n" +
			etcdPrefix + strings.ReplaceAll(key, "\n", "\n"+etcdPrefix) + "dial https://root:planted3@example.com\n  pasted: planted4\n", "ready to serve"},
		"compressed log": {etcdLog + ".20260512-080000.gz", packed.String(), ""},
		"syslog":         {"var/log/syslog", "May 12 08:00:00 cp1 kubelet[1]: E0512 08:00:00.000000 1 a.go:1] failed\nMay 12 08:00:01 cp1 sudo[2]: login planted\n", ""},
	} {
		var all strings.Builder
		for _, ev := range citeAll(t, map[string]string{c.path: c.text}) {
			if ev.Context != nil {
				all.WriteString(strings.Join(ev.Context.Lines, "\n") + "\n")
			}
		}
		if got := all.String(); strings.Contains(got, "planted") || !strings.Contains(got, c.shown) || c.shown == "" && got != "" {
			t.Errorf("%s: want %q and no secret, got:\n%s", name, c.shown, got)
		}
	}
}

func TestContextIsBounded(t *testing.T) {
	var log strings.Builder
	for i := 1; i <= 400; i++ {
		fmt.Fprintf(&log, "%sline %d %s\n", etcdPrefix, i, strings.Repeat("word ", 300))
	}
	total := 0
	for _, ev := range citeAll(t, map[string]string{etcdLog: log.String()}) {
		if ev.Context == nil {
			if ev.Line < 10 {
				t.Errorf("line %d has no context", ev.Line)
			}
			continue
		}
		if want := min(ev.Line, contextLines+1) + contextLines; len(ev.Context.Lines) != want {
			t.Errorf("line %d has %d lines of context, want %d", ev.Line, len(ev.Context.Lines), want)
		}
		for i, line := range ev.Context.Lines {
			if total += len(line); len(line) > contextWidth+len(omitted) || !strings.Contains(line, fmt.Sprintf("line %d ", ev.Context.FirstLine+i)) {
				t.Errorf("line %d is %q", ev.Context.FirstLine+i, line)
			}
		}
	}
	if total == 0 || total > contextBytes+(2*contextLines+1)*contextWidth {
		t.Errorf("%d bytes of context", total)
	}
}

func TestContextOfIncident(t *testing.T) {
	set, err := bundle.Open(t.Context(), []string{"../testdata/incident"}, bundle.Options{SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer set.Close()
	r, err := Evaluate(t.Context(), set, Options{Options: analyze.Options{AsOf: analyzetest.DefaultAsOf}})
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range r.Findings {
		for _, ev := range f.Evidence {
			if (ev.Context != nil) != (ev.Line > 0) {
				t.Errorf("%s: %s has context %v", f.Rule, ev.Place(), ev.Context)
			} else if strings.HasPrefix(ev.Excerpt, "--") && !strings.Contains(ev.Context.Lines[ev.Line-ev.Context.FirstLine], ev.Excerpt) {
				t.Errorf("%s: %q is not at its line in %v", ev.Place(), ev.Excerpt, ev.Context)
			}
		}
	}
}
