package recipe

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"coldplane/report"
)

// paste runs a command in bash after the shell functions that stand in for programs.
func paste(t *testing.T, dir, functions, command, input string) (string, error) {
	t.Helper()
	if _, err := exec.LookPath("bash"); err != nil || runtime.GOOS != "linux" {
		t.Skip("needs bash and the tools of a Linux node")
	}
	c := exec.CommandContext(t.Context(), "bash", "-c", functions+"\n"+command)
	c.Dir, c.Stdin = dir, strings.NewReader(input)
	out, err := c.CombinedOutput()
	return string(out), err
}

func TestReissueKeepsTheOriginalsOnFailure(t *testing.T) {
	const (
		config  = `coldplane() { touch full.yaml; }; `
		kubeadm = `kubeadm() { for e in crt key; do echo -n new > "$6$PWD/k/pki/apiserver.$e"; done; }; `
	)
	for _, c := range []struct{ name, functions, want string }{
		{"no configuration", `touch full.yaml; coldplane() { false; }; ` + kubeadm, "old"},
		{"kubeadm fails", config + `kubeadm() { false; }`, "old"},
		{"success", config + kubeadm, "new"},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			command := Runnable([]report.Step{{Command: Reissue(pki + "apiserver.crt")}}, nil, nil, nil)[0].Command
			const node = `mkdir -p k/pki; for f in {ca,apiserver}.{crt,key}; do echo -n old > k/pki/$f; done; `
			out, err := paste(t, dir, node+c.functions, strings.ReplaceAll(command, "/etc/kubernetes", `"$PWD"/k`), "")
			if (err == nil) != (c.want == "new") {
				t.Errorf("%v: %s", err, out)
			}
			want := map[string]string{"apiserver.crt": c.want, "apiserver.key": c.want}
			if c.want == "new" {
				want["apiserver.key.~1~"] = "old"
			}
			for name, content := range want {
				if b, err := os.ReadFile(filepath.Join(dir, "k/pki", name)); string(b) != content {
					t.Errorf("%s holds %q, want %q: %v", name, b, content, err)
				}
			}
		})
	}
}

func TestDisableAuthNeedsNoTerminalInTheContainer(t *testing.T) {
	command := Runnable([]report.Step{{Command: DisableAuth}}, nil, nil, nil)[0].Command
	out, err := paste(t, t.TempDir(), `crictl() { echo "$@"; }`, command, "secret\n")
	if err != nil || !strings.HasSuffix(out, " --user root:secret auth disable\n") {
		t.Errorf("%v: %s", err, out)
	}
}
