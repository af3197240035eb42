package speed

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/report"
)

var start = time.Date(2026, 5, 31, 23, 0, 0, 0, time.UTC)

const (
	serverLog = "var/log/pods/kube-system_kube-apiserver-cp1_1/kube-apiserver/0.log"
	auditLog  = "var/log/kubernetes/audit/audit.log"
)

// logged returns a node with 60 lines in one log, a second apart.
func logged(t *testing.T, name string, line func(i int, at time.Time) string) *analyze.Ctx {
	var text strings.Builder
	for i := range 60 {
		fmt.Fprintln(&text, line(i, start.Add(time.Duration(i)*time.Second)))
	}
	root := t.TempDir()
	for name, content := range map[string]string{name: text.String(), "etc/hostname": "cp1", "var/lib/kubelet/config.yaml": "kind: KubeletConfiguration"} {
		file := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	set, err := bundle.Open(t.Context(), []string{root}, bundle.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { set.Close() })
	return analyze.New(t.Context(), set, analyze.Options{AsOf: start.Add(time.Minute)}).Ctx(nil)
}

// traces writes Trace lines. # in the fields is a digit that varies.
func traces(fields string, millis int) func(int, time.Time) string {
	return func(i int, at time.Time) string {
		return fmt.Sprintf("%s stderr F I%s       1 trace.go:236] Trace[%d]: %s (31-May-2026 23:00:00.000) (total time: %dms):",
			at.Format(time.RFC3339Nano), at.Format("0102 15:04:05.000000"), i, strings.ReplaceAll(fields, "#", fmt.Sprint(i%3)), millis)
	}
}

func audited(verb string, code int) func(int, time.Time) string {
	return func(i int, at time.Time) string {
		return fmt.Sprintf(`{"kind":"Event","apiVersion":"audit.k8s.io/v1","auditID":"%d","stage":"ResponseComplete","requestURI":"/api/v1/secrets","verb":%q,"user":{"username":"scanner"},"sourceIPs":["10.1.0.4"],`+
			`"userAgent":"scan/2 (linux)","objectRef":{"resource":"secrets"},"responseStatus":{"code":%d},"requestReceivedTimestamp":%q,"stageTimestamp":%q}`,
			i, verb, code, at.Add(-4*time.Second).Format(time.RFC3339), at.Format(time.RFC3339))
	}
}

const listPods = `"List" accept:*/*,client:10.1.0.#,resource:pods,url:/api/v1/pods,user-agent:agent/v1 (linux/amd64),verb:LIST`

func TestLoggedClient(t *testing.T) {
	for _, c := range []struct {
		name, log string
		line      func(int, time.Time) string
		want      string
	}{
		{"traces", serverLog, traces(listPods, 4000), "The client agent/v1 overloads kube-apiserver with requests to list pods. The server answered 60 such requests in 63 s, and each took 4 s. They come from 3 addresses, such as 10.1.0.2."},
		{"traces before 1.26", serverLog, traces(`"List" url:/apis/batch/v1/namespaces/ci/jobs,user-agent:ci/3,audit-id:1,client:10.1.0.9,accept:*/*`, 4000),
			"The client ci/3 overloads kube-apiserver with requests to list jobs. The server answered 60 such requests in 63 s, and each took 4 s. They come from 10.1.0.9."},
		{"audit log", auditLog, audited("list", 200), "The client scanner (scan/2) overloads kube-apiserver with requests to list secrets. The server answered 60 such requests in 63 s, and each took 4 s. They come from 10.1.0.4."},
		{"one request at a time", serverLog, traces(listPods, 900), ""},
		{"all clients wait", serverLog, traces(strings.Replace(listPods, "v1 ", "v# ", 1), 9000), ""},
		{"kubelets", serverLog, traces(strings.Replace(listPods, ":agent/", ":kubelet/", 1), 4000), ""},
		{"writes that wait", auditLog, audited("update", 200), ""},
		{"watches", auditLog, audited("watch", 200), ""},
		{"lists that time out", auditLog, audited("list", 504), ""},
	} {
		causes, err := OfCluster.Get(logged(t, c.log, c.line))
		got := ""
		for _, f := range causes {
			got += f.Text.String()
		}
		if err != nil || got != c.want {
			t.Errorf("%s: got %q, %v; want %q", c.name, got, err, c.want)
		}
	}
}

func TestSeries(t *testing.T) {
	got := map[string]string{}
	for _, s := range Series(logged(t, serverLog, func(i int, at time.Time) string { return traces(listPods, 1000+500*(i/10))(i, at) })) {
		for _, p := range s.Points {
			got[s.Name] += fmt.Sprintf("%s=%g ", p.Time.Sub(start), p.Value)
		}
	}
	for name, want := range map[string]string{
		report.SeriesAPILatency:   "0s=1 10s=1.5 20s=2 30s=2.5 40s=3 50s=3.5 ",
		report.SeriesSlowRequests: "0s=1 10s=1 20s=1 30s=1 40s=1 50s=1 ",
	} {
		if got[name] != want {
			t.Errorf("%s is %q, want %q", name, got[name], want)
		}
	}
}
