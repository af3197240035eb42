package recovery

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"coldplane/internal/advice/shell"
	"coldplane/internal/tools/testenv"
	"coldplane/report"
)

func TestEveryPlanHasAScenarioAndIsDocumented(t *testing.T) {
	files, err := filepath.Glob("../../../lab/scenarios/*.yaml")
	if err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile("../../../docs/reference/recovery.md")
	if err != nil {
		t.Fatal(err)
	}
	planners := append([]planner{{name: finishPlan}, {name: undoPlan}, {name: finishRestorePlan}, {name: returnDataPlan}}, planners...)
	run := map[string]bool{}
	for _, file := range files {
		var scenario struct{ Expect struct{ Plan string } }
		b, err := os.ReadFile(file)
		if err == nil {
			err = yaml.Unmarshal(b, &scenario)
		}
		if err != nil {
			t.Fatal(file, err)
		}
		run[scenario.Expect.Plan] = true
		if name := scenario.Expect.Plan; name != "" && !slices.ContainsFunc(planners, func(p planner) bool { return p.name == name }) {
			t.Errorf("%s expects the plan %s, which does not exist", file, name)
		}
	}
	for _, p := range planners {
		if !run[p.name] {
			t.Errorf("no scenario in lab/scenarios runs the plan %s", p.name)
		}
		if !strings.Contains(string(page), "| `"+p.name+"` |") {
			t.Errorf("docs/reference/recovery.md does not list the plan %s", p.name)
		}
	}
}

// kubeadm upgrade node phase kubelet-config fails when the file that it replaces is absent.
func TestKubeletConfigIsCreatedFirst(t *testing.T) {
	steps := render(&cluster{Platform: shell.Kubeadm, report: &report.Report{}}, &plan{actions: []action{writeKubeletConfig{node: &node{name: "cp1"}}}})
	if len(steps) != 2 || !strings.HasPrefix(steps[1].Command, guard+" &&\ntouch /var/lib/kubelet/config.yaml &&\nkubeadm upgrade node phase kubelet-config") {
		t.Errorf("%+v", steps)
	}
}

func TestNoPlanDestroysDataWithoutProof(t *testing.T) {
	for _, c := range []struct {
		actions []action
		want    bool
	}{
		{[]action{removeMember{}}, false},
		{[]action{saveSnapshot{}, rejoin{}}, false},
		{[]action{removeMember{}, saveSnapshot{quorum: true}}, false},
		{[]action{saveSnapshot{quorum: true}, restore{}}, false},
		{[]action{saveSnapshot{quorum: true}, removeMember{}, rejoin{}}, true},
		{[]action{unpack{}, restore{}, rejoin{}}, true},
	} {
		if guarded(c.actions) != c.want {
			t.Errorf("%#v: want %t", c.actions, c.want)
		}
	}
}

func TestCheckWaitsForALimitedTime(t *testing.T) {
	for check, want := range map[string]string{
		"((SECONDS >= 300)) && echo ready": "ready\n0\n",
		"((SECONDS >= 900)) && echo ready": "timed out. \n1\n",
		"echo starting":                    "timed out. starting\n1\n",
		"echo ready; false":                "timed out. ready\n1\n",
	} {
		step := report.Step{Check: check, Expect: "ready"}
		waitFor(&step, 30)
		waitFor(&step, 600)
		script := `sleep() { SECONDS=$((SECONDS+100)); }; fail() { echo "$1"; false; }; ` + defineWithin + "\n" + step.Check + "\necho $?"
		if out, err := exec.Command(testenv.Tool(t, "bash"), "-c", script).Output(); err != nil || string(out) != want {
			t.Errorf("%s: %q, %v; want %q", check, out, err, want)
		}
	}
}
