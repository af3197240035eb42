package qrm

import (
	"fmt"

	"coldplane/analyze"
	"coldplane/analyze/etcdwal"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/bundle/decode/walframe"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "QRM116", Name: "etcd-raft-log-behind-acknowledged", Scope: analyze.PerNode,
	Severities: []report.Severity{report.Critical},
	Component:  component.Etcd, Reason: reason.RaftLogBehind,
	Doc: analyze.Doc{
		Title: "An etcd member lost raft log entries that it had acknowledged",
		Why: "The leader tracks the entries that each member has acknowledged. If a member restarts with an older copy of its data directory and the same ID, the leader refers to entries that it no longer has, and etcd panics. " +
			"No file is damaged, but the member can never catch up. If a majority of members lacks those entries, committed data is lost.",
		Fix: "Remove this member and archive its data directory. Join it again with an empty one. Never restore one member from an old file copy, and never edit the log. " +
			"Do not restore the whole cluster for one member.",
		Links:  []string{"https://github.com/etcd-io/etcd/issues/13509", "https://github.com/etcd-io/etcd/issues/15699"},
		Hazard: report.ReplacesMember,
		Since:  "v0.1",
	},
	Wants: []analyze.Need{etcdwal.OnNode, logs.OnNode, quorum.Joined},
	Run:   logBehind,
})

func logBehind(p *analyze.Pass) error {
	looked := false
	var f *analyze.Finding
	if l, err := logs.OnNode.Try(p, p.Node()); err == nil && l.Heard(p, signature.Etcd) {
		looked = true
		served, _ := l.LastEvent(signature.Etcd, event.Ready) // it cannot while this is so
		if h, ok := l.LastEvent(signature.Etcd, reason.RaftLogBehind); ok && !served.Time.After(h.Time) {
			f = &analyze.Finding{Subject: "etcd member", Severity: report.Critical, ObservedAt: h.Time, Evidence: []analyze.Evidence{h.See()},
				Text: msg.Sprintf("etcd's raft log is missing committed entries. Entry %s is committed, but the last entry of this member is %s. Its data directory is an old copy, or its WAL was truncated.", h.Value("commit"), h.Value("last"))}
		}
	}
	if ds, err := etcdwal.OnNode.Try(p, p.Node()); err == nil {
		if d := ds.Live(); d != nil && d.Log != nil {
			looked = true
			for _, x := range d.Log.Damage {
				if x.Kind != walframe.CommitBeyond || len(d.Log.Damage) > 1 {
					continue
				}
				e := analyze.Context(d.Ref(x.Segment, x.Offset), fmt.Sprintf("last entry %d, commit %d", x.Before, x.After-1))
				if f == nil {
					f = &analyze.Finding{Subject: "etcd member", Severity: report.Critical,
						Text: msg.Sprintf("etcd's raft log is missing committed entries. The WAL in %s records entry %d as committed, but its last entry is %d.", d.WALDir, x.After-1, x.Before)}
				}
				f.Evidence = append(f.Evidence, e)
			}
		}
	}
	switch {
	case f != nil:
		f.Evidence[0].Role = report.RoleSubject
		f.Args = memberOn(p, p.Node())
		f.Defect = defect.UnusableMember{}
		p.Report(*f)
	case !looked:
		p.Unknown(bundle.KindLogs, p.Node(), bundle.NotCollected, "no etcd log and no WAL")
	}
	return nil
}
