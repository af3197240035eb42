package recovery

import "coldplane/internal/text/msg"

// Actions on a full etcd.
type (
	compact    struct{ member *node }
	defragment struct{ member *node }
	disarm     struct{ member *node }
)

// renderSpace writes the actions on a full etcd.
func (s *script) renderSpace(a action) bool {
	switch a := a.(type) {
	case compact:
		return s.ask(a.member, msg.Text("Compact the history of the database. Current objects stay."),
			check{`etcdctl get / --rev="$((rev - 1))" 2>&1 | grep -o 'has been compacted'`, "has been compacted", soon},
			s.backedUp(a.member), `rev=$(etcdctl endpoint status -w fields | sed -n 's/^"Revision" : //p')`, `etcdctl --command-timeout=10m compact --physical "$rev"`)
	case defragment:
		return s.ask(a.member, msg.Sprintf("Defragment the member on %s. It does not respond until this is done.", a.member.name),
			etcdAnswers, "etcdctl --command-timeout=10m defrag")
	case disarm: // disarm clears a CORRUPT alarm too, and with it the only sign that members differ
		return s.ask(a.member, msg.Text("Disarm the NOSPACE alarm. If there is a CORRUPT alarm, the command fails and you must stop here."), etcdHealthy,
			"alarms=$(etcdctl alarm list)", `[[ $alarms != *CORRUPT* ]]`, "etcdctl alarm disarm")
	}
	return false
}
