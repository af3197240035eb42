package correlate

import (
	"slices"
	"strings"

	"coldplane/internal/model/reason"
	"coldplane/report"
)

type reasons = []report.Reason

// A scope is what two findings must share for a link to hold.
type scope int

const (
	cluster scope = iota
	node          // the node; a finding about the cluster shares any
	process       // the node and the component
	object        // the subject
	file          // the node and the file of the first evidence
	member        // the cause is about the etcd member on the effect's node
	group         // the cause is the binding of the group that the effect's certificate is of
	expiry        // the time at which both expire
)

// A link is a causal step that does not follow needs. It is the only way in which a
// risk explains anything: the effect is the symptom specific to it.
type link struct {
	causes, effects reasons
	scope           scope
}

var links = []link{
	// The host
	{reasons{reason.ClockWrong}, reasons{reason.CertificateExpired, reason.CAExpired, reason.KubeletCredentialBroken}, node},
	{reasons{reason.DiskError, reason.UnsuitableStorage}, reasons{reason.SlowDisk}, node},
	{reasons{reason.DiskError}, reasons{reason.ReadOnly, reason.DataCorrupt, reason.DataWriteFailed, reason.Panic}, node},
	{reasons{reason.DiskFull}, reasons{reason.DataCorrupt, reason.DataWriteFailed, reason.LeftoverFiles}, node},
	{reasons{reason.AddressChanged, reason.NodeRenamed}, reasons{reason.CertificateNameMismatch, reason.MemberMismatch}, node},
	{reasons{reason.AddressChanged}, reasons{reason.StaleMember}, cluster},

	// Manifests and flags
	{reasons{reason.DuplicateManifest}, reasons{reason.PortInUse}, node},
	{reasons{reason.UnknownFlag}, reasons{reason.ProbeMisconfigured, reason.UnsafeFlag}, process}, // what it was to set is not set
	{reasons{reason.VersionMismatch, reason.FlagRemovedInTarget}, reasons{reason.UnknownFlag}, process},
	{reasons{reason.UpgradeUnfinished}, reasons{reason.FlagsDiffer, reason.OutdatedVersion}, cluster},
	{reasons{reason.ExternalEtcdMismatch}, reasons{reason.WrongEndpoint, reason.FlagsDiffer}, cluster},
	{reasons{reason.ForceNewCluster, reason.MemberStoresDiffer}, reasons{reason.ClusterSplit, reason.StaleMember, reason.MemberNotStarted}, cluster},

	// Certificates
	{reasons{reason.CAExpired}, reasons{reason.CertificateExpired, reason.CertificateExpiresSoon}, cluster},
	{reasons{reason.CAExpiresSoon}, reasons{reason.CertificateExpiresSoon}, expiry},
	{reasons{reason.CADiffers}, reasons{reason.CertificateUntrusted, reason.KubeconfigInvalid, reason.ServiceAccountKeyDiffers, reason.FlagsDiffer}, cluster},
	{reasons{reason.ServiceAccountKeyDiffers}, reasons{reason.FlagsDiffer}, cluster},
	{reasons{reason.KubeconfigInvalid}, reasons{reason.CertificateUntrusted}, file},
	{reasons{reason.CertificateExpired, reason.KeyMismatch}, reasons{reason.KubeletCredentialBroken}, file},
	{reasons{reason.CertificateExpired}, reasons{reason.VIPCredential}, node},

	// etcd's data and members
	{reasons{reason.NoSpaceAlarm}, reasons{reason.NearQuota, reason.HistoryNotCompacted, reason.SnapshotOverQuota}, cluster},
	{reasons{reason.EventStorm, reason.OversizedObjects, reason.HelmHistory, reason.CustomResourceFlood, reason.HotKeys}, reasons{reason.FilledByType}, cluster},
	{reasons{reason.DataOutsideHostPath}, reasons{reason.DataDirEmpty}, node},
	{reasons{reason.DataDirEmpty, reason.DataOutsideHostPath}, reasons{reason.RaftLogBehind, reason.MemberMismatch, reason.ClusterSplit, reason.RevisionWentBack}, node}, // to etcd an empty directory is a new member
	{reasons{reason.DataDirMismatch, reason.SeveralDataDirs, reason.StaleAfterRestore}, reasons{reason.RevisionWentBack}, node},
	{reasons{reason.RestoredWithDefaultIdentity}, reasons{reason.ClusterSplit, reason.MembersDown, reason.MembersAndNodesDisagree, reason.StaleMember, reason.MemberNotStarted, reason.RevisionWentBack, reason.StaleAfterRestore, reason.DataDirMismatch}, node},
	{reasons{reason.RestoredForeignData}, reasons{reason.EncryptionKeyMissing}, cluster},
	{reasons{reason.ClusterSplit}, reasons{reason.DataDiverged, reason.RevisionWentBack, reason.StaleMember}, cluster},
	{reasons{reason.DataDiverged}, reasons{reason.CorruptAlarm}, cluster},
	{reasons{reason.StaleMember, reason.MemberNotStarted, reason.ClusterSplit}, reasons{reason.MemberMismatch, reason.MemberRemoved}, cluster},
	{reasons{reason.MemberNotStarted}, reasons{reason.DependencyUnavailable}, member}, // a learner does not serve the API server beside it
	{reasons{reason.PeerUnreachable}, reasons{reason.MembersDown}, cluster},
	{reasons{reason.MembersDown}, reasons{reason.PeerSilent}, cluster}, // a lost member, not a lost connection

	// The API
	{reasons{reason.Forbidden}, reasons{reason.CertificateWrongUsage}, group},
	{reasons{reason.WebhookMisconfigured}, reasons{reason.WebhookUnavailable, reason.APIServiceUnavailable}, object},
	{reasons{reason.APIServiceUnavailable}, reasons{reason.StuckTerminating}, cluster},
	{reasons{reason.HealthCheckBlind}, reasons{reason.EndpointUnusable}, cluster},
}

// contributions made a finding more likely without being enough for it. They are named
// beside the cause and never take its place.
var contributions = []link{
	{reasons{reason.NearQuota, reason.Fragmentation, reason.HistoryNotCompacted, reason.FilledByType, reason.EventStorm, reason.OversizedObjects, reason.QuotaMisconfigured,
		reason.HelmHistory, reason.CustomResourceFlood, reason.HotKeys}, reasons{reason.NoSpaceAlarm, reason.NearQuota}, cluster},
	{reasons{reason.OutdatedVersion}, reasons{reason.DataDiverged, reason.CorruptAlarm, reason.MemberStoresDiffer}, cluster},
	{reasons{reason.SharedFailureDomain, reason.SingleControlPlane}, reasons{reason.MembersDown}, cluster},
	{reasons{reason.FilledByType, reason.HotKeys, reason.Overloaded}, reasons{reason.OutOfMemory}, cluster},
	{reasons{reason.WebhookCanLockCluster}, reasons{reason.WebhookUnavailable}, object},
	{reasons{reason.EncryptionConfigDiffers}, reasons{reason.EncryptionKeyMissing}, cluster},
}

// linked reports whether one of some links leads from a to b. A program's report of a fault
// does not explain what files show.
func linked(ls []link, a, b *report.Finding) bool {
	if a.Reported && !b.Reported && reason.ClassOf(a.Reason) == reason.ClassOf(b.Reason) && b.Kind == report.Fault {
		return false
	}
	return slices.ContainsFunc(ls, func(l link) bool {
		return slices.Contains(l.causes, a.Reason) && slices.Contains(l.effects, b.Reason) && l.scope.holds(a, b)
	})
}

func (s scope) holds(a, b *report.Finding) bool {
	switch s {
	case node:
		return sameNode(a, b)
	case process:
		return sameNode(a, b) && a.Component == b.Component
	case object:
		return a.Subject == b.Subject
	case file:
		return sameNode(a, b) && len(a.Evidence) > 0 && len(b.Evidence) > 0 && a.Evidence[0].Path == b.Evidence[0].Path
	case member:
		return a.Args.Member != "" && a.Args.Member == b.Node
	case group:
		return b.Args.Object != "" && strings.HasSuffix(a.Subject, b.Args.Object)
	case expiry:
		return !a.Args.Expires.IsZero() && a.Args.Expires.Equal(b.Args.Expires)
	}
	return true
}
