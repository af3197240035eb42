package host

import (
	"fmt"
	"slices"
	"testing"
)

func TestLadderIgnoresLocalNameMismatch(t *testing.T) {
	target := func(name, problem string) string {
		return fmt.Sprintf(`{"name":%q,"url":"https://127.0.0.1:6443","rungs":[{"step":"tcp","ok":true},{"step":"tls","error":%q},`+
			`{"step":"readyz","ok":true},{"step":"get","error":%q}]}`, name, problem, "tls: failed to verify certificate: "+problem)
	}
	const name = "x509: certificate is valid for 10.96.0.1, 10.0.0.11, not 127.0.0.1"
	l, err := Ladder.Get(ctx(t, map[string]string{
		"host/node.json": `{"hostname":"cp1"}`,
		"probe/ladder.json": "[" + target("local", name) + "," + target("endpoint", name) + "," +
			target("local", "x509: certificate has expired or is not yet valid") + "]",
	}))
	if err != nil {
		t.Fatal(err)
	}
	failed := []string{"tcp true", "tls false", "readyz true", "get false"}
	for i, want := range [][]string{{"tcp true", "tls true", "readyz true"}, failed, failed} {
		var got []string
		for _, r := range l.Items[i].Rungs {
			got = append(got, fmt.Sprint(r.Step, " ", r.OK))
		}
		if !slices.Equal(got, want) {
			t.Errorf("target %d: got %q, want %q", i, got, want)
		}
	}
}

func TestLadderIgnoresWhatAKubeletMayNotRead(t *testing.T) {
	for _, c := range []struct {
		name, kubeconfig, path string
		rungs                  int
	}{
		{"a kubelet reads a Namespace", "kubelet.conf", "", 1},
		{"a kubelet reads a Service", "kubelet.conf", "/api/v1/namespaces/default/services/kubernetes", 2},
		{"the administrator reads a Namespace", "admin.conf", "", 2},
	} {
		l, err := Ladder.Get(ctx(t, map[string]string{
			"host/node.json":                 `{"hostname":"w1"}`,
			"etc/kubernetes/" + c.kubeconfig: "kind: Config\n",
			"probe/ladder.json":              fmt.Sprintf(`[{"name":"endpoint","rungs":[{"step":"tcp","ok":true},{"step":"get","status":403,"path":%q}]}]`, c.path),
		}))
		if err != nil || len(l.Items[0].Rungs) != c.rungs {
			t.Errorf("%s: got %+v, %v; want %d rungs", c.name, l, err, c.rungs)
		}
	}
}
