package cap

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcdctl"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/metrics"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/episode"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/space"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "CAP101", Name: "etcd-nospace-alarm", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Critical},
	Component:  component.EtcdCluster, Reason: reason.NoSpaceAlarm,
	Doc: analyze.Doc{
		Title: "etcd is full and rejects all writes (NOSPACE alarm)",
		Why: "While the alarm is set, etcd rejects puts, transactions with puts and lease grants. Reads and plain deletes still work. kube-apiserver cannot compact " +
			"either, because its compactor writes a key first, so the cluster does not recover by itself. If you disarm the alarm before you free space, the next " +
			"write raises it again.",
		Fix:   "Save a snapshot and stop the client that fills etcd. Delete what is not needed, compact, and defragment each member. Disarm the alarm last.",
		Links: []string{"https://etcd.io/docs/v3.6/op-guide/maintenance/#space-quota", "https://github.com/kubernetes/kubernetes/issues/94029"},
		Since: "v0.1",
	},
	Wants: []analyze.Need{etcddb.OnNode, etcddb.QuotaOf, objects.Cluster, objects.OnNode, etcdctl.OnNode, metrics.OnNode, logs.OnNode},
	Run:   nospace,
})

func nospace(p *analyze.Pass) error {
	ms := append(members(p), damaged(p)...)
	seen := map[uint64]bool{}
	saved, listed := alarmLists(p)
	for _, m := range ms {
		for _, a := range m.s.Alarms {
			if a.Type != "NOSPACE" || seen[a.MemberID] || foreign(m.s, a.MemberID) {
				continue
			}
			// What the running cluster answers is newer than what a snapshot kept (RST104).
			if m.db.Saved() && listed && !slices.ContainsFunc(saved, func(x etcdctl.Alarm) bool { return x.ID == a.MemberID }) {
				continue
			}
			seen[a.MemberID] = true
			reportNospace(p, raiser(ms, m, a), ms, a)
		}
	}
	for _, a := range saved {
		if seen[a.ID] || a.ID == 0 && (len(seen) > 0 || slices.ContainsFunc(saved, func(x etcdctl.Alarm) bool { return x.ID != 0 })) {
			continue
		}
		seen[a.ID] = true
		f := analyze.Finding{Subject: "etcd", Severity: report.Critical, Evidence: []analyze.Evidence{analyze.See(a.Ref, a.Text)}}
		if a.ID == 0 { // endpoint health does not say whose it is
			p.Report(withSource(p, f, msg.Text("etcd rejects all writes because of a NOSPACE alarm, and the input does not show what filled it."), ""))
			continue
		}
		f.Subject = "member " + etcdstore.MemberID(a.ID)
		p.Report(withSource(p, f, filledUp(nil, a.ID), msg.Sentences(msg.Text("The saved alarm list shows the alarm."), restored(p, a.ID))))
	}
	if since, ok := savedUntil(ms); len(seen) == 0 && !listed && ok {
		return nospaceLogs(p, since)
	}
	return nil
}

// withSource words an alarm without a database. It begins with unknown, unless somebody has counted the keys.
func withSource(p *analyze.Pass, f analyze.Finding, unknown, rest msg.Text) analyze.Finding {
	typ, see := mostCounted(p)
	if f.Text = msg.Sentences(unknown, rest); typ != "" {
		f.Text = msg.Sentences(msg.Sprintf("etcd rejects all writes (NOSPACE), probably because %s filled its database.", typ), rest)
	}
	f.Evidence, f.Defect = append(f.Evidence, see...), defect.NoSpace{MostCounted: typ}
	return f
}

func nospaceAlarm(member uint64) msg.Text {
	return msg.Sprintf("etcd rejects all writes because member %s raised the NOSPACE alarm.", etcdstore.MemberID(member))
}

// filledUp says in its first sentence, which the default report shows, what filled the database. f may be nil.
func filledUp(f *report.Filler, member uint64) msg.Text {
	id := etcdstore.MemberID(member)
	switch {
	case f == nil:
		return msg.Sprintf("etcd rejects all writes because member %s raised the NOSPACE alarm, and the input does not show what filled it.", id)
	case f.Percent >= 50:
		return msg.Sprintf("etcd rejects all writes (NOSPACE) because %s filled its database (%s). Member %s raised the alarm.", space.What(f), space.Who(f), id)
	}
	return msg.Sprintf("etcd rejects all writes (NOSPACE), and the largest part of its data, %d%%, is %s (%s). Member %s raised the alarm.", f.Percent, space.What(f), space.Who(f), id)
}

// damaged are the nodes' own databases of which a part cannot be read, beside a
// snapshot that can: their alarms count all the same.
func damaged(p *analyze.Pass) (out []member) {
	for _, n := range p.Nodes() {
		dbs, err := etcddb.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		if live := dbs.Live(); live != nil && live != objects.Choose(dbs) {
			out = append(out, member{n, live, live.Store, quotaFor(p, n)})
		}
	}
	return out
}

// savedUntil is the last write that saved snapshots know of: what logs say later
// is news. ok is false when there is a live database, or one without a time.
func savedUntil(ms []member) (last time.Time, ok bool) {
	for _, m := range ms {
		w, dated := objects.New(m.db).LastWrite()
		if !m.db.Saved() || !dated {
			return last, false
		}
		if w.Time.After(last) {
			last = w.Time
		}
	}
	return last, true
}

// restored says so when a saved list of members has none of the alarm's id. Answers
// alone tell only of those who were asked.
func restored(p *analyze.Pass, id uint64) msg.Text {
	named := false
	for _, n := range p.All() {
		s, err := etcdctl.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		for _, x := range s.Status {
			if x.ID == id {
				return ""
			}
		}
		for _, l := range s.Members {
			named = true
			if slices.ContainsFunc(l.Members, func(m etcdctl.Member) bool { return m.ID == id }) {
				return ""
			}
		}
	}
	if !named {
		return ""
	}
	return msg.Text("No known member has this ID, so the alarm probably came from a restored snapshot.")
}

// foreign reports an alarm of a member that the member list does not know: what a
// restore brought along, which is RST104's.
func foreign(s *etcdstore.Store, id uint64) bool {
	return id != 0 && len(s.Members) > 0 && !slices.ContainsFunc(s.Members, func(m etcdstore.Member) bool { return m.ID == id })
}

// raiser is the database of the member that raised an alarm, which every member
// knows of: its quota counts. Without it the one at hand has to do.
func raiser(ms []member, at member, a etcdstore.Alarm) member {
	for _, x := range at.s.Members {
		if i := slices.IndexFunc(ms, func(m member) bool { return m.node.Name != "" && m.node.Name == x.Name }); x.ID == a.MemberID && i >= 0 && slices.Contains(ms[i].s.Alarms, a) {
			return ms[i]
		}
	}
	return at
}

// roomier is a member whose quota has room for the database of another one, which
// is full; nil when there is none.
func roomier(ms []member, full member) *member {
	for i, m := range ms {
		if full.quota.Set && !m.quota.Off && !m.quota.Assumed && float64(m.quota.Bytes) > 1.25*float64(max(full.quota.Bytes, full.s.Pages.DBSize)) {
			return &ms[i]
		}
	}
	return nil
}

func reportNospace(p *analyze.Pass, m member, ms []member, a etcdstore.Alarm) {
	key := "alarm/" + etcdstore.MemberID(a.MemberID)
	full := m.noSpace(p)
	quota := m.quota.Message()
	if m.quota.Refuted(m.s) {
		quota = msg.Text("unknown")
	}
	dbSize, room := size(m.s.Pages.DBSize), m.s.Room().Message(size)
	sizes := msg.Sprintf("The database is %s (%s), and the quota is %s.", dbSize, room, quota)
	f := analyze.Finding{
		Node: m.node, Subject: "member " + etcdstore.MemberID(a.MemberID), Severity: report.Critical,
		Evidence: []analyze.Evidence{analyze.See(m.db.AtKey(key, 0), "alarm NOSPACE, "+m.sizes())},
		Defect:   full, Args: m.aboutFiller(),
	}
	fault := nospaceAlarm(a.MemberID)
	if o := roomier(ms, m); o != nil {
		sizes = msg.Sprintf("The database is %s (%s) and the quota is %s, but %s has a sufficient quota of %s.", dbSize, room, quota, o.node.Name, o.quota.Message())
		f.Args = report.Args{} // the quota is at fault, not a client
		full.LowQuotaOn, full.Filler = m.node.Name, nil
		f.Defect = full
	} else {
		fault = filledUp(full.Filler, a.MemberID)
	}
	f.Text = msg.Sentences(fault, sizes)
	if types := space.Types(m.s); len(types) > 0 {
		f.Text = msg.Sentences(f.Text, msg.Sprintf("The largest resource type is %s, with %.0f%% of the stored bytes.", types[0].Type, 100*ratio(types[0].RecBytes, m.s.RecBytes)))
	}
	if !m.quota.Ref.IsZero() {
		f.Evidence = append(f.Evidence, analyze.Context(m.quota.Ref, m.quota.Text))
	}
	set := objects.New(m.db)
	for i, t := range space.Types(m.s) {
		if i == 3 {
			break
		}
		f.Evidence = append(f.Evidence, analyze.Context(keyRef(set, example(set, t)),
			fmt.Sprintf("%s: %d live objects, %s live, %s history", t.Type, t.Live, size(t.LiveRec), size(t.History()))))
	}
	var first time.Time
	for _, n := range p.Nodes() {
		l, err := logs.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		if hit, ok := l.FirstEvent(signature.Etcd, event.QuotaReached); ok {
			f.Evidence = append(f.Evidence, analyze.Context(hit.Ref(), hit.Excerpt()))
			if first.IsZero() || hit.Time.Before(first) {
				first = hit.Time
			}
		}
	}
	f.ObservedAt = first
	p.Report(f)
}

// alarmLists gathers saved NOSPACE rows; listed is true when an alarm list was
// saved at all.
func alarmLists(p *analyze.Pass) (rows []etcdctl.Alarm, listed bool) {
	for _, n := range p.All() {
		s, err := etcdctl.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		listed = listed || len(s.NoAlarms) > 0 || len(s.Alarms) > 0
		for _, a := range s.Alarms {
			if a.Type == "NOSPACE" {
				rows = append(rows, a)
			}
		}
	}
	return rows, listed
}

// refused is the newest line that shows the alarm: etcd's own, or a write that
// a client of etcd was refused for it.
func refused(p *analyze.Pass, l *logs.Node, cleared time.Time) (first, last logs.At, ok bool) {
	hits := slices.DeleteFunc(l.Events(0, event.QuotaReached, event.UnhealthyWithAlarm, event.NoSpaceListed), func(h logs.At) bool { return strings.Contains(h.Excerpt(), "CORRUPT") })
	for _, h := range l.Events(signature.Etcd, event.AlarmRaised) {
		if h.Value("alarm") == "NOSPACE" {
			hits = append(hits, h)
		}
	}
	for _, h := range l.Events(0, event.RefusedForSpace) {
		// Writes go on all the time: a log that goes on without a refusal shows that the alarm is gone.
		if episode.Lasts(p, h) {
			hits = append(hits, h)
		}
	}
	hits = slices.DeleteFunc(hits, func(h logs.At) bool { return !h.Time.IsZero() && h.Time.Before(cleared) })
	if len(hits) == 0 {
		return first, last, false
	}
	logs.SortHits(hits)
	return hits[0], hits[len(hits)-1], true
}

// nospaceLogs answers from logs alone: writes were refused, and nothing shows
// that the alarm was cleared since. What was logged before since does not count.
func nospaceLogs(p *analyze.Pass, since time.Time) error {
	any := !since.IsZero()
	cleared := disarmed(p)
	if since.After(cleared) {
		cleared = since
	}
	why := msg.Text("The input has no etcd database to confirm that the alarm is still set.")
	if !since.IsZero() {
		why = msg.Text("The database in the input is older than these log lines.")
	}
	for _, n := range p.Nodes() {
		l, err := logs.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		any = l.Heard(p, signature.Etcd) || any
		first, hit, ok := refused(p, l, cleared)
		if !ok {
			continue
		}
		f := analyze.Finding{Node: n, Subject: "etcd on " + n.Name, Severity: report.Critical, Confidence: report.Probable, ObservedAt: first.Time, Evidence: []analyze.Evidence{hit.See()}}
		p.Report(withSource(p, f, msg.Text("The logs show that etcd rejects writes (NOSPACE alarm), but the input does not show what filled it."), why))
	}
	if !any {
		p.Unknown(bundle.KindStore, nil, bundle.NotCollected, "no etcd database, alarm list or etcd log")
	}
	return nil
}

// firstWrites is how long after it starts serving an API server has written to etcd.
const firstWrites = 15 * time.Second

// disarmed is the last time at which the logs show that no NOSPACE alarm was set: a member
// logged that it was taken back, a lease was acquired, or an API server started. Such a
// server logs its own refusals if the alarm is still set.
func disarmed(p *analyze.Pass) (last time.Time) {
	for _, n := range p.Nodes() {
		l, err := logs.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		if h, ok := l.Disarmed("NOSPACE"); ok && h.Time.After(last) {
			last = h.Time
		}
		if h, ok := l.LastWrite(); ok && h.Time.After(last) {
			last = h.Time
		}
		if h, ok := l.LastEvent(signature.APIServer, event.Ready); ok && h.Time.After(last) && l.Age(h) >= firstWrites {
			last = h.Time
		}
	}
	return last
}
