package qrm

import (
	"slices"
	"strconv"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcdctl"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/objects"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/event"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "QRM110", Name: "etcd-corrupt-alarm-or-hash-mismatch", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Critical, report.Low},
	Component:  component.EtcdCluster, Reason: reason.CorruptAlarm,
	Doc: analyze.Doc{
		Title: "etcd detected data corruption (CORRUPT alarm or hash mismatch)",
		Why: "etcd compared the hashes of its members and found a mismatch. While the CORRUPT alarm is active, etcd rejects all requests. Member ID 0 in the alarm means that no majority had the same hash. " +
			"A log message about different compact revisions is not corruption. It only means that the hashes could not be compared.",
		Fix: "Save a snapshot of every member first. Find the member whose hash differs from the majority at a common revision. " +
			"Remove it and join it again with an empty data directory. Without a majority, restore one chosen copy on all members. " +
			"Do not disarm the alarm before the member is rebuilt.",
		Links:  []string{"https://etcd.io/docs/v3.6/op-guide/data_corruption/"},
		Hazard: report.ReplacesMember | report.RestoresBackup,
		Since:  "v0.1",
	},
	Wants:    []analyze.Need{etcddb.OnNode, etcdctl.OnNode, logs.OnNode, quorum.Compared, objects.OnNode},
	Uses:     []analyze.Need{health.OnNode, quorum.Joined},
	Run:      corruptAlarm,
	Fallback: said.Doubted(),
})

func corruptAlarm(p *analyze.Pass) error {
	looked := false
	var evidence []analyze.Evidence
	alarm := msg.Text("")
	var args report.Args
	mark := func(id uint64, e analyze.Evidence) {
		if len(evidence) == 0 {
			args = idOf(id)
		} else if args != idOf(id) { // alarms of several members
			args = report.Args{}
		}
		evidence = append(evidence, e)
		alarm = msg.Sprintf("etcd has an active CORRUPT alarm for member %s and rejects all requests.", quorum.ID(id))
		if id == 0 {
			alarm = msg.Text("etcd has an active CORRUPT alarm and rejects all requests. The alarm has member ID 0, which means that no majority had the same hash.")
		}
	}
	hits, cleared, over := corruptLines(p)
	for _, n := range p.All() {
		if dbs, err := etcddb.OnNode.Try(p, n); err == nil {
			if d := objects.Choose(dbs); d != nil {
				looked = true
				for _, a := range d.Store.Alarms {
					if a.Type == "CORRUPT" && !(d.Saved() && over) { // a snapshot may be from before
						mark(a.MemberID, analyze.Context(d.AtKey("alarm", 0), "CORRUPT alarm for member "+quorum.ID(a.MemberID)))
					}
				}
			}
		}
		if s, err := etcdctl.OnNode.Try(p, n); err == nil {
			looked = looked || len(s.Alarms)+len(s.NoAlarms) > 0
			for _, a := range s.Alarms {
				if a.Type == "CORRUPT" {
					mark(a.ID, analyze.Context(a.Ref, a.Text))
				}
			}
		}
	}
	for _, n := range p.All() {
		if l, err := logs.OnNode.Try(p, n); err == nil {
			looked = l.Heard(p, signature.Etcd) || looked
		}
	}
	text, sev := msg.Text(""), report.Critical
	f := analyze.Finding{Subject: "etcd data", Args: args}
	switch odd, id := outvotedAtStart(p); {
	case odd != nil:
		f.Node, f.Component, f.Reason, f.Args = odd, component.Etcd, reason.DataDiverged, idOf(id)
		text = msg.Text("etcd exits at startup, because its data differs from that of the other members. They agree with each other.")
	case len(evidence) > 0:
		text = alarm
	case over && len(hits) > 0:
		sev = report.Low
		text = msg.Sprintf("etcd detected different data on its members in the past. The CORRUPT alarm was disarmed at %s, and no mismatch was logged after that. Check that the affected member was rebuilt.", bundle.FormatTime(cleared.Time))
		if cleared.Says(event.LeaseAcquired) {
			text = msg.Sprintf("etcd detected different data on its members in the past. It accepted a write at %s, so the CORRUPT alarm is gone. Check that the affected member was rebuilt.", bundle.FormatTime(cleared.Time))
		}
		evidence = []analyze.Evidence{cleared.See()}
	case len(hits) > 0:
		last := hits[len(hits)-1]
		text = msg.Sprintf("etcd detected different data on its members (%s).", corruptSign(last))
		if !last.Time.IsZero() {
			text = msg.Sentences(text, msg.Sprintf("It was last logged at %s.", bundle.FormatTime(last.Time)))
		}
		if agree(p, last.Time) {
			sev = report.Low
			text = msg.Sentences(text, msg.Text("The data now matches and no alarm is active, but check that the affected member was rebuilt before the alarm was disarmed."))
		}
	case !looked:
		p.Unknown(bundle.KindStore, nil, bundle.NotCollected, "no etcd database, alarm list or etcd log")
		return nil
	default:
		return nil
	}
	for i := len(hits) - 1; i >= 0 && len(evidence) < 6; i-- {
		evidence = append(evidence, analyze.Context(hits[i].Ref(), hits[i].Excerpt()))
	}
	evidence[0].Role = report.RoleSubject
	f.Severity, f.Text, f.Evidence = sev, text, evidence
	p.Report(f)
	return nil
}

// outvotedAtStart returns the node and the ID of a member that is down, and whose last start found
// one other hash on most of the members. etcd exits if any peer differs, even a single damaged one.
func outvotedAtStart(p *analyze.Pass) (*bundle.Node, uint64) {
	voters := 3
	if v, err := quorum.Joined.Try(p, nil); err == nil {
		for _, c := range v.Clusters {
			voters = max(voters, len(c.Voters()))
		}
	}
	for _, n := range p.Nodes() {
		s := health.Of(p, n, string(component.Etcd))
		run, ok := s.LastEnded()
		if !ok || run.Log == nil || !s.Broken() {
			continue
		}
		l, _ := logs.OnNode.Try(p, n) // the run is from it
		peers := map[string]int{}
		for _, h := range l.Events(signature.Etcd, event.HashDiffersAtStart) {
			if h.Stream != run.Log.Stream || h.Time.Before(run.Began()) || h.Value("remote-peer-hash") == "" {
				continue
			}
			peers[h.Value("remote-peer-hash")]++
			if id, err := strconv.ParseUint(h.Value("local-member-id"), 16, 64); err == nil && peers[h.Value("remote-peer-hash")] > voters/2 {
				return n, id
			}
		}
	}
	return nil, 0
}

// agree reports whether the databases of several members, each written after a time,
// have the same hash. One that ends before tells nothing of what came since.
func agree(p *analyze.Pass, since time.Time) bool {
	cs, err := quorum.Compared.Try(p, nil)
	if err != nil || since.IsZero() {
		return false
	}
	older := func(m quorum.Hashed) bool {
		i := slices.IndexFunc(p.Nodes(), func(n *bundle.Node) bool { return n.Name == m.Node })
		if i < 0 {
			return true
		}
		s, err := objects.OnNode.Try(p, p.Nodes()[i])
		if err != nil {
			return true
		}
		last, ok := s.LastWrite()
		return !ok || !last.Time.After(since)
	}
	return slices.ContainsFunc(cs, func(c quorum.Comparison) bool {
		return len(c.Members) > 1 && c.Odd() == nil && !slices.ContainsFunc(c.Members, older)
	})
}

// corruptLines are the lines in which etcd tells of different data, and the last
// in which the CORRUPT alarm was taken back; over says that none came after that.
func corruptLines(p *analyze.Pass) (hits []logs.At, cleared logs.At, over bool) {
	var wrote logs.At
	for _, n := range p.All() {
		l, err := logs.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		hits = append(hits, l.Reporting(signature.Etcd, reason.DataDiverged)...)
		hits = append(hits, l.Events(0, event.RefusedAsCorrupt)...)
		for _, h := range l.Events(signature.Etcd, event.AlarmRaised) {
			if h.Value("alarm") == "CORRUPT" {
				hits = append(hits, h)
			}
		}
		if h, ok := l.Disarmed("CORRUPT"); ok && h.Time.After(cleared.Time) {
			cleared = h
		}
		if h, ok := l.LastWrite(); ok && h.Time.After(wrote.Time) {
			wrote = h
		}
	}
	logs.SortHits(hits)
	// etcd 3.6 does not log the end of an alarm. A write after its last refusal shows it.
	if cleared.Time.IsZero() && len(hits) > 0 && hits[len(hits)-1].Says(event.RefusedAsCorrupt) {
		cleared = wrote
	}
	over = !cleared.Time.IsZero() && !slices.ContainsFunc(hits, func(h logs.At) bool { return h.Time.IsZero() || h.Time.After(cleared.Time) })
	return hits, cleared, over
}

// corruptSign names what one of the corruptLines shows.
func corruptSign(h logs.At) msg.Text {
	if h.Says(event.AlarmRaised) {
		return msg.Text("CORRUPT alarm raised")
	}
	return h.Label(msg.Text("hash mismatch"))
}
