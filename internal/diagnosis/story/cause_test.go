package story_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"coldplane/report"
)

func (j *journal) klog(second float64, program, level, text string) {
	j.line(second, program+"[9]", level+at(second).Format("0102 15:04:05.000000")+"       9 main.go:1] "+text)
}

// runningNode begins a journal with the start of both services.
func runningNode() *journal {
	j := new(journal)
	j.containerd(0, 7, "info", "starting containerd", " version=1.6.20")
	j.containerd(0.05, 7, "info", "serving...", " address=/run/containerd/containerd.sock")
	j.line(0.1, "systemd[1]", "Started containerd.service - containerd container runtime.")
	j.line(1, "systemd[1]", "Started kubelet.service - kubelet: The Kubernetes Node Agent.")
	return j
}

// idle logs that nothing happens.
func (j *journal) idle(from, to float64) {
	for second := from; second < to; second += 20 {
		j.klog(second, "kubelet", "I", `"Pod admitted"`)
	}
}

// onlyCause returns the cause of the one incident.
func (j *journal) onlyCause(t *testing.T) string {
	t.Helper()
	all := j.report(t).Incidents()
	if len(all) != 1 || all[0].To == nil {
		t.Fatalf("got %+v, want one incident that is over", all)
	}
	if all[0].Cause == nil {
		return ""
	}
	return all[0].Cause.Text
}

func TestARuntimeThatHung(t *testing.T) {
	for _, calledDown := range []bool{true, false} {
		j := runningNode()
		j.idle(2, 680)
		if calledDown {
			j.klog(680, "kubelet", "I", `"Node became not ready" node="cp1" condition={"type":"Ready","status":"False","reason":"KubeletNotReady","message":"container runtime is down"}`)
		}
		j.klog(680.1, "kubelet", "E", `"Housekeeping took longer than expected" err="housekeeping took too long" expected="1s" actual="1m19.925s"`)
		j.idle(690, 5000)
		if got := j.onlyCause(t); strings.Contains(got, "containerd on cp1 was frozen") != calledDown {
			t.Errorf("called down %t: got %q", calledDown, got)
		}
	}
}

func TestAnAggregatedAPIThatCameBack(t *testing.T) {
	j := runningNode()
	j.idle(2, 600)
	for second := 600.0; second <= 720; second += 30 {
		j.klog(second, "kube-controller-manager", "E", fmt.Sprintf(`"Unhandled Error" err=%q`,
			"unable to retrieve the complete list of server APIs: metrics.k8s.io/v1beta1: stale GroupVersion discovery: metrics.k8s.io/v1beta1"))
	}
	j.idle(730, 5000)
	if got, want := j.onlyCause(t), "The aggregated API v1beta1.metrics.k8s.io was unavailable."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestARuntimeThatListenedElsewhere(t *testing.T) {
	j := runningNode()
	j.idle(2, 600)
	restart := func(second float64, pid int, socket string) {
		j.line(second, "systemd[1]", "Stopping containerd.service - containerd container runtime...")
		j.line(second+0.1, "systemd[1]", "containerd.service: Deactivated successfully.")
		j.containerd(second+0.2, pid, "info", "starting containerd", " version=1.6.20")
		j.containerd(second+0.3, pid, "info", "serving...", " address="+socket)
		j.line(second+0.4, "systemd[1]", "Started containerd.service - containerd container runtime.")
	}
	restart(600, 8, "/run/other/other.sock")
	for second := 601.0; second < 690; second += 2 {
		j.klog(second, "kubelet", "E", `"ListPodSandbox with filter from runtime service failed" err="rpc error: code = Unavailable desc = connection error: `+
			`desc = \"transport: Error while dialing: dial unix /run/containerd/containerd.sock: connect: no such file or directory\""`)
	}
	restart(690, 10, "/run/containerd/containerd.sock")
	j.idle(700, 5000)
	if got := j.onlyCause(t); !strings.Contains(got, "It listened at /run/other/other.sock.") {
		t.Errorf("got %q", got)
	}
}

func TestACrashLoopThatOnlyTheKubeletLogs(t *testing.T) {
	j := runningNode()
	j.idle(2, 600)
	for second := 600.0; second < 900; second += 12 {
		j.klog(second, "kubelet", "E", `"Error syncing pod, skipping" err="failed to \"StartContainer\" for \"kube-apiserver\" with CrashLoopBackOff: \"back-off 40s restarting failed container\"" pod="kube-system/kube-apiserver-cp1"`)
		j.klog(second+1, "kubelet", "E", `"Failed to ensure lease exists, will retry" err="dial tcp 10.0.0.11:6443: connect: connection refused"`)
	}
	j.idle(910, 5000)
	if all := j.report(t).Incidents(); len(all) != 1 || all[0].Summary != "On cp1, kube-apiserver was not working." {
		t.Errorf("got %+v", all)
	}
}

func TestAMemberWhoseOwnLogShowsItsStop(t *testing.T) {
	var j journal
	j.etcd(0, 600, "finished scheduled compaction")
	j.etcd(300, 600, "received signal; shutting down")
	j.etcd(301, 600, "closed etcd server")
	j.etcd(700, 601, "starting an etcd server")
	j.etcd(701, 601, "ready to serve client requests")
	for second := 1000.0; second < 5000; second += 300 {
		j.etcd(second, 601, "finished scheduled compaction")
	}
	if got, want := j.onlyCause(t), "The process of etcd on cp1 was told to stop."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAnAPIServerWhoseEtcdKeepsCrashingIsNotUp(t *testing.T) {
	j := runningNode()
	j.klog(2, "kube-apiserver", "I", "Serving securely on [::]:6443")
	for second := 600.0; second < 900; second += 20 {
		j.line(second, "etcd[5]", fmt.Sprintf(`{"level":"fatal","ts":%q,"msg":"failed to save Raft hard state and entries","error":"no space left on device"}`, at(second).Format(time.RFC3339)))
		j.line(second+0.1, "systemd[1]", "etcd.service: Main process exited, code=exited, status=1/FAILURE")
		j.klog(second+1, "kube-apiserver", "I", "Adding GroupVersion v1 to ResourceManager")
	}
	if v := j.report(t).Verdict; v.Control == report.PlaneUp || v.Incident != report.IncidentOngoing {
		t.Errorf("the control plane is %s: %s", v.Control, v.Summary)
	}
}

func TestAHarmlessRestartDoesNotBeginAnIncident(t *testing.T) {
	for failsFrom, want := range map[float64]float64{613: 612, 602: 600} {
		j := runningNode()
		j.idle(2, 600)
		for second := 600.0; second < 800; second++ {
			if second == 600 || second == 612 {
				j.line(second, "systemd[1]", "Stopping kubelet.service - kubelet: The Kubernetes Node Agent...")
				j.line(second+0.1, "systemd[1]", "kubelet.service: Deactivated successfully.")
				j.line(second+0.2, "systemd[1]", "Started kubelet.service - kubelet: The Kubernetes Node Agent.")
			} else if second >= failsFrom {
				j.klog(second, "kubelet", "E", `"Failed to ensure lease exists, will retry" err="dial tcp 10.0.0.11:9443: connect: connection refused"`)
			}
		}
		j.idle(810, 5000)
		if all := j.report(t).Incidents(); len(all) != 1 || all[0].From.Unix() != at(want).Unix() {
			t.Errorf("with errors from %v: got %+v", failsFrom, all)
		}
	}
}
