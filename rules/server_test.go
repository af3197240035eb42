package rules_test

import (
	"strings"
	"testing"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/analyzetest"
	"coldplane/bundle"
	"coldplane/rules"
)

// TestServersOfRancher: what is told to do on k3s and RKE2 is their own, whether their
// directories are there or only a log that names them.
func TestServersOfRancher(t *testing.T) {
	const removed = `{"level":"warn","ts":"2026-05-31T23:59:09.715Z","caller":"etcdserver/server.go:1150","msg":"server error","error":"the member has been permanently removed from the cluster"}` + "\n"
	for name, c := range map[string]struct {
		files map[string][]byte
		unit  string
	}{
		"signed by k3s":     {map[string][]byte{"k3s.log": []byte("May 31 23:59:09 node3 k3s[116420]: " + removed)}, "/var/lib/rancher/k3s/"},
		"a path of RKE2":    {map[string][]byte{"etcd.log": []byte(`{"level":"info","ts":"2026-05-31T23:59:08.7Z","caller":"embed/etcd.go:308","msg":"starting an etcd server","data-dir":"/var/lib/rancher/rke2/server/db/etcd"}` + "\n" + removed)}, "/var/lib/rancher/rke2/"},
		"directory of RKE2": {map[string][]byte{"etc/rancher/rke2/config.yaml": []byte("token: x\n"), "etcd.log": []byte(removed)}, "/var/lib/rancher/rke2/"},
		"kubeadm":           {map[string][]byte{"etcd.log": []byte(removed)}, "/etc/kubernetes/"},
	} {
		t.Run(name, func(t *testing.T) {
			set, err := bundle.Open(t.Context(), []string{analyzetest.Write(t, c.files)}, bundle.Options{SpoolDir: t.TempDir()})
			if err != nil {
				t.Fatal(err)
			}
			defer set.Close()
			r, err := rules.Evaluate(t.Context(), set, rules.Options{Options: analyze.Options{AsOf: time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)}})
			if err != nil {
				t.Fatal(err)
			}
			all := ""
			for _, f := range r.Findings {
				if f.Rule == "QRM103" {
					for _, s := range f.Fix {
						all += s.Command + "\n"
					}
				}
			}
			if !strings.Contains(all, c.unit) || strings.Contains(all, "/etc/kubernetes") != (name == "kubeadm") {
				t.Errorf("steps:\n%s", all)
			}
		})
	}
}
