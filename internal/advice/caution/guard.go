package caution

import (
	"path"

	"coldplane/internal/advice/look"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// Unguarded returns the hazards of some steps that neither an earlier step nor their own rules out.
func Unguarded(steps []report.Step) (open report.Hazard) {
	var guarded report.Hazard
	for _, s := range steps {
		guarded |= s.Guards
		open |= s.Hazard &^ guarded
	}
	return open
}

// Guard returns advice in words with a proof before each step that can destroy data.
// A step for which there can be no proof gives way to a warning.
func (d Datastore) Guard(steps []report.Step) (out []report.Step) {
	for _, s := range steps {
		switch {
		case d.Kine != "" && s.Hazard&report.RestoresBackup != 0:
			s = look.Destroys(report.RewritesSQLite, look.Do("If the SQLite database is damaged, move its files aside, and put a backup in their place that passes PRAGMA integrity_check."))
		case d.Kine != "" && s.Hazard == report.ReplacesMember:
			s = look.Destroys(report.RewritesSQLite, look.Do("Repair the cause, and start the server on the same files. No other server has the data."))
		case d.OnlyMember && s.Hazard == report.ReplacesMember:
			s = look.Do("Keep this member and its data directory, because no other member has the data. Copy the whole directory while etcd is stopped, and then repair the cause.")
		}
		out = append(append(out, d.proofs(Unguarded(append(out, s)))...), s)
	}
	return out
}

// proofs are the steps that rule out some hazards.
func (d Datastore) proofs(open report.Hazard) (out []report.Step) {
	add := func(h report.Hazard, s report.Step) {
		if s.Guards = h; open&h != 0 {
			out = append(out, s)
		}
	}
	add(report.RemovesMember, CheckQuorum)
	add(report.DiscardsData, look.Do(d.beforeRejoin()))
	add(report.ResetsCluster, CopyData)
	add(report.RestoresBackup, look.Do("Before any restore, check the snapshot with coldplane verify. The scrubbed database in a bundle is no backup. "+
		"Move the old data directory aside, and never empty it: coldplane rescue can read later changes from it, even if it is damaged."))
	add(report.RewritesSQLite, look.Do(msg.Sprintf("Stop the server and copy %s to another disk, which includes the -wal file. "+
		"Never replace the database with unchecked output of .recover, because the server starts a new cluster on an empty file.", d.sqliteFiles())))
	return out
}

// The proofs that advice may also give by itself, earlier than Guard would.
var (
	CheckQuorum = guarding(report.RemovesMember, look.Etcdctl("Check on another member that the members which are to stay are healthy and have quorum. "+
		"If they do not, or if there are none, leave the member list and the data as they are.", look.EndpointHealth))
	CopyData = guarding(report.ResetsCluster, look.Do("Copy the data directory of every member to another machine before any irreversible step."))
)

func guarding(h report.Hazard, s report.Step) report.Step {
	s.Guards = h
	return s
}

func (d Datastore) beforeRejoin() msg.Text {
	text := msg.Text("Before a node joins again, move its etcd data directory aside. Never empty it.")
	switch {
	case !d.Rancher():
		return text
	case d.JoinURL != "":
		text = msg.Sentences(text, msg.Sprintf("Set server: %s and the token in its config.yaml first.", d.JoinURL))
	default:
		text = msg.Sentences(text, msg.Text("Set the token, and server: to the URL of a server that keeps its data, in its config.yaml first."))
	}
	return msg.Sentences(text, msg.Text("A server with only cluster-init founds a new, empty cluster."))
}

func (d Datastore) sqliteFiles() string {
	if path.Dir(d.Kine) == "/" || d.Kine == "" { // a loose copy does not tell its place
		return "state.db*"
	}
	return d.Kine + "*"
}
