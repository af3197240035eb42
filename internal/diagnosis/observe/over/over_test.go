package over

import (
	"testing"
	"time"

	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/internal/diagnosis/observe/streak"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

var end = time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)

func ago(seconds int) time.Time { return end.Add(-time.Duration(seconds) * time.Second) }

func TestRepeats(t *testing.T) {
	const refused = "dial tcp 10.0.0.1:6443: connect: connection refused"
	for name, c := range map[string]struct {
		of             report.ComponentName
		text           string
		pause, silence int
		apiUp          int // seconds ago; 0 if it is down
		serving, want  bool
	}{
		"in its rhythm":                    {of: component.Kubelet, pause: 2, silence: 25, want: true},
		"out of it":                        {of: component.Kubelet, pause: 2, silence: 35},
		"a slow rhythm":                    {of: component.Kubelet, pause: 60, silence: 100, want: true},
		"sooner if the API serves":         {of: component.Kubelet, pause: 2, silence: 25, serving: true},
		"its provider came up":             {of: component.Scheduler, text: refused, pause: 2, silence: 4, apiUp: 5},
		"long after that":                  {of: component.Scheduler, text: refused, pause: 2, silence: 4, apiUp: 90, serving: true, want: true},
		"not repeated when due":            {of: component.Scheduler, text: refused, pause: 2, silence: 9, apiUp: 90, serving: true},
		"a call that readyz does not make": {of: component.APIServer, text: `Get "https://10.0.0.2:10250": i/o timeout`, pause: 2, silence: 9, serving: true, want: true},
	} {
		j := Judge{Logs: &logs.Node{}, End: end, Serving: c.serving,
			Components: map[report.ComponentName]*Component{component.APIServer: {Up: c.apiUp > 0, Since: ago(c.apiUp)}}}
		run := &logs.Run{Stream: &logs.Stream{Result: &scan.Result{Last: end}}}
		e := scan.Template{Count: 11, First: scan.Line{Time: ago(c.silence + 10*c.pause)}, Last: scan.Line{Time: ago(c.silence), Message: c.text}}
		if got := j.Repeats(c.of, run, e); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestAtBoot(t *testing.T) {
	j := Judge{Booted: ago(300)}
	for s, want := range map[streak.Streak]bool{
		streak.Even(ago(290), ago(260), 9): true,
		streak.Even(ago(310), ago(260), 9): false,
		streak.Even(ago(290), ago(100), 9): false,
	} {
		if j.AtBoot(Error{Streak: s}) != want {
			t.Errorf("%+v: want %v", s, want)
		}
	}
}

func TestAnAnswerEndsComplaintsOfTheRuntime(t *testing.T) {
	for name, c := range map[string]struct {
		ready   bool
		silence int
		want    Proof
	}{
		"it answered":         {true, 60, Measured},
		"it was not asked":    {false, 60, None},
		"the complaints last": {true, 5, None},
	} {
		j := Judge{Logs: &logs.Node{}, End: end, RuntimeReady: c.ready}
		e := Error{Stream: &logs.Stream{Result: &scan.Result{Last: end}}, Reason: reason.RuntimeDown, Streak: streak.Even(ago(c.silence+5), ago(c.silence), 2)}
		if got := j.Of(e).Proof; got != c.want {
			t.Errorf("%s: proof %d, want %d", name, got, c.want)
		}
	}
}

func TestALaterWriteEndsRefusalsForSpace(t *testing.T) {
	for written, want := range map[int]bool{2: true, 30: false} {
		j := Judge{Logs: &logs.Node{}, End: end, Serving: true, Written: func() time.Time { return ago(written) }}
		e := Error{Streak: streak.Even(ago(60), ago(10), 16), Stream: &logs.Stream{Result: &scan.Result{Last: end}}, Reason: reason.QuotaExceeded}
		if j.Of(e).Over() != want {
			t.Errorf("a write %d s ago: want %t", written, want)
		}
	}
}
