package bench

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"coldplane/cmd/coldplane/internal/clitest"
)

// BenchmarkServe times the start of serve, and lists of pods as kubectl asks for them.
func BenchmarkServe(t *testing.B) {
	db := peerFile(t, "serve")
	st, err := os.Stat(db)
	if err != nil {
		t.Fatal(err)
	}
	programs := contenders(t)
	results := make([]serveTimes, len(programs))
	for range peerRounds {
		for i, p := range programs {
			results[i].run(t, p.bin, db)
		}
	}
	for i, r := range results {
		t.Logf("%s, database of %d MiB, medians of %d rounds\nready: %.2f s\n%d pods of one namespace, first request: %d ms\nall %d pods: %.1f s\npeak: %d MiB",
			programs[i].name, st.Size()>>20, peerRounds, median(r.ready).Seconds(), r.inOne, median(r.one).Milliseconds(), r.inAll, median(r.all).Seconds(), r.rss>>10)
	}
}

// serveTimes are what the runs of one program took.
type serveTimes struct {
	ready, one, all []time.Duration
	inOne, inAll    int
	rss             int64
}

func (s *serveTimes) run(t *testing.B, bin, db string) {
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	begin := time.Now()
	lap := func(times *[]time.Duration) { *times, begin = append(*times, time.Since(begin)), time.Now() }
	c := exec.Command(bin, "serve", "-q", db, "--kubeconfig", kubeconfig)
	stop := clitest.StartServer(t, c)
	client := clitest.ClientOf(t, kubeconfig)
	client.Do(t, "/readyz", "").Body.Close()
	lap(&s.ready)
	s.inOne = countRows(t, client, "/api/v1/namespaces/app-5/pods")
	lap(&s.one)
	s.inAll = countRows(t, client, "/api/v1/pods")
	lap(&s.all)
	s.rss = max(s.rss, int64(sandboxed(t, c.Process.Pid).VmHWM>>10))
	stop()
	if s.inOne == 0 {
		t.Fatal("no pods in the namespace")
	}
}

// countRows reads a table in pages of 500.
func countRows(t *testing.B, c clitest.ServeClient, path string) (rows int) {
	for next := ""; ; {
		r := c.Do(t, path+"?limit=500&continue="+next, "application/json;as=Table;v=v1;g=meta.k8s.io")
		body, err := io.ReadAll(r.Body)
		r.Body.Close()
		if err != nil || r.StatusCode != http.StatusOK {
			t.Fatalf("%s: %s, %v", path, r.Status, err)
		}
		// Decoding all of it would measure this client.
		text := string(body)
		rows += strings.Count(text, `"1/1","Running"`)
		var end struct{ Metadata struct{ Continue string } }
		if err := json.Unmarshal([]byte("{"+text[strings.LastIndex(text, `"metadata":`):]), &end); err != nil {
			t.Fatal(err)
		}
		if next = end.Metadata.Continue; next == "" {
			return rows
		}
	}
}
