package propose

import (
	"testing"
	"time"

	"coldplane/analyze/logs"
	"coldplane/internal/diagnosis/state"
	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/report"
)

func TestAnotherRepairCastsDoubtOnAManifest(t *testing.T) {
	during := state.Around(onset, 0, 5*time.Minute)
	changed := func(what string, of report.ComponentName) report.Event {
		return report.Event{Time: during.To.Add(-10 * time.Second), Node: "cp1", Component: of, Change: &report.Changed{Type: what}, Ref: &report.Evidence{}}
	}
	for reader, want := range map[report.ComponentName]bool{component.Etcd: true, component.Scheduler: false} {
		c := &CaseFile{Timeline: &state.Timeline{Changes: []report.Event{changed(change.File, reader), changed(change.Manifest, component.Etcd)}}}
		l := &state.Lane{Subject: report.Subject{Node: "cp1", Component: component.Etcd}, Host: &state.Host{Logs: &logs.Node{}}}
		if got := (outage{c, l, during, during}).mendedElsewhere(); got != want {
			t.Errorf("with a file of %s: %t", reader, got)
		}
	}
}
