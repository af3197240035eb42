package correlate

import (
	"slices"
	"strings"

	"coldplane/internal/model/reason"
	"coldplane/report"
)

type reasons = []report.Reason

// A scope is what two findings must share for one to explain the other.
type scope int

const (
	cluster scope = iota
	node          // the node; a finding about the cluster shares any
	process       // the node and the component
	object        // the subject
	file          // the node, and the effect cites the file that the cause is about
	member        // the cause is about the etcd member on the effect's node
	group         // the cause is the binding of the group that the effect's certificate is of
	expiry        // the time at which both expire
	kine          // the node, and the cause is in the compaction of kine, and the effect is logged, not measured
)

// A link is a causal step from one need to another.
type link struct {
	causes, effects reasons
	scope           scope
}

var links = []link{
	{reasons{reason.UnsuitableStorage}, reasons{reason.SlowDisk}, node},
	{reasons{reason.SlowDisk, reason.CPUThrottled, reason.CPUStarved, reason.SlowNetwork, reason.ClientLoad}, reasons{reason.SlowRequests}, cluster},
	{reasons{reason.SlowNetwork}, reasons{reason.LeaderChurn, reason.MemberLagging, reason.PeerUnreachable, reason.PeerSilent}, cluster},
	{reasons{reason.ClientLoad}, reasons{reason.OutOfMemory, reason.Overloaded, reason.CPUThrottled}, node},
	{reasons{reason.HistoryNotCompacted}, reasons{reason.SlowDisk}, kine}, // each query of kine passes over the history
	{reasons{reason.AddressChanged}, reasons{reason.StaleMember}, cluster},
	{reasons{reason.DuplicateManifest}, reasons{reason.PortInUse}, node},
	{reasons{reason.VersionMismatch, reason.FlagRemovedInTarget}, reasons{reason.UnknownFlag}, process},
	{reasons{reason.UpgradeUnfinished}, reasons{reason.FlagsDiffer, reason.OutdatedVersion}, cluster},
	{reasons{reason.ExternalEtcdMismatch}, reasons{reason.WrongEndpoint, reason.FlagsDiffer}, cluster},
	{reasons{reason.CAExpiresSoon}, reasons{reason.CertificateExpiresSoon}, expiry},
	{reasons{reason.KeyMismatch}, reasons{reason.KubeletCredentialBroken}, file},
	{reasons{reason.NoSpaceAlarm}, reasons{reason.NearQuota, reason.HistoryNotCompacted, reason.SnapshotOverQuota}, cluster},
	{reasons{reason.EventStorm, reason.OversizedObjects, reason.HelmHistory, reason.CustomResourceFlood, reason.HotKeys}, reasons{reason.FilledByType}, cluster},
	{reasons{reason.RestoredWithDefaultIdentity}, reasons{reason.ClusterSplit, reason.MembersDown, reason.MembersAndNodesDisagree, reason.StaleMember, reason.MemberNotStarted}, node},
	{reasons{reason.RestoredForeignData}, reasons{reason.EncryptionKeyMissing}, cluster},
	{reasons{reason.MemberNotStarted}, reasons{reason.DependencyUnavailable}, member}, // a learner does not serve the API server beside it
	{reasons{reason.Forbidden}, reasons{reason.CertificateWrongUsage}, group},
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

// follows reports whether b is at a later step of a's need, or linked to it. This is the only way in which
// a risk explains anything. A program's report of a fault does not explain what files show.
func follows(a, b *report.Finding) bool {
	hearsay := a.Reported && !b.Reported && reason.ClassOf(a.Reason) == reason.ClassOf(b.Reason) && b.Kind == report.Fault
	return !hearsay && (earlier(a, b) || linked(links, a, b))
}

// linked reports whether one of some links leads from a to b.
func linked(ls []link, a, b *report.Finding) bool {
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
	case kine:
		return sameNode(a, b) && a.Rule == "CAP117" && b.Reported
	case object:
		return a.Subject == b.Subject
	case file:
		return sameNode(a, b) && len(a.Evidence) > 0 && slices.ContainsFunc(b.Evidence, func(e report.Evidence) bool { return e.Path == a.Evidence[0].Path })
	case member:
		return a.Args.Member != "" && a.Args.Member == b.Node
	case group:
		return b.Args.Object != "" && strings.HasSuffix(a.Subject, b.Args.Object)
	case expiry:
		return !a.Args.Expires.IsZero() && a.Args.Expires.Equal(b.Args.Expires)
	}
	return true
}
