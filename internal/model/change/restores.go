package change

import (
	"strconv"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/model/component"
	"coldplane/internal/model/event"
	"coldplane/report"
)

// restores are the first starts of etcd on a restored directory: the database has data, and the raft log
// has never had a leader. A new cluster and a new member start with an empty database.
func restores(c *analyze.Ctx) (out []Change) {
	l, err := logs.OnNode.Get(c)
	if err != nil {
		return nil
	}
	var isNew logs.At
	waits := false // for its first election, so that a further start is no further restore
	for _, at := range l.Events(signature.Etcd, event.RaftLogIsNew, event.StoreOpened, event.LeaderElected) {
		switch revision, _ := strconv.ParseInt(at.Value("current-rev"), 10, 64); {
		case at.Event() == event.RaftLogIsNew:
			isNew = at
			continue
		case at.Event() == event.LeaderElected:
			waits = false
		case isNew.Stream == at.Stream && revision > 1 && !waits:
			out, waits = append(out, Change{Changed: report.Changed{Type: Restore}, Time: isNew.Time, Component: component.Etcd,
				Source: string(component.Etcd), Ref: isNew.Ref(), startedAt: revision}), true
		}
		isNew = logs.At{}
	}
	return out
}
