package facts_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/analyzetest"
	"coldplane/analyze/facts"
	"coldplane/bundle"
	"coldplane/report"
)

func TestProbedWorkloads(t *testing.T) {
	probe := func(host, at, result string) string {
		return fmt.Sprintf(`{"url": "https://%s", "at": "2026-05-01T%s:00Z", "latencyMS": 7, %s}`, host, at, result)
	}
	const ok, refused = `"status": 200`, `"failure": "connection refused"`
	for _, c := range []struct{ name, cp1, cp2, state, text string }{
		{"serves", probe("a", "12:00", ok), "", report.Alive, "https://a returned HTTP 200 in 7 ms"},
		{"asks for a login", probe("a", "12:00", `"status": 401`), "", report.Alive, "HTTP 401"},
		{"no backend", probe("a", "12:00", `"status": 503`), "", report.Dead, "HTTP 503"},
		{"one of two", probe("a", "12:00", ok) + "," + probe("b", "12:00", refused), "", report.PlaneDegraded, "1 of 2 probed URLs respond, https://b did not respond (connection refused)"},
		{"one node is cut off", probe("a", "12:00", refused), probe("a", "11:59", ok), report.Alive, "HTTP 200"},
		{"served an hour ago", probe("a", "12:00", refused), probe("a", "11:00", ok), report.Dead, "connection refused"},
		{"wrong path", probe("a", "12:00", `"status": 404`), "", report.NotKnown, "HTTP 404"},
		{"internal name", probe("a", "12:00", `"failure": "name not resolved"`), "", report.NotKnown, "name not resolved"},
		{"stale", probe("a", "11:00", ok), "", report.LastSeen, "stale"},
	} {
		t.Run(c.name, func(t *testing.T) {
			files := map[string][]byte{}
			for node, list := range map[string]string{"cp1": c.cp1, "cp2": c.cp2} {
				files["nodes/"+node+"/etc/kubernetes/manifests/etcd.yaml"] = []byte("kind: Pod\n")
				files["nodes/"+node+"/probe/services.json"] = []byte("[" + list + "]")
			}
			set, err := bundle.Open(t.Context(), []string{analyzetest.Write(t, files)}, bundle.Options{SpoolDir: t.TempDir()})
			if err != nil {
				t.Fatal(err)
			}
			defer set.Close()
			e := analyze.New(t.Context(), set, analyze.Options{AsOf: time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)})
			m, _ := report.Fact[report.Matrix](&report.Report{Facts: facts.Inventory(e, nil)}, report.FactMatrix)
			row := m.Rows[slices.IndexFunc(m.Rows, func(r report.MatrixRow) bool { return r.Name == report.RowUserTraffic })]
			if row.State != c.state || !strings.Contains(row.Text, c.text) {
				t.Errorf("got %s, %q; want %s, %q", row.State, row.Text, c.state, c.text)
			}
		})
	}
}
