package story_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"coldplane/analyze/analyzetest"
	"coldplane/bundle"
	"coldplane/report"
	"coldplane/rules"
)

var start = time.Date(2026, 5, 1, 3, 0, 0, 0, time.UTC)

// A journal is that of one node.
type journal struct{ strings.Builder }

func at(second float64) time.Time { return start.Add(time.Duration(second * float64(time.Second))) }

func (j *journal) line(second float64, writer, text string) {
	fmt.Fprintf(j, "%s cp1 %s: %s\n", at(second).Format("2006-01-02T15:04:05.000000-0700"), writer, text)
}

func (j *journal) containerd(second float64, pid int, level, message, more string) {
	j.line(second, fmt.Sprintf("containerd[%d]", pid), fmt.Sprintf("time=%q level=%s msg=%q%s", at(second).Format(time.RFC3339Nano), level, message, more))
}

func (j *journal) createScheduler(second float64, id string) {
	j.containerd(second, 7, "info", fmt.Sprintf("CreateContainer within sandbox %q for &ContainerMetadata{Name:kube-scheduler,Attempt:0,} returns container id %q", strings.Repeat("5", 64), id), "")
}

func (j *journal) report(t *testing.T) *report.Report {
	t.Helper()
	return reportOn(t, analyzetest.Write(t, map[string][]byte{"journal.log": []byte(j.String())}))
}

func reportOn(t *testing.T, dir string) *report.Report {
	t.Helper()
	set, err := bundle.Open(t.Context(), []string{dir}, bundle.Options{SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer set.Close()
	r, err := rules.Evaluate(t.Context(), set, rules.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// stateAt returns how a component was doing.
func (j *journal) stateAt(t *testing.T, of report.ComponentName, second float64) report.SpanState {
	t.Helper()
	lanes, _ := report.Fact[[]report.Lane](j.report(t), report.FactStates)
	for _, l := range lanes {
		for _, s := range l.Spans {
			if l.Component == of && !s.From.After(at(second)) && s.To.After(at(second)) {
				return s.State
			}
		}
	}
	return ""
}

func TestAContainerThatFailsToStartDoesNotRun(t *testing.T) {
	var j journal
	failed := strings.Repeat("a", 64)
	j.createScheduler(0, failed)
	j.containerd(0.1, 7, "error", fmt.Sprintf("StartContainer for %q failed", failed), ` error="sandbox container is not running"`)
	j.createScheduler(60, strings.Repeat("b", 64))
	j.containerd(200, 7, "info", "loading plugin", "")
	if got := j.stateAt(t, "kube-scheduler", 30); !got.Broken() {
		t.Errorf("it is %q", got)
	}
}

func TestARestartWithinASecondOfTheStart(t *testing.T) {
	var j journal
	for run, second := range []float64{0, 0.8} {
		j.containerd(second, 7+run, "info", "starting containerd", " version=1.6.20")
		j.line(second+0.1, "systemd[1]", "Started containerd.service - containerd container runtime.")
		if run == 0 {
			j.line(0.4, "systemd[1]", "Stopping containerd.service - containerd container runtime...")
			j.line(0.43, "systemd[1]", "containerd.service: Deactivated successfully.")
		}
	}
	j.containerd(200, 8, "info", "loading plugin", "")
	if got := j.stateAt(t, "container-runtime", 100); got != report.SpanWorking {
		t.Errorf("it is %q", got)
	}
}

func TestTwoErrorsFarApartAreNoOutage(t *testing.T) {
	for pause, want := range map[int]report.SpanState{3: report.SpanFailing, 27: report.SpanWorking} {
		var j journal
		j.line(0, "systemd[1]", "Started kubelet.service - kubelet: The Kubernetes Node Agent.")
		for second := 100.0; second <= 127; second += float64(pause) {
			j.line(second, "kubelet[9]", "E"+at(second).Format("0102 15:04:05.000000")+`       9 log.go:32] "ListPodSandbox with filter from runtime service failed" err="server is not initialized yet"`)
		}
		j.line(300, "kubelet[9]", "I"+at(300).Format("0102 15:04:05.000000")+`       9 kubelet.go:1] "Pod admitted"`)
		if got := j.stateAt(t, "kubelet", 110); got != want {
			t.Errorf("with an error every %d s it is %q, want %q", pause, got, want)
		}
	}
}

func (j *journal) etcd(second float64, pid int, message string) {
	j.line(second, fmt.Sprintf("etcd[%d]", pid), fmt.Sprintf(`{"level":"info","ts":%q,"caller":"embed/etcd.go:1","msg":%q}`, at(second).Format(time.RFC3339Nano), message))
}

func TestAMemberThatWasKilledAndStartedByHand(t *testing.T) {
	var j journal
	j.etcd(0, 600, "finished scheduled compaction")
	j.line(300, "kernel", "Out of memory: Killed process 600 (etcd) total-vm:11800000kB, anon-rss:3400000kB, file-rss:0kB, shmem-rss:0kB, UID:0 pgtables:7000kB oom_score_adj:0")
	j.line(300, "systemd[1]", "etcd.service: Main process exited, code=killed, status=9/KILL")
	j.etcd(700, 601, "starting an etcd server")
	j.etcd(701, 601, "ready to serve client requests")
	j.line(701, "systemd[1]", "Started etcd.service - etcd.")
	for second := 1000.0; second < 5000; second += 300 {
		j.etcd(second, 601, "finished scheduled compaction")
	}
	all := j.report(t).Incidents()
	if len(all) != 1 || all[0].Cause == nil || !strings.Contains(all[0].Cause.Text, "OOM") || all[0].Repair() == nil {
		t.Fatalf("got %+v", all)
	}
	if got, want := all[0].Summary, "On cp1, etcd was not working."; got != want { // the journal does not tell how many members there are
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAGapIsNoRecovery(t *testing.T) {
	var j journal
	j.line(0, "systemd[1]", "Started kubelet.service - kubelet: The Kubernetes Node Agent.")
	for second := 400.0; second <= 600; second += 7 {
		j.line(second, "kubelet[9]", "E"+at(second).Format("0102 15:04:05.000000")+`       9 controller.go:145] "Failed to ensure lease exists, will retry" err="dial tcp 10.0.0.11:6443: connect: connection refused"`)
	}
	for second := 9000.0; second < 11000; second += 120 {
		j.line(second, "kubelet[9]", "I"+at(second).Format("0102 15:04:05.000000")+`       9 kubelet.go:1] "Pod admitted"`)
	}
	if all := j.report(t).Incidents(); len(all) != 1 || !all[0].EndedLater {
		t.Errorf("got %+v", all)
	}
	if got := j.stateAt(t, "kubelet", 5000); got != report.SpanUnknown {
		t.Errorf("in the gap it is %q", got)
	}
}

func TestASchedulerNeedsItsListsOnlyToStart(t *testing.T) {
	for synced, want := range map[bool]report.SpanState{false: report.SpanFailing, true: report.SpanWorking} {
		var j journal
		say := func(second float64, level, text string) {
			j.line(second, "kube-scheduler[9]", level+at(second).Format("0102 15:04:05.000000")+"       9 server.go:1] "+text)
		}
		if say(0, "I", `"Starting Kubernetes Scheduler" version="v1.34.3"`); synced {
			say(1, "I", "attempting to acquire leader lease kube-system/kube-scheduler...")
		}
		for second := 2.0; second < 100; second += 4 {
			say(second, "E", `"Failed to watch" err="failed to list *v1.Service: services is forbidden: User \"system:kube-scheduler\" cannot list resource \"services\""`)
		}
		for second := 100.0; second < 5000; second += 300 {
			say(second, "I", `"Successfully bound pod to node"`)
		}
		if got := j.stateAt(t, "kube-scheduler", 50); got != want {
			t.Errorf("synced %t: it is %q, want %q", synced, got, want)
		}
	}
}

func TestTheFatalLineOfACrashLoopThatIsOver(t *testing.T) {
	var j journal
	j.containerd(0, 7, "info", "starting containerd", " version=1.6.20")
	j.line(0.1, "systemd[1]", "Started containerd.service - containerd container runtime.")
	j.line(400, "systemd[1]", "Stopping containerd.service - containerd container runtime...")
	j.line(400.1, "systemd[1]", "containerd.service: Deactivated successfully.")
	for second := 401.0; second < 470; second += 3 {
		writer := fmt.Sprintf("containerd[%.0f]", second)
		j.line(second, writer, "runtime/cgo: pthread_create failed: Resource temporarily unavailable")
		for range 100 {
			j.line(second, writer, "0x00007ffd89a335f0:  0x0000000000000000  0x0000000000000000")
		}
		j.line(second+0.1, "systemd[1]", "containerd.service: Main process exited, code=exited, status=2/INVALIDARGUMENT")
	}
	j.containerd(471, 8, "info", "starting containerd", " version=1.6.20")
	j.line(471.1, "systemd[1]", "Started containerd.service - containerd container runtime.")
	for second := 480.0; second < 5000; second += 10 {
		j.containerd(second, 8, "info", "loading plugin", "")
	}
	all := j.report(t).Incidents()
	if len(all) != 1 || all[0].Cause == nil || !strings.Contains(all[0].Cause.Text, "A limit was too low for containerd") {
		t.Errorf("got %+v", all)
	}
}

func TestTheEndOfALogIsNoRecovery(t *testing.T) {
	var j journal
	j.idle(0, 400)
	for second := 400.0; second <= 600; second += 7 {
		j.klog(second, "kubelet", "E", `"Failed to ensure lease exists, will retry" err="the ledger is out of phase"`)
	}
	j.idle(605, 606)
	all := j.report(t).Incidents()
	if len(all) != 1 || all[0].Impact[len(all[0].Impact)-1].To != nil || j.stateAt(t, "kubelet", 604.5) == report.SpanWorking {
		t.Errorf("got %+v", all)
	}
}
