package runbook

import (
	"os/exec"
	"strings"
	"testing"

	"coldplane/internal/tools/testenv"
)

// paste feeds text to bash line by line, as a terminal does.
func paste(t *testing.T, lines ...string) string {
	bash := exec.Command(testenv.Tool(t, "bash"))
	bash.Dir, bash.Stdin = t.TempDir(), strings.NewReader(strings.Join(lines, "\n")+"\n")
	out, _ := bash.CombinedOutput()
	return string(out)
}

func TestCheckWaitsForALimitedTime(t *testing.T) {
	for check, want := range map[string]string{
		"((SECONDS >= 300)) && echo ready": "ready\n0\n",
		"((SECONDS >= 900)) && echo ready": "has failed. \n1\n",
		"echo starting":                    "has failed. starting\n1\n",
		"{ echo ready; false; }":           "has failed. ready\n1\n",
	} {
		steps := (&Plan{Steps: []Step{{Role: Preconditions}, {Check: Check{Command: check, Expect: "ready"}.Until(600, "etcd")}}}).Render()
		out := paste(t, "sleep() { SECONDS=$((SECONDS+100)); }", steps[0].Command, steps[1].Check, "echo $?")
		if !strings.HasPrefix(out, "Waiting for etcd: up to ") || !strings.HasSuffix(out, want) {
			t.Errorf("%s: %q; want %q", check, out, want)
		}
	}
}

func TestAliasesChangeNoPastedStep(t *testing.T) {
	const aliases = "shopt -s expand_aliases; alias cp='cp -i' etcdctl='etcdctl --debug'; echo old >a; echo new >b"
	steps := (&Plan{Work: "/root/work", Steps: []Step{{Role: Preconditions}, {Commands: []string{`etcdctl() { cat "$@"; }`, "cp b a", "etcdctl a"}}}}).Render()
	if out := paste(t, aliases, steps[0].Command, steps[1].Command); out != "new\n" {
		t.Errorf("the checklist prints %q", out)
	}
	if out := paste(t, aliases, steps[1].Brief.Command); out != "new\n" {
		t.Errorf("the plain commands print %q", out)
	}
	if out := paste(t, aliases, steps[1].Command); !strings.HasSuffix(out, "checked: parameter null or not set\n") {
		t.Errorf("without the preconditions, it prints %q", out)
	}
}
