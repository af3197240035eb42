package recovery_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/internal/tools/testenv"
	"coldplane/report"
)

// fullOfJobs is a node whose quota of 4 MiB is full of pages that are half empty.
func fullOfJobs(t *testing.T) (root string) {
	return alarmedWith(t, "put /registry/jobs/ci/j count=950 size=2100 gvk=batch/v1/Job")
}

// alarmedWith is a node with a quota of 4 MiB, a NOSPACE alarm and some records.
func alarmedWith(t *testing.T, records string) (root string) {
	from := unpacked(t, testdata+"corpus/nospace/cp1.tar.zst")
	root = filepath.Join(t.TempDir(), "cp1")
	for _, dir := range []string{"etc", "host"} {
		if err := os.CopyFS(filepath.Join(root, dir), os.DirFS(filepath.Join(from, dir))); err != nil {
			t.Fatal(err)
		}
	}
	replaceIn(t, root+"/etc/kubernetes/manifests/etcd.yaml", "=33554432", "=4194304")
	replaceIn(t, root+"/host/processes.json", "=33554432", "=4194304")
	if err := os.MkdirAll(root+"/var/lib/etcd/member/snap", 0o700); err != nil {
		t.Fatal(err)
	}
	const spec = "member 1f name=cp1 peer=https://10.77.0.11:2380 client=https://10.77.0.11:2379\nalarm NOSPACE 1f\n"
	if err := storetest.Write(root+"/var/lib/etcd/member/snap/db", spec+records); err != nil {
		t.Fatal(err)
	}
	return root
}

var whenFull = time.Date(2026, 12, 26, 12, 0, 0, 0, time.UTC)

func TestSpacePlanFitsTheDisk(t *testing.T) {
	root, free := fullOfJobs(t), `"size": 21091663872,
  "free": 20840652800,
  "available": 19687219200`
	replaceIn(t, root+"/etc/kubernetes/manifests/kube-apiserver.yaml", "    - --etcd-servers", "    - --etcd-compaction-interval=0\n    - --etcd-servers")
	for _, c := range []struct{ available, plan, want string }{
		{"900000000", "free-space", `has_room /.*snapshot save.*quota-backend-bytes=12582912.*defrag.*alarm disarm.*compaction-interval=5m0s.*Optional`},
		{"147000000", "free-space", `quota-backend-bytes=6291456`},
		{"140000000", "", `^: Free disk space on cp1 first`},
	} {
		now := `"size": 900000000, "free": ` + c.available + `, "available": ` + c.available
		replaceIn(t, root+"/host/mounts.json", free, now)
		free = now
		expectAdvice(t, analyzed(t, whenFull, root), c.plan, c.want, "")
	}
}

func TestSpaceStepsInAShell(t *testing.T) {
	steps, work := analyzed(t, whenFull, fullOfJobs(t)).Verdict.Do, t.TempDir()
	const programs = `checked=passed; fail() { false; }; xargs() { echo "$@" $(head); }; echo data > snapshot.db
etcdctl() { case $* in *status*) echo "\"DBSize\" : $size";; *compact*) echo "$error" >&2; false;; *) echo "$@";; esac; }
`
	for _, c := range []struct {
		setup, steps, prints string
		want                 bool
	}{
		{"error='required revision has been compacted'", "defrag", "defrag", true},
		{"error='deadline exceeded'", "defrag", "defrag", false},
		{"size=4000000", "defrag disarm", "alarm disarm", true},
		{"size=10000000", "defrag disarm", "alarm disarm", false},
		{"echo j1 j2 > objects.txt", "delete", "delete", false},
		{"echo j1 > delete.txt", "delete", "jobs -n ci j1\n", true},
	} {
		script := functionsOf(steps[0]) + programs + c.setup
		for word := range strings.FieldsSeq(c.steps) {
			i := slices.IndexFunc(steps, func(s report.Step) bool { return strings.Contains(s.Command, " "+word) })
			if i < 0 {
				t.Fatalf("no step has %q: %+v", word, steps)
			}
			script += "\n" + strings.ReplaceAll(steps[i].Command, "/root/recovery-20261226-1200", ".")
		}
		bash := exec.Command(testenv.Tool(t, "bash"), "-c", script)
		bash.Dir, bash.Env = work, []string{"PATH=" + pathWith(t, nil)}
		if out, _ := bash.CombinedOutput(); strings.Contains(string(out), c.prints) != c.want {
			t.Errorf("%+v: %s", c, out)
		}
	}
}

// ofRunner are ConfigMaps of 100 kB, and the Deployment that wrote them.
func ofRunner(objects, replicas int) string {
	return fmt.Sprintf(`object
{apiVersion: apps/v1, kind: Deployment, metadata: {namespace: ci, name: runner}, spec: {replicas: %d, template: {metadata: {labels: {app: runner}}}}}
end
object count=%d
{apiVersion: v1, kind: ConfigMap, metadata: {namespace: ci, name: "c#####", managedFields: [{manager: runner}]}, data: {a: %s}}
end
compact 3`, replicas, objects, strings.Repeat("a", 100_000))
}

func TestSpacePlanLeavesOutWhatIsDone(t *testing.T) {
	for _, c := range []struct{ records, want, not string }{
		{ofRunner(18, 0), `field\(\).*alarm disarm`, `defrag|quota-backend-bytes|snapshot save|delete|scale`},
		{ofRunner(38, 2), `quota-backend-bytes.*alarm disarm.*--replicas=2.*scale deployment runner --replicas=0 &&.*delete pod .*app=runner`, `defrag`},
	} {
		expectAdvice(t, analyzed(t, whenFull, alarmedWith(t, c.records)), "free-space", c.want, c.not)
	}
}

func TestSpacePlanFailsWhileEtcdFills(t *testing.T) {
	steps := analyzed(t, whenFull, alarmedWith(t, ofRunner(18, 1))).Verdict.Do
	step := steps[len(steps)-1]
	const controlPlaneWorks = `renewed() { :; }; api() { :; }; test() { [[ $2 == = ]] || builtin test "$@"; }; `
	const programs = `checked=passed; within() { check; }; sleep() { size=$later; }; size=2000000
etcdctl() { case $* in *status*) echo "[{\"dbSize\":9,\"dbSizeInUse\":$size}]";; *) echo "$alarm";; esac; }
`
	for setup, want := range map[string]bool{"later=2008192": true, "later=3000000": false, "later=1000000": false, "size= later=": false, "later=2000000 alarm=NOSPACE": false} {
		bash := exec.Command(testenv.Tool(t, "bash"), "-c", functionsOf(steps[0])+programs+setup+"\n"+step.Command+"\n"+controlPlaneWorks+step.Check)
		bash.Env = []string{"PATH=" + pathWith(t, nil)}
		if out, _ := bash.CombinedOutput(); strings.Contains(string(out), "works") != want {
			t.Errorf("%s: %s", setup, out)
		}
	}
}
