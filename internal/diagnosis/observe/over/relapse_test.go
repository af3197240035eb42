package over

import (
	"testing"
	"time"

	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/diagnosis/observe/process"
	"coldplane/internal/diagnosis/observe/streak"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

func TestRelapsed(t *testing.T) {
	for name, c := range map[string]struct {
		from, to int // of the run between the first and the last, in seconds before the end
		hit      int // besides one in the first run and one in the last
		why      report.Reason
		want     time.Time
	}{
		"a run without the error":      {700, 100, 800, reason.CertificateUntrusted, ago(100)},
		"a run with it":                {700, 100, 400, reason.CertificateUntrusted, time.Time{}},
		"a short run":                  {130, 100, 800, reason.CertificateUntrusted, time.Time{}},
		"an error that comes and goes": {700, 100, 800, reason.DiskFull, time.Time{}},
	} {
		runs := process.Runs{{Log: &logs.Run{From: ago(1000), To: ago(c.from + 1)}}, {Log: &logs.Run{From: ago(c.from), To: ago(c.to)}}, {Log: &logs.Run{From: ago(c.to - 1), To: end}}}
		j := Judge{Components: map[report.ComponentName]*Component{component.Kubelet: {Runs: runs, By: signature.Kubelet}}}
		var hits []logs.At
		for _, seconds := range []int{900, c.hit, 10} {
			hits = append(hits, logs.At{Stat: &scan.Stat{}, Hit: scan.Hit{Time: ago(seconds)}})
		}
		e := Error{Streak: streak.At(ago(10)), Program: signature.Kubelet, Effect: signature.Fatal, Reason: c.why}
		if got := j.Relapsed(e, hits); !got.Equal(c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
