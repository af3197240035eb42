package collect

import (
	"os"
	"strings"
	"testing"
	"time"

	"coldplane/internal/tools/testenv"
)

func TestForeign(t *testing.T) {
	pod, user := "0::/kubepods.slice/cri-containerd-"+strings.Repeat("a", 64), max(os.Geteuid()+1, firstUser)
	for _, c := range []struct {
		uid              int
		cgroup           string
		ownNetwork, want bool
	}{
		{0, pod, false, false}, {user, pod, false, false}, {0, pod, true, true},
		{user, "0::/system.slice/etcd.service", false, false}, {user, "0::/", false, true},
		{user, "0::/user.slice/system.slice/" + pod, false, true}, {0, "0::/user.slice/session-1.scope", false, false},
	} {
		if foreign(c.uid, c.cgroup, c.ownNetwork) != c.want {
			t.Errorf("%+v", c)
		}
	}
}

func TestChildInItsOwnSessionIsKilled(t *testing.T) {
	if _, err := findProgram("setsid"); err != nil {
		testenv.Missing(t, "no setsid here")
	}
	out, _ := command(t.Context(), 30, 20, "sh", "-c", `setsid sh -c 'printf "%-30s" $$; exec sleep 60' & wait`)
	for range 500 {
		if stat := readText("/proc/" + strings.TrimSpace(string(out)) + "/stat"); stat == "" || strings.Contains(stat, ") Z") {
			return
		}
		time.Sleep(20 * time.Millisecond)
	}
	t.Errorf("process %s lives on", out)
}
