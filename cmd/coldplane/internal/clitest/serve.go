package clitest

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"

	"sigs.k8s.io/yaml"
)

// StartServer runs serve until it is ready. stop interrupts it and waits.
func StartServer(t testing.TB, c *exec.Cmd) (stop func()) {
	t.Helper()
	var errs strings.Builder
	c.Stderr = &errs
	out, err := c.StdoutPipe()
	if err == nil {
		err = c.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	stop = sync.OnceFunc(func() {
		_ = c.Process.Signal(os.Interrupt) // it may have ended
		_ = c.Wait()                       // callers read ProcessState
	})
	t.Cleanup(stop)
	if line, _ := bufio.NewReader(out).ReadString('\n'); !strings.HasPrefix(line, "kubectl --kubeconfig /") {
		stop()
		t.Fatalf("serve printed %q and %s", line, errs.String())
	}
	return stop
}

// A ServeClient trusts only what a kubeconfig says.
type ServeClient struct {
	*http.Client
	Server, Token string
}

func ClientOf(t testing.TB, kubeconfig string) ServeClient {
	t.Helper()
	var config struct {
		Clusters []struct {
			Cluster struct {
				Server string
				CA     []byte `json:"certificate-authority-data"`
			}
		}
		Users []struct{ User struct{ Token string } }
	}
	text, err := os.ReadFile(kubeconfig)
	if err == nil {
		err = yaml.Unmarshal(text, &config)
	}
	if err != nil {
		t.Fatal(err)
	}
	cluster, roots := config.Clusters[0].Cluster, x509.NewCertPool()
	roots.AppendCertsFromPEM(cluster.CA)
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, ForceAttemptHTTP2: true}
	return ServeClient{&http.Client{Transport: transport}, cluster.Server, config.Users[0].User.Token}
}

func (c ServeClient) Do(t testing.TB, path, accept string) *http.Response {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, c.Server+path, nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Authorization", "Bearer "+c.Token)
	req.Header.Set("Accept", accept)
	r, err := c.Client.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	return r
}
