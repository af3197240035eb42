package plan

import (
	"os/exec"
	"strings"
	"testing"

	"coldplane/internal/tools/testenv"
)

func TestAStepStopsAtAFailure(t *testing.T) {
	// Nothing is on the PATH, and each sleep takes 200 seconds of a simulated clock.
	const stubs = `now=0; date() { echo $now; }; sleep() { now=$((now + 200)); }; grep() { command -p grep "$@"; }
kubelet() { echo "$1 $STATE"; }; kubectl() { echo "$1 $STATE"; [ "$STATE" != stuck ]; }; PATH=
`
	c, m := &checklist{planner: &planner{}, leg: leg{packages: "1.35.1"}}, &machine{name: "cp1"}
	upgrade, uncordon := []string{drain(m), c.install("kubelet")}, c.uncordon(m)
	for _, x := range []struct {
		commands []string
		state    string
		goesOn   bool
	}{
		{upgrade[:1:1], "stuck", false},
		{upgrade, "v1.34.3", false},
		{upgrade, "v1.35.1", true},
		{uncordon, "NotReady,SchedulingDisabled v1.35.1", false},
		{uncordon, "Ready,SchedulingDisabled v1.34.3", false},
		{uncordon, "Ready,SchedulingDisabled v1.35.1", true},
	} {
		cmd := exec.Command(testenv.Tool(t, "sh"), "-c", stubs+script(append(x.commands, "echo reached")...))
		cmd.Env = []string{"STATE=" + x.state}
		if out, err := cmd.CombinedOutput(); (err == nil) != x.goesOn || strings.Contains(string(out), "reached") != x.goesOn {
			t.Errorf("%s: %v\n%s", x.state, err, out)
		}
	}
}
