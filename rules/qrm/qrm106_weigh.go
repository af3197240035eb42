package qrm

import (
	"time"

	"coldplane/analyze"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/speed"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// weigh completes what etcd's log says of its speed with what was measured later, and returns the
// first sentences. etcd blames its disk for any delay, but only a slow sync shows that.
func weigh(p *analyze.Pass, f *analyze.Finding, fault msg.Text, syncs []slow, last time.Time) msg.Text {
	causes, _ := speed.OfCluster.Try(p, nil) // always there
	lastSync := lastTime(syncs, nil, nil)
	var now msg.Text
	syncsOver := false
	if m, err := speed.OnNode.Try(p, p.Node()); err == nil {
		syncsOver = !lastSync.IsZero() && m.Samples[0].Time.Sub(lastSync) > 20*time.Second
		if took, ok := m.SyncTime(); ok {
			now = msg.Sprintf("A WAL sync took %s when the node was collected.", msg.Duration(took))
		}
		if len(syncs) > 0 && m.Device() != "" {
			fault = msg.Sprintf("The disk of etcd (%s) is too slow at times.", m.Device())
		}
	}
	paused := causes.Of(p.Node(), reason.CPUThrottled, reason.CPUStarved).Ongoing() // also within a sync
	switch {
	case causes.Ongoing() && syncsOver: // something else slows it now
		f.EndedAt = lastSync
	case causes.Ongoing() && len(syncs) == 0, paused:
		onlySlow(f)
		f.ObservedAt, f.BeganEarlier = last, true // its first slow request may have had another cause
		return msg.Text("etcd is slow.")
	case len(syncs) == 0 && now != "" && len(causes.Of(p.Node(), reason.SlowDisk)) == 0:
		onlySlow(f)
		fault = msg.Text("etcd is slow at times.")
	case f.Confidence == report.Possible:
		f.Defect = defect.Slowness{}
	}
	return msg.Sentences(fault, now)
}

// onlySlow takes the disk out of a finding.
func onlySlow(f *analyze.Finding) {
	f.Severity, f.Confidence, f.Reason, f.Defect = report.Medium, report.Certain, reason.SlowRequests, defect.Slowness{}
	if f.Kind != report.Risk {
		f.Kind = report.Symptom
	}
}
