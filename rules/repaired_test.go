package rules

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/analyzetest"
	"coldplane/bundle"
	"coldplane/report"
)

// An error that stopped with a restart is over only if the collector found the API server ready.
func TestRepaired(t *testing.T) {
	ago := func(d time.Duration) time.Time { return analyzetest.DefaultAsOf.Add(-d).UTC() }
	line := func(d time.Duration, text string) string {
		return fmt.Sprintf("%s stderr F E%s       1 a.go:1] %s\n", ago(d).Format(time.RFC3339Nano), ago(d).Format("0102 15:04:05.000000"), text)
	}
	expired := func(last time.Duration) (log string) {
		for i := range 30 {
			log += line(last+time.Duration(30-i)*2*time.Second, `"Unable to authenticate the request" err="x509: certificate has expired or is not yet valid: current time 2026-05-31T23:50:00Z is after 2026-05-31T23:00:00Z"`)
		}
		return log + line(time.Second, `"Loaded a new cert/key pair"`)
	}
	for _, c := range []struct {
		name   string
		last   time.Duration // before the collection; the restart was one minute before it
		status int           // of /readyz
		ended  bool
	}{
		{"stopped with the restart", time.Minute, 200, true},
		{"goes on after it", 2 * time.Second, 200, false},
		{"not ready", time.Minute, 500, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			files := map[string][]byte{
				"etc/hostname": []byte("cp1\n"),
				"var/log/pods/kube-system_kube-apiserver-cp1_u1/kube-apiserver/0.log": []byte(expired(c.last)),
				"crictl/ps.json": fmt.Appendf(nil, `{"containers":[{"id":"aaaaaaaaaaaa1","metadata":{"name":"etcd"},"state":"CONTAINER_RUNNING","createdAt":"%d"},
					{"id":"bbbbbbbbbbbb1","metadata":{"name":"kube-apiserver"},"state":"CONTAINER_RUNNING","createdAt":"%d","labels":{"io.kubernetes.pod.uid":"u1"}}]}`,
					ago(time.Minute).UnixNano(), ago(time.Hour).UnixNano()),
				"probe/ladder.json": fmt.Appendf(nil, `[{"name":"local","url":"https://10.0.0.11:6443","rungs":[{"step":"readyz","ok":%t,"status":%d}]}]`, c.status == 200, c.status),
			}
			set, err := bundle.Open(t.Context(), []string{analyzetest.Write(t, files)}, bundle.Options{SpoolDir: t.TempDir()})
			if err != nil {
				t.Fatal(err)
			}
			defer set.Close()
			r, err := Evaluate(t.Context(), set, Options{Options: analyze.Options{AsOf: analyzetest.DefaultAsOf}})
			if err != nil {
				t.Fatal(err)
			}
			i := slices.IndexFunc(r.Findings, func(f report.Finding) bool { return f.Rule == "PKI101" })
			if i < 0 || (r.Findings[i].EndedAt != nil) != c.ended {
				t.Errorf("want PKI101, ended: %t\n%s", c.ended, story(r))
			}
		})
	}
}
