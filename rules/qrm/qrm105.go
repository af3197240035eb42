package qrm

import (
	"cmp"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcdwal"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/episode"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/internal/partly"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "QRM105", Name: "etcd-leader-churn", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.High, report.Medium, report.Info},
	Component:  component.EtcdCluster, Reason: reason.LeaderChurn, Symptom: true,
	Doc: analyze.Doc{
		Title: "The etcd leader changes frequently",
		Why: "Each leader change blocks writes for about a second and fails requests in flight. kube-controller-manager and kube-scheduler may lose " +
			"their leases and restart. A healthy cluster keeps one leader for weeks. The cause is almost always a slow disk or network on one member.",
		Fix: "Check what precedes each leader change. Slow syncs or late heartbeats point to the old leader's disk or CPU. Broken streams point to the network. " +
			"Change the election timeout only if neither can be fixed.",
		Links: []string{"https://etcd.io/docs/v3.6/tuning/", "https://github.com/etcd-io/etcd/issues/13169"},
		Since: "v0.1",
	},
	Params: []analyze.Param{
		{Name: "burst", Default: 4, Unit: "changes in 15 minutes", Source: "etcd mixin, etcdHighNumberOfLeaderChanges"},
		{Name: "rate", Default: 2, Unit: "changes per hour"},
		{Name: "recent", Default: 24, Unit: "hours"},
	},
	Wants:    []analyze.Need{logs.OnNode, etcdwal.OnNode},
	Run:      leaderChurn,
	Fallback: said.Doubted(),
})

// A change is one election as all members' logs together show it.
type change struct {
	term   string
	leader string
	at     logs.At
	before *logs.At // a sign of disk or network right before it
}

func leaderChurn(p *analyze.Pass) error {
	byTerm := map[string]*change{}
	var excuses, signs []logs.At
	var from, to time.Time
	any := false
	for _, n := range p.All() {
		ln, err := logs.OnNode.Try(p, n)
		if err != nil || !ln.Heard(p, signature.Etcd) {
			continue
		}
		any = true
		for _, h := range ln.Events(signature.Etcd, event.LeaderElected) {
			t := h.Value("term")
			if t == "" || h.Time.IsZero() {
				continue
			}
			if c := byTerm[t]; c == nil || h.Time.Before(c.at.Time) {
				byTerm[t] = &change{term: t, leader: h.Value("leader"), at: h}
			}
		}
		excuses = append(excuses, ln.Events(signature.Etcd, event.Starting, event.Stopping, event.LeadershipTransferred)...)
		signs = append(signs, ln.Events(signature.Etcd, reason.SlowDisk, event.PeerStreamLost, event.PeerInactive)...)
		for _, s := range ln.Of(signature.Etcd) {
			if f := s.Result.First; !f.IsZero() && (from.IsZero() || f.Before(from)) {
				from = f
			}
			if s.Result.Last.After(to) {
				to = s.Result.Last
			}
		}
	}
	if !any {
		termJump(p)
		p.Unknown(bundle.KindLogs, nil, bundle.NotCollected, "no etcd log")
		return nil
	}
	var changes []*change
	for _, c := range byTerm {
		// A member that starts or stops moves the leader; that is no churn.
		if !episode.DuringRestart(p, c.at) && !slices.ContainsFunc(excuses, func(x logs.At) bool { return between(c.at.Time.Sub(x.Time), -2*time.Second, 30*time.Second) }) {
			changes = append(changes, c)
		}
	}
	slices.SortFunc(changes, func(a, b *change) int { return cmp.Or(a.at.Time.Compare(b.at.Time), cmp.Compare(a.term, b.term)) })
	for _, c := range changes {
		for i := range signs {
			if between(c.at.Time.Sub(signs[i].Time), 0, 5*time.Second) {
				c.before = &signs[i]
			}
		}
	}
	burst, start := 0, 0
	for i := range changes {
		n := 0
		for _, c := range changes[i:] {
			if c.at.Time.Sub(changes[i].at.Time) <= 15*time.Minute {
				n++
			}
		}
		if n > burst {
			burst, start = n, i
		}
	}
	hours := max(to.Sub(from).Hours(), 1)
	switch {
	case burst >= p.Least("burst"):
		sev, over := report.High, msg.Text("")
		if last := changes[len(changes)-1].at.Time; to.Sub(last) > time.Duration(p.Param("recent"))*time.Hour {
			sev, over = report.Medium, msg.Sprintf("The leader has been stable since %s.", bundle.FormatTime(last))
		}
		f := churn(sev, msg.Sprintf("The etcd leader changed %d times within 15 minutes, starting at %s.", burst, bundle.FormatTime(changes[start].at.Time)), changes[start:start+burst])
		f.Text = msg.Sentences(f.Text, partly.Caveat(changes[start].at), over)
		p.Report(f)
	case len(changes) >= 3 && float64(len(changes))/hours >= p.Param("rate"):
		p.Report(churn(report.Medium, msg.Sentences(msg.Sprintf("The etcd leader changed %d times in %.1f hours of logs.", len(changes), hours), partly.Caveat(changes[0].at)), changes))
	default:
		termJump(p)
	}
	return nil
}

// termJump looks where the members' write-ahead logs skip terms: elections that
// brought no leader who wrote anything. The records carry no times, so it only
// hints.
func termJump(p *analyze.Pass) {
	var worst uint64
	var at *etcdwal.Dir
	var text msg.Text
	for _, n := range p.All() {
		dirs, err := etcdwal.OnNode.Try(p, n)
		if err != nil || dirs.Live() == nil || dirs.Live().Log == nil {
			continue
		}
		d := dirs.Live()
		see := func(from, to, index uint64) {
			if to > from+1 && to-from-1 > worst {
				worst, at = to-from-1, d
				text = msg.Sprintf("from term %d to %d at entry %d", from, to, index)
			}
		}
		spans := d.Log.Terms.Items
		for i := 1; i < len(spans); i++ {
			see(spans[i-1].Term, spans[i].Term, spans[i].FirstIndex)
		}
		if len(spans) > 0 {
			see(spans[len(spans)-1].Term, d.Log.State.Term, d.Log.LastIndex)
		}
	}
	if at == nil || float64(worst) < p.Param("burst") {
		return
	}
	p.Report(analyze.Finding{Subject: "etcd terms", Severity: report.Info,
		Text:     msg.Sprintf("etcd held %d elections in a row without a working leader. The WAL in %s jumps %s. The WAL has no timestamps, so check the etcd log for the time.", worst, at.Path, text),
		Evidence: []analyze.Evidence{analyze.See(at.LogRef(), text.String())}})
}

func churn(sev report.Severity, text msg.Text, changes []*change) analyze.Finding {
	disk, net := 0, 0
	var ev []analyze.Evidence
	for i, c := range changes {
		if c.before != nil {
			if c.before.Says(reason.SlowDisk) {
				disk++
			} else {
				net++
			}
		}
		if i < 4 || i == len(changes)-1 {
			ev = append(ev, analyze.Context(c.at.Ref(), c.at.Excerpt()))
			if c.before != nil {
				ev = append(ev, analyze.Context(c.before.Ref(), c.before.Excerpt()))
			}
		}
	}
	ev[0].Role = report.RoleSubject
	switch {
	case disk > 0 && net > 0:
		text = msg.Sentences(text, msg.Sprintf("A slow disk sync or late heartbeat preceded %d of the changes, and a lost peer connection preceded %d.", disk, net))
	case disk > 0:
		text = msg.Sentences(text, msg.Sprintf("A slow disk sync or late heartbeat preceded %d of the changes.", disk))
	case net > 0:
		text = msg.Sentences(text, msg.Sprintf("A lost peer connection preceded %d of the changes.", net))
	}
	return analyze.Finding{Subject: "etcd leader", Severity: sev, Text: text, Evidence: ev, ObservedAt: changes[0].at.Time}
}

func between(d, from, to time.Duration) bool { return d >= from && d <= to }
