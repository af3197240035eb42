package correlate

import (
	"slices"

	"coldplane/internal/model/reason"
	"coldplane/report"
)

// A step is one condition of a need, with the reasons that say that it is not met.
type step struct {
	reach   scope // of its consequences
	reasons reasons
}

func at(reach scope, rs ...report.Reason) step { return step{reach, rs} }

// last is a step on which no other depends.
func last(rs ...report.Reason) step { return step{reasons: rs} }

// steps are the conditions of the needs that take several to meet, in order.
var steps = map[string][]step{
	"a certificate that is valid now": {at(node, reason.ClockWrong), at(cluster, reason.CAExpired), at(file, reason.CertificateExpired),
		last(reason.KubeletCredentialBroken, reason.VIPCredential, reason.CertificateExpiresSoon)},
	"a certificate that is trusted": {at(cluster, reason.CADiffers), at(file, reason.KubeconfigInvalid), last(reason.CertificateUntrusted)},
	"the same keys on every node":   {at(cluster, reason.CADiffers), at(cluster, reason.ServiceAccountKeyDiffers), last(reason.FlagsDiffer)},
	"the node's name and address":   {at(node, reason.AddressChanged, reason.NodeRenamed), last(reason.CertificateNameMismatch, reason.MemberMismatch)},

	"a disk that works":  {at(node, reason.DiskError), last(reason.SlowDisk, reason.ReadOnly, reason.DataCorrupt, reason.DataWriteFailed, reason.Panic)},
	"a disk with space":  {at(node, reason.DiskFull), last(reason.DataCorrupt, reason.DataWriteFailed, reason.LeftoverFiles)},
	"flags that apply":   {at(process, reason.UnknownFlag), last(reason.ProbeMisconfigured, reason.UnsafeFlag)},
	"a webhook's server": {at(object, reason.WebhookMisconfigured), last(reason.WebhookUnavailable, reason.APIServiceUnavailable)},

	// To etcd, an empty directory is a new member.
	"the member's own data": {at(node, reason.DataOutsideHostPath), at(node, reason.DataDirEmpty),
		last(reason.RaftLogBehind, reason.MemberMismatch, reason.ClusterSplit, reason.RevisionWentBack)},
	"the newest data": {at(node, reason.RestoredWithDefaultIdentity), at(node, reason.DataDirMismatch, reason.SeveralDataDirs, reason.StaleAfterRestore), last(reason.RevisionWentBack)},
	"one history":     {at(cluster, reason.ClusterSplit), last(reason.RevisionWentBack)},
	"the same data":   {at(cluster, reason.ClusterSplit), at(cluster, reason.DataDiverged), last(reason.CorruptAlarm)},
	"the same member list": {at(cluster, reason.ForceNewCluster, reason.MemberStoresDiffer), at(cluster, reason.ClusterSplit),
		at(cluster, reason.StaleMember, reason.MemberNotStarted), last(reason.MemberMismatch, reason.MemberRemoved)},
	"peers that answer": {at(cluster, reason.PeerUnreachable), at(cluster, reason.MembersDown), last(reason.PeerSilent)},
}

// earlier reports whether a fails at an earlier step than b of the same need.
func earlier(a, b *report.Finding) bool {
	for _, need := range steps {
		of := func(f *report.Finding) int {
			return slices.IndexFunc(need, func(s step) bool { return slices.Contains(s.reasons, f.Reason) })
		}
		if i, j := of(a), of(b); i >= 0 && j > i && need[i].reach.holds(a, b) {
			return true
		}
	}
	return false
}
