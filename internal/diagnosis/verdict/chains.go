package verdict

import (
	"slices"

	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

type reasons = []report.Reason

// A pattern is a headline with what it explains.
type pattern struct {
	f         *report.Finding
	explained []*report.Finding
	several   bool // other roots are like it
}

// A chain is the name of a known pattern of failure. It decides nothing.
type chain struct {
	id    string
	name  msg.Text
	roots reasons            // that begin it
	holds func(pattern) bool // what else its name claims; nil if nothing
}

// chains are the known patterns. The first that fits is named.
var chains = []chain{
	{"C-01", msg.Text("an etcd certificate has expired"), reasons{reason.CertificateExpired}, reachesEtcd},
	{"C-02", msg.Text("all certificates expired together"), reasons{reason.CertificateExpired}, func(c pattern) bool { return c.several }},
	{"C-03", msg.Text("the etcd database is full and rejects writes"), reasons{reason.NoSpaceAlarm}, nil},
	{"C-04", msg.Text("one wrong line in a manifest"), reasons{reason.WrongEndpoint, reason.FileUnreadable, reason.UnknownFlag, reason.InvalidFlagValue, reason.MissingFlag, reason.ProbeMisconfigured, reason.ExternalEtcdMismatch, reason.ManifestInvalid}, nil},
	{"C-05", msg.Text("the disk of etcd is too slow"), reasons{reason.SlowDisk}, nil},
	{"C-06", msg.Text("a full disk stopped etcd"), reasons{reason.DiskFull}, leadsTo(reason.DiskFull, reason.MembersDown, reason.DataCorrupt, reason.DataWriteFailed, reason.ProbeFailed)},
	{"C-07", msg.Text("etcd uses the wrong data directory"), reasons{reason.DataOutsideHostPath, reason.DataDirEmpty, reason.DataDirMismatch, reason.SeveralDataDirs}, nil},
	{"C-08", msg.Text("a restore was not finished"), reasons{reason.RestoredWithDefaultIdentity, reason.StaleAfterRestore, reason.SnapshotOverQuota, reason.RestoredForeignData, reason.ClusterSplit}, nil},
	{"C-09", msg.Text("a machine is gone but its etcd member remains"), reasons{reason.StaleMember, reason.MemberNotStarted}, nil},
	{"C-10", msg.Text("an admission webhook blocks the cluster"), reasons{reason.WebhookUnavailable}, nil},
	{"C-11", msg.Text("the address or name of the node changed"), reasons{reason.AddressChanged, reason.NodeRenamed}, nil},
	{"C-12", msg.Text("the upgrade broke a component"), reasons{reason.FlagRemovedInTarget, reason.VersionMismatch, reason.MemberStoresDiffer}, nil},
	{"C-13", msg.Text("a wrong clock makes valid certificates look invalid"), reasons{reason.ClockWrong}, leadsTo(reason.CertificateExpired, reason.CAExpired)},
	{"C-14", msg.Text("machines with etcd members are down"), reasons{reason.MembersDown}, nil},
	{"C-15", msg.Text("one node has a different CA or service account key"), reasons{reason.CADiffers, reason.ServiceAccountKeyDiffers}, nil},
	{"C-16", msg.Text("only the administrator's kubeconfig is outdated"), reasons{reason.StaleKubeconfig}, nil},
	{"C-17", msg.Text("an encryption key is missing"), reasons{reason.EncryptionKeyMissing}, nil},
	{"C-18", msg.Text("the node ran out of memory"), reasons{reason.OutOfMemory}, nil},
	{"C-19", msg.Text("the kubelet or the runtime is down, but the control plane runs"), reasons{reason.KubeletDown, reason.RuntimeDown, reason.CgroupDriverMismatch, reason.SwapEnabled, reason.KubeletCredentialBroken}, func(c pattern) bool { return !stopsPods(c) }},
	{"C-20", msg.Text("a stray manifest replaces the real one"), reasons{reason.DuplicateManifest, reason.StaleContainer}, nil},
	{"C-21", msg.Text("the virtual IP ignores the health of the API server"), reasons{reason.HealthCheckBlind, reason.VIPCredential}, leadsTo(reason.EndpointUnusable)},
	{"C-22", msg.Text("the etcd members cannot reach each other"), reasons{reason.PeerUnreachable}, nil},
	{"C-23", msg.Text("an etcd data directory is damaged"), reasons{reason.DataCorrupt, reason.RaftLogBehind}, nil},
	{"C-24", msg.Text("the etcd members have different data"), reasons{reason.DataDiverged, reason.CorruptAlarm}, nil},
	{"C-25", msg.Text("the kubelet or its runtime does not work, so static pods do not restart"), reasons{reason.KubeletDown, reason.RuntimeDown, reason.CgroupDriverMismatch, reason.SwapEnabled, reason.KubeletCredentialBroken}, nil},
	{"C-26", msg.Text("a certificate has expired"), reasons{reason.CertificateExpired}, nil},
}

func leadsTo(effects ...report.Reason) func(pattern) bool {
	return func(c pattern) bool {
		return slices.ContainsFunc(c.explained, func(f *report.Finding) bool { return slices.Contains(effects, f.Reason) })
	}
}

// reachesEtcd reports whether the root is one of etcd's files or makes etcd fail.
func reachesEtcd(c pattern) bool {
	return !c.several && component.Named(c.f.Subject) == component.Etcd ||
		slices.ContainsFunc(c.explained, func(f *report.Finding) bool {
			return f.Component == component.Etcd || f.Component == component.EtcdCluster
		})
}

// stopsPods reports whether a static pod is down because of the root.
func stopsPods(c pattern) bool {
	return slices.ContainsFunc(c.explained, func(f *report.Finding) bool {
		return slices.Contains(component.StaticPods, f.Component) && f.Reason != reason.StaleContainer && f.Severity.AtLeast(report.High)
	})
}

// chainOf names the pattern that a root begins; nil when none fits.
func chainOf(c pattern) *chain {
	for i := range chains {
		if ch := &chains[i]; c.f.EndedAt == nil && slices.Contains(ch.roots, c.f.Reason) && (ch.holds == nil || ch.holds(c)) {
			return ch
		}
	}
	return nil
}
