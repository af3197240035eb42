package state

import (
	"slices"
	"testing"
	"time"

	"coldplane/report"
)

func TestACausePrecedesItsIncident(t *testing.T) {
	api := painted(Span{Period: seconds(100, 200), State: report.SpanWorking}, Span{Period: seconds(110, 170), State: report.SpanDown})
	api.endIn(Span{Period: seconds(100, 200), State: report.SpanFailing}, time.Time{})
	tl := &Timeline{Period: seconds(100, 200), functions: []*Lane{api}, Changes: []report.Event{{Time: time.Unix(175, 0),
		Change: &report.Changed{Action: "deleted", Names: []string{"admins"}}, Ref: &report.Evidence{Key: "/registry/clusterroles/admins"}}}}
	r := &report.Report{Verdict: report.Verdict{Incident: report.IncidentOngoing, Headline: new("1")},
		Findings: []report.Finding{{ID: "1", Args: report.Args{About: report.ObjectRef{Resource: "clusterroles", Name: "admins"}}}}}
	all := slices.Collect(tl.Incidents(r))
	if len(all) != 2 || all[0].Period != seconds(110, 170) || all[0].Overtaken || all[1].Period != seconds(175, 200) || !all[1].Ongoing {
		t.Errorf("got %+v", all)
	}
	api.paint(Span{Period: seconds(170, 175), State: report.SpanDown})
	if all = slices.Collect(tl.Incidents(r)); len(all) != 2 || !all[0].Overtaken {
		t.Errorf("without a recovery: got %+v", all)
	}
}

func TestTheRunBeforeACrashLoopWorked(t *testing.T) {
	l := &Lane{Processes: []Process{
		{Period: seconds(100, 130), Ended: true, Pod: "a", Asked: time.Unix(129, 0)},
		{Period: seconds(131, 132), Ended: true, Pod: "a"},
	}}
	if l.loops(0) || !l.loops(1) {
		t.Errorf("in the loop: %t and %t", l.loops(0), l.loops(1))
	}
}

// failingAt is a timeline of 1,000 seconds whose API and writes fail in some periods.
func failingAt(broken ...Period) *Timeline {
	tl := &Timeline{Period: seconds(0, 1000)}
	for _, name := range []string{report.FunctionAPI, report.FunctionWrites} {
		tl.function(name).paint(Span{Period: tl.Period, State: report.SpanWorking})
		for _, p := range broken {
			tl.function(name).paint(Span{Period: p, State: report.SpanDown})
		}
	}
	return tl
}

func TestAnOldErrorDoesNotDateANewOutage(t *testing.T) {
	r := &report.Report{Verdict: report.Verdict{Incident: report.IncidentOngoing}, Findings: []report.Finding{{Severity: report.High, ObservedAt: new(time.Unix(310, 0))}}}
	if all := slices.Collect(failingAt(seconds(300, 400), seconds(900, 1000)).Incidents(r)); len(all) != 2 || all[1].From.Unix() != 900 {
		t.Errorf("got %+v", all)
	}
}

func TestAnAlarmAfterARestartIsAnotherIncident(t *testing.T) {
	for restarted, want := range map[Period]int{seconds(300, 375): 2, seconds(300, 400): 1} {
		tl := failingAt(restarted, seconds(400, 600))
		tl.alarms = []Alarm{{Period: seconds(400, 600), Kind: "NOSPACE"}}
		if all := tl.findIncidents(time.Time{}); len(all) != want {
			t.Errorf("got %+v, want %d", all, want)
		}
	}
}

func TestAMissingRoleBreaksTheClientThatIsDenied(t *testing.T) {
	f := &report.Finding{Component: "rbac", Evidence: []report.Evidence{{Node: "cp1", Path: "var/log/pods/x/kube-scheduler/0.log"}}}
	for c, want := range map[report.ComponentName]bool{"kube-scheduler": true, "kubelet": false, "etcd": false} {
		if got := breaks(f, report.Subject{Node: "cp1", Component: c}); got != want {
			t.Errorf("%s: %t", c, got)
		}
	}
}

func TestNeverRanFrom(t *testing.T) {
	second := func(n int) time.Time { return time.Unix(1_780_000_000+int64(n), 0) }
	run := func(pod string, from, to int) Process {
		return Process{Period: Period{second(from), second(to)}, Ended: true, Pod: pod}
	}
	for name, c := range map[string]struct {
		later []Process
		want  bool
	}{
		"a version that always exits":  {[]Process{run("b", 10, 11), run("b", 12, 13), run("c", 90, 900)}, true},
		"one that waited for etcd":     {[]Process{run("b", 10, 11), run("b", 12, 13), run("b", 40, 900)}, false},
		"one that came after the time": {[]Process{run("b", 30, 31), run("b", 32, 33)}, false},
	} {
		l := &Lane{Processes: append([]Process{run("a", -900, 0)}, c.later...)}
		if got := l.NeverRanFrom(second(0), second(20)); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
