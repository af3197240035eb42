package cli

import (
	"bytes"
	"strings"
	"testing"
)

func TestKubectlPlugin(t *testing.T) {
	for _, c := range []struct{ program, args, want string }{
		{"/usr/bin/coldplane", "analyze --help", "Usage:\n  coldplane analyze"},
		{"/usr/bin/kubectl-coldplane", "analyze --help", "Usage:\n  kubectl coldplane analyze"},
		{"kubectl-coldplane.exe", "analyze --help", "Examples:\n  kubectl coldplane analyze /\n  kubectl coldplane analyze"},
		{"kubectl-coldplane", "analyse", "did you mean kubectl coldplane analyze?"},
		{"kubectl_complete-coldplane", "etcd st", "status\t"},
	} {
		var out bytes.Buffer
		plugin, args := kubectlPlugin(c.program, strings.Fields(c.args))
		run(t.Context(), &env{out: &out, err: &out, getenv: func(string) string { return "" }, plugin: plugin}, args)
		if !strings.Contains(out.String(), c.want) {
			t.Errorf("%s %s lacks %q:\n%s", c.program, c.args, c.want, &out)
		}
	}
}
