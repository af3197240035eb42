package e2e

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"coldplane/cmd/coldplane/internal/clitest"
	"coldplane/internal/tools/testenv"
)

func rescueArchive(t *testing.T, name string) []string {
	t.Helper()
	dir := t.TempDir()
	if out, err := exec.Command(testenv.Tool(t, "tar"), "-C", dir, "-xf", filepath.Join(testenv.Shared(t, "rescue"), name+".tar.gz")).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	inputs, _ := filepath.Glob(filepath.Join(dir, name, "*"))
	return inputs
}

func TestSlowRescueStoredReproducers(t *testing.T) {
	for name, c := range map[string]struct {
		code int
		want []string
	}{
		"corrupt-backup":  {exitFindings, []string{`/registry/x/pw +written: its copies differ`, `On a:.*On b:.*On c:`, `!3201`}},
		"zeroed-tail":     {exitFindings, []string{`with 68 keys`, `54\.snap of \S+ is at raft index 84, and what could be read ends at 72`}},
		"pending-snap-db": {exitFindings, []string{`160 certain`, `a9\.snap\.db: revision 161`}},
		"forced":          {exitUsage, []string{`History 1: last revision 42.*--history 1\n.*History 2: last revision 31.*forced was started with --force-new-cluster.* --out \S+ --history 2$`}},
	} {
		t.Run(name, func(t *testing.T) {
			inputs, out := rescueArchive(t, name), filepath.Join(t.TempDir(), "o.db")
			code, stdout, stderr := coldplane(t, slices.Concat([]string{"rescue"}, inputs, []string{"--out", out})...)
			if expectPatterns(t, stdout+stderr, c.want...); code != c.code {
				t.Fatalf("exit %d", code)
			}
			switch name {
			case "corrupt-backup":
				expectPatterns(t, valuesIn(t, out)["/registry/x/pw"], "password-GOOD")
			case "forced":
				for side, rev := range map[string]int64{"1": 42, "2": 31} {
					if code, r, _ := rescued(t, append(inputs, "--history", side)...); code != exitOK || r.Revision != rev || len(r.Sources) != 3 {
						t.Errorf("history %s: exit %d, %+v", side, code, r)
					}
				}
			}
		})
	}
}

// portPair reserves a port whose next one is free too.
func portPair(t *testing.T) int {
	for {
		port := testenv.Port(t)
		if l, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port+1)); err == nil {
			l.Close()
			return port
		}
	}
}

func TestSlowRescueReproducers(t *testing.T) {
	scripts := testenv.Shared(t, "rescue")
	testenv.Tool(t, "micromamba")
	out, err := exec.Command("go", "run", "-C", "../../../lab", ".", "programs", "--etcd").Output()
	if err != nil {
		testenv.Missing(t, "etcd 3.4 cannot be installed here: %v", err)
	}
	releases := strings.Fields(string(out))
	oldest, newest := releases[0], strings.Join([]string{filepath.Dir(clitest.PeerTool(t, "etcd", "go.etcd.io/etcd/server/v3")),
		filepath.Dir(clitest.PeerTool(t, "etcdutl", "go.etcd.io/etcd/etcdutl/v3")), releases[len(releases)-1]}, ":")
	const refused = `\$ coldplane rescue d newest.db\n[^\n]*different histories[^\n]*\n`
	const allOrRefused = `different histories|^rescued: /k1=1 /k2=2 /k3=3 /k4=4 /k5=5 /k6=6 /k7=7 /k8=8`
	for _, c := range []struct {
		script, etcd, bump string
		want               []string
	}{
		{"repeated-value", newest, "", []string{`backup.db\nINCOMPLETE.*2 certain, 3 uncertain.*may be missing.*/lease=v6 /password=old /ports=A /revoked=yes /web=v6`}},
		{"abandoned-backup", newest, "", []string{`^COMPLETE.*` + refused + refused, `!/abandoned`}},
		{"abandoned-backup", newest, "--bump-revision 1000000000 --mark-compacted", []string{`^COMPLETE.*` + refused + `[^\n]*\nINCOMPLETE`}},
		{"rejected-write", oldest, "", []string{`v: accepted.*exit 0`, `!REJECTED`}},
		{"rejected-write", newest, "", []string{`v: accepted.*exit 0`, `!REJECTED`}},
		{"operator-owned", oldest, "", []string{`exit 0`, `^kind: Secret`, `^kind: PersistentVolumeClaim`, `shop/seed`, `!^kind: Job\n(kind|\z)`}},
		{"new-log-old-database", oldest, "", []string{allOrRefused, `!corrected`}},
		{"new-log-old-database", newest, "", []string{allOrRefused, `!corrected`}},
		{"older-rules", oldest, "", []string{`^rescued: /other=v3 /root=1 /u/key=1`}},
		{"encrypted-namespace", newest, "", []string{`^INCOMPLETE.*namespace shop is deleted later, and is encrypted.*error: namespace shop is encrypted.*--encryption-config`}},
	} {
		t.Run(c.script, func(t *testing.T) {
			sh := exec.Command("sh", filepath.Join(scripts, c.script+".sh"))
			sh.Env = append(os.Environ(), "PATH="+filepath.Dir(clitest.Program(t))+":"+c.etcd+":"+os.Getenv("PATH"), "BUMP="+c.bump, fmt.Sprint("PORT=", portPair(t)))
			if c.etcd == oldest {
				sh.Env = append(sh.Env, "RESTORE=etcdctl")
			}
			out, _ := sh.CombinedOutput() // a script ends with the exit code of its last rescue
			expectPatterns(t, string(out), c.want...)
		})
	}
}
