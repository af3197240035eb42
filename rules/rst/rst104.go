package rst

import (
	"cmp"
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/etcdctl"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "RST104", Name: "snapshot-carries-alarm", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Critical, report.High},
	Component:  component.Backup, Reason: reason.SnapshotOverQuota, Latent: true,
	Doc: analyze.Doc{
		Title: "An etcd snapshot contains an alarm or exceeds the quota",
		Why: "A restore keeps the free pages, and it keeps the alarm under the ID of the member that raised it. The restored cluster rejects writes " +
			"from the start, even with a larger quota, until the alarm is disarmed.",
		Fix:   "Before a restore, clear the alarm and take another snapshot. After a restore, compact, defragment and list the alarms. Disarm them only if none is CORRUPT.",
		Links: []string{"https://etcd.io/docs/v3.6/op-guide/maintenance/#space-quota"},
		Since: "v0.1",
	},
	Needs: []analyze.Need{etcddb.OnNode},
	Wants: []analyze.Need{etcddb.QuotaOf, etcdctl.OnNode},
	Run:   carriesAlarm,
})

func carriesAlarm(p *analyze.Pass) error {
	makeRoom := []report.Step{
		{Text: "Delete the objects that filled the database. Plain deletes work during the alarm, but namespaces cannot be deleted."},
		{Text: "Compact etcd to the current revision. Then defragment one member at a time, the leader last."},
	}
	disarm := look.Etcdctl("List the alarms. If one is CORRUPT, stop here and rebuild that member. Otherwise disarm them (etcdctl alarm disarm).", look.Alarms)
	now := standing(p)
	for _, n := range p.All() {
		dbs, err := etcddb.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		for _, db := range dbs {
			if db.Store == nil {
				continue
			}
			s := db.Store
			for _, a := range s.Alarms {
				stranger := a.MemberID != 0 && len(s.Members) > 0 && !slices.ContainsFunc(s.Members, func(m etcdstore.Member) bool { return m.ID == a.MemberID })
				sev := report.High
				text := msg.Sprintf("The etcd snapshot contains a %s alarm of member %s. A cluster restored from it will reject writes.", a.Type, etcdstore.MemberID(a.MemberID))
				switch {
				case db == objects.Choose(dbs) && stranger && !db.Saved():
					sev = report.Critical
					text = msg.Sprintf("etcd rejects writes because of a %s alarm that was restored with a snapshot. The alarm belongs to member %s, which is not in this cluster, and stays until it is disarmed.", a.Type, etcdstore.MemberID(a.MemberID))
				case !db.Saved(), now[a]:
					continue
				}
				steps := []report.Step{disarm}
				if a.Type == "NOSPACE" {
					text = msg.Sentences(text, usage(s))
					steps = slices.Concat(makeRoom, steps)
				}
				if db.Saved() {
					steps = slices.Insert(steps, 0, report.Step{Text: "Keep a snapshot without the alarm as your backup. The next steps are only for a cluster that was restored from this one."})
				}
				f := analyze.Finding{Node: n, Subject: "alarm of member " + etcdstore.MemberID(a.MemberID), Severity: sev, Text: text, Fix: steps,
					Evidence: []analyze.Evidence{analyze.See(db.AtKey("alarm/"+etcdstore.MemberID(a.MemberID), 0), "alarm "+a.Type)}}
				if sev == report.Critical && a.Type == "NOSPACE" {
					f.Kind, f.Component, f.Reason, f.Defect, f.Fix = report.Fault, component.EtcdCluster, reason.NoSpaceAlarm, defect.NoSpace{}, nil
				}
				p.Report(f)
			}
			if q := quota(p, n); db.Saved() && q != nil && s.Pages.DBSize >= q.Bytes && !q.Outgrown(s.Pages.DBSize) && s.PagesCounted() {
				f := analyze.Finding{Node: n, Subject: "snapshot size", Severity: report.High,
					Text:     msg.Sprintf("The etcd snapshot's database (%s) has reached the quota. The quota is %s, so the first write after a restore raises NOSPACE.", bundle.FormatBytes(s.Pages.DBSize), q.Message()),
					Evidence: []analyze.Evidence{analyze.See(db.Ref(), bundle.FormatBytes(s.Pages.DBSize))}}
				if !q.Ref.IsZero() {
					f.Evidence = append(f.Evidence, analyze.Expect(q.Ref, q.Text))
				}
				p.Report(f)
			}
		}
	}
	return nil
}

// standing are the alarms that are set in the cluster itself, by its nodes' own
// databases and by saved alarm lists: CAP101 and QRM110 tell of them. What a
// snapshot given alone holds may be of any time.
func standing(p *analyze.Pass) map[etcdstore.Alarm]bool {
	out := map[etcdstore.Alarm]bool{}
	listed := false
	for _, n := range p.All() {
		if s, err := etcdctl.OnNode.Try(p, n); err == nil {
			listed = listed || len(s.Alarms)+len(s.NoAlarms) > 0
			for _, a := range s.Alarms {
				out[etcdstore.Alarm{MemberID: a.ID, Type: a.Type}] = true
			}
		}
	}
	for _, n := range p.Nodes() {
		dbs, err := etcddb.OnNode.Try(p, n)
		if err != nil || n.StoreOnly {
			continue
		}
		if d := objects.Choose(dbs); d != nil && !(d.Saved() && listed) {
			for _, a := range d.Store.Alarms {
				out[a] = true
			}
		}
	}
	return out
}

// usage gives a store's size and the type that holds most of its bytes, over all revisions.
func usage(s *etcdstore.Store) msg.Text {
	size, room := bundle.FormatBytes(s.Pages.DBSize), s.Room().Message(bundle.FormatBytes)
	if len(s.Types) == 0 {
		return msg.Sprintf("The database size is %s (%s).", size, room)
	}
	t := slices.MaxFunc(s.Types, func(a, b etcdstore.TypeStats) int { return cmp.Compare(a.RecBytes, b.RecBytes) })
	return msg.Sprintf("The database size is %s (%s), and the largest share is %s.", size, room, t.Type)
}

// quota is a node's quota, or the first that any node says; nil when switched
// off.
func quota(p *analyze.Pass, n *bundle.Node) *etcddb.Quota {
	var first *etcddb.Quota
	for _, o := range append([]*bundle.Node{n}, p.Nodes()...) {
		q, err := etcddb.QuotaOf.Try(p, o)
		if err != nil {
			continue
		}
		if first == nil || first.Assumed {
			first = q
		}
	}
	if first == nil || first.Off {
		return nil
	}
	return first
}
