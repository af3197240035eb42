package rules_test

import (
	"strings"
	"testing"

	"coldplane/bundle/bundletest"
	"coldplane/rules"
)

func TestOnlyKubeadmIsAskedForItsFiles(t *testing.T) {
	for log, want := range map[string]bool{
		`May 31 23:00:00 cp1 k3s[9]: time="2026-05-31T23:00:00Z" level=info msg="Starting k3s v1.29.4+k3s1"`:          false,
		`10.0.0.11: user: warning: [2026-05-31T23:00:00.1Z]: [talos] service[etcd](Running): Health check successful`: false,
		`May 31 23:00:00 cp1 kubelet[9]: I0531 23:00:00.000000 9 server.go:1] "Started kubelet"`:                      true,
	} {
		r, err := rules.Evaluate(t.Context(), bundletest.Open(t, map[string]string{"saved.log": log + "\n"}), rules.Options{})
		if err != nil {
			t.Fatal(err)
		}
		asked := ""
		for _, g := range r.Gaps() {
			asked += g.Evidence + " "
		}
		for _, c := range r.Verdict.Collect {
			asked += c.Command + " "
		}
		if got := strings.Contains(asked, "kubeadm") || strings.Contains(asked, "etc/kubernetes"); got != want {
			t.Errorf("%s: asks for %s", log, asked)
		}
	}
}
