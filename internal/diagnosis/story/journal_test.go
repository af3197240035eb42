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

// stateAt analyzes the journal, and returns how a component was doing.
func (j *journal) stateAt(t *testing.T, of report.ComponentName, second float64) report.SpanState {
	t.Helper()
	set, err := bundle.Open(t.Context(), []string{analyzetest.Write(t, map[string][]byte{"journal.log": []byte(j.String())})}, bundle.Options{SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer set.Close()
	r, err := rules.Evaluate(t.Context(), set, rules.Options{})
	if err != nil {
		t.Fatal(err)
	}
	lanes, _ := report.Fact[[]report.Lane](r, report.FactStates)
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
