package propose

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/bundle/bundletest"
	"coldplane/internal/diagnosis/cause"
	"coldplane/internal/diagnosis/state"
	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

func after(seconds int) time.Time { return onset.Add(time.Duration(seconds) * time.Second) }

func runtimeSays(second int, format string, args ...any) string {
	return fmt.Sprintf("%s cp1 containerd[7]: time=%q level=info msg=%q\n", after(second).Format("2006-01-02T15:04:05-0700"), after(second).Format(time.RFC3339), fmt.Sprintf(format, args...))
}

func idOf(version int) string { return strings.Repeat(fmt.Sprint(version), 64) }

func podBegins(second int, program string, version int) string {
	return runtimeSays(second, "RunPodSandbox for &PodSandboxMetadata{Name:%s-cp1,Uid:%.32s,Namespace:kube-system,Attempt:0,} returns sandbox id %[2]q", program, idOf(version))
}

func podRuns(second int, program string, version int) string {
	return podBegins(second, program, version) + runtimeSays(second, "CreateContainer within sandbox %q for &ContainerMetadata{Name:%s,Attempt:0,} returns container id %[1]q", idOf(version), program)
}

func podStops(second, version int) string {
	return runtimeSays(second, "Stop container %q with signal terminated", idOf(version)) + strings.TrimSpace(runtimeSays(second, "shim disconnected")) + " id=" + idOf(version) + "\n"
}

// editedAt is the case of some files, with one write of a manifest.
func editedAt(t *testing.T, second int, of report.ComponentName, files map[string]string) *CaseFile {
	e := analyze.New(t.Context(), bundletest.Open(t, files), analyze.Options{})
	r := &report.Report{Timeline: []report.Event{{Time: after(second), Node: e.Set().Nodes[0].Name, Component: of, Change: &report.Changed{Type: change.Manifest}, Ref: &report.Evidence{}}}}
	return &CaseFile{Timeline: state.New(e, r, nil, &state.Present{}), Engine: e}
}

func TestAFailureThatWasJustRepaired(t *testing.T) {
	broken := podRuns(-300, "kube-scheduler", 1) + podRuns(-300, "kube-apiserver", 2) + podStops(0, 2) + podBegins(5, "kube-apiserver", 3)
	returned := broken + podRuns(110, "kube-apiserver", 4)
	for name, c := range map[string]struct {
		journal     string
		edited, end int
		fails       report.ComponentName
		want        string
	}{
		"just edited again":   {broken, 100, 110, component.Client, "changed again 10 s before"},
		"that did not help":   {broken, 100, 300, component.Client, ""},
		"edited once":         {broken, 0, 60, component.Client, ""},
		"a client backs off":  {returned, 100, 180, component.Scheduler, "after an outage of the API"},
		"it has had its time": {returned, 100, 300, component.Scheduler, ""},
	} {
		file := editedAt(t, c.edited, component.APIServer, map[string]string{"journal.log": c.journal + runtimeSays(c.end, "loading plugin")})
		got := cause.Choose(file.recovering(cause.Root{Began: onset, Hypothesis: &cause.Hypothesis{Component: c.fails, Kind: report.Symptom, Reason: reason.DependencyUnavailable}}))
		if (got == nil) != (c.want == "") || got != nil && !strings.Contains(got.Text.String(), c.want) {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestADatabaseThatFittedItsLowerQuota(t *testing.T) {
	for lastWrite, want := range map[int]bool{0: false, 80: true} {
		path := t.TempDir() + "/db"
		if err := storetest.Write(path, fmt.Sprintf("object\n{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: cp1, namespace: kube-node-lease}, spec: {renewTime: %q}}\nend",
			after(lastWrite).Format("2006-01-02T15:04:05.000000Z"))); err != nil {
			t.Fatal(err)
		}
		db, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		file := editedAt(t, 0, component.Etcd, map[string]string{"var/lib/etcd/member/snap/db": string(db), "var/log/syslog": podRuns(20, "etcd", 1) + runtimeSays(100, "loading plugin")})
		if got := file.fittedAfter(edit{Event: file.Changes[0]}); got != want {
			t.Errorf("last written after %d s: got %t", lastWrite, got)
		}
	}
}
