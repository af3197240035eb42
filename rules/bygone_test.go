package rules

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"coldplane/analyze"
	"coldplane/analyze/analyzetest"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/bundle"
	"coldplane/report"
)

// TestBygones: the last words of logs weigh less when the database was written for
// days after them, whether they are about a node or the cluster.
func TestBygones(t *testing.T) {
	const fresh, old = "2026-05-31T23", "2026-05-20T23"
	var churn strings.Builder
	for i := range 6 {
		fmt.Fprintf(&churn, `{"level":"info","ts":"TIME:5%d:00.000Z","logger":"raft","caller":"a/b.go:1","msg":"raft.node: a1 elected leader %x at term %d"}`+"\n", i, 0xb1+i%2, 10+i)
	}
	for _, c := range []struct{ rule, path, log string }{
		{"NOD108", "journal/kernel.log", "TIME:50:00+00:00 cp1 kernel: Out of memory: Killed process 77 (kube-apiserver) total-vm:1kB, anon-rss:8000000kB, file-rss:0kB\n"},
		{"QRM105", "crictl/logs/etcd.log", churn.String()},
	} {
		for end, want := range map[string]report.Severity{fresh: report.High, old: report.Medium} {
			db, err := storetest.Build(`object
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {namespace: kube-node-lease, name: cp1}
spec: {holderIdentity: cp1, leaseDurationSeconds: 40, renewTime: "2026-05-31T23:59:58.000000Z"}
end
`)
			if err != nil {
				t.Fatal(err)
			}
			files, err := analyzetest.Base("single")
			if err != nil {
				t.Fatal(err)
			}
			files["var/lib/etcd/member/snap/db"] = db
			files[c.path] = []byte(strings.ReplaceAll(c.log, "TIME", end))
			set, err := bundle.Open(t.Context(), []string{analyzetest.Write(t, files)}, bundle.Options{SpoolDir: t.TempDir()})
			if err != nil {
				t.Fatal(err)
			}
			r, err := Evaluate(t.Context(), set, Options{Options: analyze.Options{AsOf: analyzetest.DefaultAsOf}})
			if err != nil {
				t.Fatal(err)
			}
			i := slices.IndexFunc(r.Findings, func(f report.Finding) bool { return f.Rule == c.rule })
			if i < 0 {
				t.Errorf("%s, logs of %s: not found", c.rule, end)
				continue
			}
			if f := r.Findings[i]; f.Severity != want || (f.EndedAt != nil) != (end == old) || strings.Contains(f.Message, "This may be over") != (end == old) {
				t.Errorf("%s, logs of %s: %s %q", c.rule, end, f.Severity, f.Message)
			}
		}
	}
}
