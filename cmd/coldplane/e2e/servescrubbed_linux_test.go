package e2e

import (
	"encoding/json"
	"io"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"

	"coldplane/cmd/coldplane/internal/clitest"
)

// serveInputs starts serve and returns a way to request a path.
func serveInputs(t *testing.T, inputs ...string) func(path string) []byte {
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	clitest.StartServer(t, exec.Command(clitest.Program(t), append([]string{"serve", "--kubeconfig", kubeconfig}, inputs...)...))
	client := clitest.ClientOf(t, kubeconfig)
	return func(path string) []byte {
		r := client.Do(t, path, "")
		defer r.Body.Close()
		body, err := io.ReadAll(r.Body)
		if err != nil || r.StatusCode != 200 {
			t.Fatalf("%s: %v: %s", path, err, body)
		}
		return body
	}
}

func TestServeScrubbedToTypedClients(t *testing.T) {
	_, scrubbed := structuredDatabase(t, "structure")
	body := serveInputs(t, scrubbed)("/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers/web")
	var hpa autoscalingv2.HorizontalPodAutoscaler
	if err := json.Unmarshal(body, &hpa); err != nil || hpa.Annotations["coldplane/redacted"] != "spec\nstatus" || strings.Contains(string(body), "maxReplicas") {
		t.Errorf("%v: %s", err, body)
	}
}

func TestServeAllNodes(t *testing.T) {
	bundles, _ := filepath.Glob("../../../testdata/corpus/untouched-three/*.tar.zst")
	request := serveInputs(t, bundles...)
	var pods corev1.PodList
	if err := json.Unmarshal(request("/api/v1/pods"), &pods); err != nil || len(pods.Items) < 12 {
		t.Errorf("%d pods, %v", len(pods.Items), err)
	}
	for _, node := range []string{"cp1", "cp2", "cp3"} {
		if log := request("/api/v1/namespaces/kube-system/pods/etcd-" + node + "/log"); !strings.Contains(string(log), `"name":"`+node+`"`) {
			t.Errorf("the log of etcd on %s: %.300s", node, log)
		}
	}
}
