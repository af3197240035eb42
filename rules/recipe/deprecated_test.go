package recipe

import (
	"strings"
	"testing"
)

func TestRunnableDefinesEtcdctlOnce(t *testing.T) {
	for server, want := range map[string]string{"kubeadm": "crictl exec", "k3s": "/var/lib/rancher/k3s/server/tls/etcd/client.crt"} {
		steps := ClearAlarms()
		for range 2 {
			steps = Runnable(steps, nil, nil, ServerOf(server))
		}
		if first := steps[0].Command; strings.Count(first, "etcdctl()") != 1 || !strings.Contains(first, want) || steps[1].Command != "etcdctl alarm disarm" {
			t.Errorf("%s: %+v", server, steps)
		}
	}
}
