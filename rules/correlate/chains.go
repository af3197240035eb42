package correlate

import (
	"slices"

	"coldplane/internal/component"
	"coldplane/internal/reason"
	"coldplane/report"
)

// A chain is a known pattern of failure, with what must not be done about it.
type chain struct {
	id, name string
	roots    reasons              // that begin it
	holds    func(candidate) bool // what else its name claims; nil if nothing
	decides  string               // the observation that tells it from its look-alikes
	doNot    string               // what would make it worse
}

// chains are the known patterns. The first that fits is named.
var chains = []chain{
	{"C-01", "an etcd credential expired", reasons{reason.CertificateExpired}, reachesEtcd,
		"whether another member still accepts the same certificate (then it is the clock)", "Do not restart the remaining etcd members before the certificate is renewed: established connections outlive the expiry."},
	{"C-02", "all certificates of one year expired together", reasons{reason.CertificateExpired}, func(c candidate) bool { return c.several },
		"whether the certificates of every control-plane node ended within hours of each other", ""},
	{"C-03", "the database filled up and etcd refuses writes", reasons{reason.NoSpaceAlarm}, nil,
		"the alarm list, and whether the disk itself is full", "Do not disarm the alarm first: it comes back with the next write. Compact, defragment member by member, then disarm."},
	{"C-04", "one wrong line in a manifest", reasons{reason.WrongEndpoint, reason.FileUnreadable, reason.UnknownFlag, reason.InvalidFlagValue, reason.MissingFlag, reason.ProbeMisconfigured, reason.ExternalEtcdMismatch, reason.ManifestInvalid}, nil,
		"whether the same line on another node is right", "Do not edit in place with an editor that leaves a backup in the manifest directory."},
	{"C-05", "the disk under etcd is too slow", reasons{reason.SlowDisk}, nil,
		"whether slow fdatasync lines precede the lost leaders, or a gap in all logs (a suspended machine)", "Do not raise the election timeout before the disk is cured."},
	{"C-06", "a full disk stopped etcd", reasons{reason.DiskFull}, leadsTo(reason.DiskFull, reason.MembersDown, reason.DataCorrupt, reason.DataWriteFailed, reason.ProbeFailed),
		"whether the text is the kernel's ENOSPC or etcd's quota", "Do not delete anything under member/ but tmp files of snapshots that no process holds open."},
	{"C-07", "etcd runs on the wrong directory", reasons{reason.DataOutsideHostPath, reason.DataDirEmpty, reason.DataDirMismatch, reason.SeveralDataDirs}, nil,
		"which directory holds the newest revision", "Do not restart etcd and do not run kubeadm upgrade until the right directory is known."},
	{"C-08", "a restore was not finished", reasons{reason.RestoredWithDefaultIdentity, reason.StaleAfterRestore, reason.SnapshotOverQuota, reason.RestoredForeignData, reason.ClusterSplit}, nil,
		"the cluster id in every member's write-ahead log", "Do not let API servers write to both halves, and do not delete either data directory."},
	{"C-09", "a machine is gone and its etcd member was left", reasons{reason.StaleMember, reason.MemberNotStarted}, nil,
		"when that member was last heard of", "Do not add a member before the stale one is removed."},
	{"C-10", "an admission webhook blocks the cluster", reasons{reason.WebhookUnavailable}, nil,
		"which webhook the API server's log names", ""},
	{"C-11", "the node's address or name changed", reasons{reason.AddressChanged, reason.NodeRenamed}, nil,
		"the addresses of the interfaces now", "Do not re-issue certificates before deciding whether the old address can come back."},
	{"C-12", "the upgrade broke it", reasons{reason.FlagRemovedInTarget, reason.VersionMismatch, reason.MemberStoresDiffer}, nil,
		"whether the failure began with the change of image", "Do not continue the upgrade on the other nodes."},
	{"C-13", "a wrong clock makes valid certificates look invalid", reasons{reason.ClockWrong}, leadsTo(reason.CertificateExpired, reason.CAExpired),
		"the certificate's dates by another node's clock", "Do not renew certificates before the clock is right."},
	{"C-14", "machines that carry etcd members are gone", reasons{reason.MembersDown}, nil,
		"whether the machines answer at all: power, hypervisor, network first", "Do not remove members and do not use --force-new-cluster while a lost machine may come back."},
	{"C-15", "one node has another CA or service-account key", reasons{reason.CADiffers, reason.ServiceAccountKeyDiffers}, nil,
		"whether only that node's API server rejects tokens", "Do not regenerate the key on the healthy nodes."},
	{"C-16", "only the administrator's copy is old", reasons{reason.StaleKubeconfig}, nil,
		"whether another credential works", ""},
	{"C-17", "an encryption key is missing", reasons{reason.EncryptionKeyMissing}, nil,
		"the provider configuration of every API server", "Do not rewrite or delete Secrets before the key is back."},
	{"C-18", "memory ran out", reasons{reason.OutOfMemory}, nil,
		"the kernel's out-of-memory lines", ""},
	{"C-19", "the kubelet or the runtime is down, the control plane is not", reasons{reason.KubeletDown, reason.RuntimeDown, reason.CgroupDriverMismatch, reason.SwapEnabled, reason.KubeletCredentialBroken}, func(c candidate) bool { return !stopsPods(c) },
		"whether the etcd and API processes are older than the stop", "Do not remove the node's etcd member: it is alive, or comes back with the runtime."},
	{"C-20", "a stray manifest replaces the real one", reasons{reason.DuplicateManifest, reason.StaleContainer}, nil,
		"which file the running container came from", "Do not rename the copy inside the directory: move it out."},
	{"C-21", "the virtual IP does not follow the API's health", reasons{reason.HealthCheckBlind, reason.VIPCredential}, leadsTo(reason.EndpointUnusable),
		"whether the backends answer directly", ""},
	{"C-22", "the members cannot reach each other", reasons{reason.PeerUnreachable}, nil,
		"the error class on both sides of the pair", ""},
	{"C-23", "an etcd data directory is damaged", reasons{reason.DataCorrupt, reason.RaftLogBehind}, nil,
		"whether the other members are whole", "Do not copy files of one member into another, and do not edit the write-ahead log."},
	{"C-24", "members hold different data", reasons{reason.DataDiverged, reason.CorruptAlarm}, nil,
		"the hash of every member at one revision", "Do not restart or defragment members before every one has been backed up separately."},
	{"C-25", "the kubelet is stopped and what it should restart is gone", reasons{reason.KubeletDown, reason.RuntimeDown, reason.CgroupDriverMismatch, reason.SwapEnabled, reason.KubeletCredentialBroken}, nil,
		"whether the containers come back when the kubelet runs", "Do not remove etcd members: their data is there and starts with the kubelet."},
	{"C-26", "a certificate has expired", reasons{reason.CertificateExpired}, nil,
		"whether the clock of the node is right", ""},
}

func leadsTo(effects ...report.Reason) func(candidate) bool {
	return func(c candidate) bool {
		return slices.ContainsFunc(c.explained, func(f *report.Finding) bool { return slices.Contains(effects, f.Reason) })
	}
}

// reachesEtcd reports whether the root is one of etcd's files or makes etcd fail.
func reachesEtcd(c candidate) bool {
	return !c.several && component.Named(c.f.Subject) == component.Etcd ||
		slices.ContainsFunc(c.explained, func(f *report.Finding) bool {
			return f.Component == component.Etcd || f.Component == component.EtcdCluster
		})
}

// stopsPods reports whether a static pod is down because of the root.
func stopsPods(c candidate) bool {
	return slices.ContainsFunc(c.explained, func(f *report.Finding) bool {
		return slices.Contains(staticPods, f.Component) && f.Reason != reason.StaleContainer && f.Severity.AtLeast(report.High)
	})
}

// chainOf names the pattern that a root begins; nil when none fits.
func chainOf(c candidate) *chain {
	for i := range chains {
		if ch := &chains[i]; c.f.EndedAt == nil && slices.Contains(ch.roots, c.f.Reason) && (ch.holds == nil || ch.holds(c)) {
			return ch
		}
	}
	return nil
}
