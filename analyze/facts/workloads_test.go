package facts_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/analyzetest"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/analyze/facts"
	"coldplane/bundle"
	"coldplane/report"
)

func TestWorkloads(t *testing.T) {
	object := func(format string, a ...any) string { return "object\n" + fmt.Sprintf(format, a...) + "\nend\n" }
	node := func(name, ready string) string {
		return object("apiVersion: v1\nkind: Node\nmetadata: {name: %s}\nstatus: {conditions: [{type: Ready, status: %q}]}", name, ready)
	}
	pod := func(namespace, name, node, ready string) string {
		return object("apiVersion: v1\nkind: Pod\nmetadata: {namespace: %s, name: %s}\nspec: {nodeName: %q}\nstatus: {phase: Running, conditions: [{type: Ready, status: %q}]}", namespace, name, node, ready)
	}
	slice := func(ready bool) string {
		return object("apiVersion: discovery.k8s.io/v1\nkind: EndpointSlice\nmetadata: {namespace: shop, name: web-1, labels: {kubernetes.io/service-name: web}}\n"+
			"addressType: IPv4\nendpoints: [{addresses: [10.244.0.5], conditions: {ready: %t}}]", ready)
	}
	lease := func(name, at string) string {
		return object("apiVersion: coordination.k8s.io/v1\nkind: Lease\nmetadata: {namespace: kube-system, name: %s}\nspec: {holderIdentity: cp1_a, renewTime: \"2026-05-01T%s:00.000000Z\"}", name, at)
	}
	up := node("w1", "True") + pod("shop", "web", "w1", "True") + slice(true)
	now := lease("kube-controller-manager", "11:59")
	pending := strings.Replace(pod("shop", "batch", "", "False"), "Running", "Pending", 1)
	many := ""
	for i := range 9 {
		many += pod("shop", fmt.Sprint("web-", i), "w1", "True")
	}
	for _, c := range []struct{ name, objects, state, text string }{
		{"up", up + now, report.Alive, "workload pods Ready: 1 of 1, Services with ready endpoints: 1 of 1, Nodes Ready: 1 of 1 (60 s old)"},
		{"one broken pod of many", up + many + pod("shop", "db", "w1", "False") + now, report.Alive, "10 of 11"},
		{"pods that never started", up + pending + now, report.Alive, "1 of 2"},
		{"pods that never started, and no Service", node("w1", "True") + pod("shop", "web", "w1", "True") + pending + now, report.PlaneDegraded, "1 of 2"},
		{"lost node", up + node("w2", "Unknown") + pod("shop", "db", "w2", "True") + now, report.PlaneDegraded, "workload pods Ready: 1 of 2"},
		{"down", node("w1", "True") + pod("shop", "web", "w1", "False") + slice(false) + now, report.Dead, "endpoints: 0 of 1"},
		{"no workloads", node("w1", "False") + pod("kube-system", "coredns", "w1", "False") + now, report.NotKnown, "no long-running workload pods"},
		{"old database", up + lease("kube-controller-manager", "09:00"), report.LastSeen, "(stale, 3 h old)"},
		{"no controller manager", up + lease("kube-controller-manager", "10:00") + lease("kube-scheduler", "11:59"), report.LastSeen, "(stale, 120 min old)"},
	} {
		t.Run(c.name, func(t *testing.T) {
			const db = "var/lib/etcd/member/snap/db"
			dir := analyzetest.Write(t, map[string][]byte{"etc/kubernetes/manifests/etcd.yaml": []byte("kind: Pod\n"), db: nil})
			if err := storetest.Write(filepath.Join(dir, db), c.objects); err != nil {
				t.Fatal(err)
			}
			set, err := bundle.Open(t.Context(), []string{dir}, bundle.Options{SpoolDir: t.TempDir()})
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { set.Close() })
			e := analyze.New(t.Context(), set, analyze.Options{AsOf: time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)})
			m, _ := report.Fact[report.Matrix](&report.Report{Facts: facts.Inventory(e, nil)}, report.FactMatrix)
			row := m.Rows[slices.IndexFunc(m.Rows, func(r report.MatrixRow) bool { return r.Name == report.RowUserTraffic })]
			if row.State != c.state || !strings.Contains(row.Text, c.text) {
				t.Errorf("got %s, %q; want %s, %q", row.State, row.Text, c.state, c.text)
			}
		})
	}
}
