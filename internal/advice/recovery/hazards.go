package recovery

import (
	"coldplane/internal/advice/caution"
	"coldplane/internal/model/component"
	"coldplane/report"
)

// guarded reports whether every action that can destroy data comes after one that shows where the data survives.
func guarded(actions []action) bool {
	var steps []report.Step
	for _, a := range actions {
		steps = append(steps, hazardsOf(a))
	}
	return caution.Unguarded(steps) == 0
}

func hazardsOf(a action) (s report.Step) {
	switch a := a.(type) {
	case saveSnapshot:
		if a.quorum {
			s.Guards = report.ReplacesMember
		}
	case disarmCorrupt: // its check needs quorum
		s.Guards = report.ReplacesMember
	case unpack: // it verifies the backup
		s.Guards = report.RestoresBackup
	case await: // a healthy member has quorum
		if a.component == component.Etcd {
			s.Guards = report.ReplacesMember
		}
	case removeMember:
		s.Hazard = report.RemovesMember
	case rejoin:
		if !a.added {
			s.Hazard = report.ReplacesMember
		}
	case restore: // from here on, the check is that the new cluster is healthy
		s.Hazard, s.Guards = report.RestoresBackup, report.ReplacesMember
	case restoreOwn, rescue, useStaged: // the unpack is part of it, or was done
		s.Hazard, s.Guards = report.RestoresBackup, report.RestoresBackup|report.ReplacesMember
	case forceNew: // it copies the data first
		s.Hazard, s.Guards = report.ResetsCluster, report.ResetsCluster|report.ReplacesMember
	}
	return s
}
