package recovery

import (
	"slices"

	"coldplane/analyze/staticpod"
	"coldplane/internal/advice/caution"
	"coldplane/internal/advice/runbook"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/lazyregexp"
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

// clusterSetting matches a line that says where etcd's data is, or of which cluster it is a member.
var clusterSetting = lazyregexp.New(`(?i)(data|wal)[-_]dir|initial[-_]|force[-_]new|[-_]name=|peer[-_]urls|path: `)

// needsGuards reports a plan that changes etcd's data, members, directory or cluster flags, a CA or an encryption key.
func (s *script) needsGuards() bool {
	edits := func(pattern *lazyregexp.Regexp) bool {
		return slices.ContainsFunc(s.steps, func(x runbook.Step) bool { return pattern.MatchString(x.Diff) })
	}
	if s.root().Reason == reason.EncryptionKeyMissing || s.root().Reason == reason.CAReplaced || edits(encryptionSetting) {
		return true
	}
	return slices.ContainsFunc(s.plan.actions, func(a action) bool {
		switch a := unwrapped(a).(type) {
		case stop, saveSnapshot, disarm, disarmCorrupt, upgradeNode, extractCA, publishCA, copyFiles, reviewDeletions:
			return true
		case editFile:
			return (a.component == component.Etcd || a.component == component.Server) && edits(clusterSetting)
		case rewrite:
			return a.component == component.Etcd && edits(clusterSetting)
		case writeManifest:
			return a.component == component.Etcd
		case moveAside:
			return a.node.pods.Rival(staticpod.Etcd) != nil
		case storeConfig:
			return a.dataDir != ""
		}
		return changesEtcd(a)
	})
}

var encryptionSetting = lazyregexp.New(`encryption-provider-config|secrets-encryption`)
