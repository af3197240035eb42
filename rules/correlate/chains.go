package correlate

import (
	"slices"

	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A chain is a known pattern of failure, with what must not be done about it.
type chain struct {
	id      string
	name    msg.Text
	roots   reasons              // that begin it
	holds   func(candidate) bool // what else its name claims; nil if nothing
	decides msg.Text             // the observation that tells it from its look-alikes
	doNot   msg.Text             // what would make it worse
}

// chains are the known patterns. The first that fits is named.
var chains = []chain{
	{"C-01", msg.Text("an etcd certificate has expired"), reasons{reason.CertificateExpired}, reachesEtcd,
		msg.Text("Check whether another member still accepts the same certificate. If it does, the clock is wrong."), msg.Text("Do not restart the remaining etcd members before you renew the certificate. Their open connections still work.")},
	{"C-02", msg.Text("all certificates expired together"), reasons{reason.CertificateExpired}, func(c candidate) bool { return c.several },
		msg.Text("Check whether the certificates of all control plane nodes expired within hours of each other."), ""},
	{"C-03", msg.Text("the etcd database is full and rejects writes"), reasons{reason.NoSpaceAlarm}, nil,
		msg.Text("List the etcd alarms, and check whether the disk itself is full."), msg.Text("Do not disarm the alarm before you compact and defragment each member. It would return with the next write.")},
	{"C-04", msg.Text("one wrong line in a manifest"), reasons{reason.WrongEndpoint, reason.FileUnreadable, reason.UnknownFlag, reason.InvalidFlagValue, reason.MissingFlag, reason.ProbeMisconfigured, reason.ExternalEtcdMismatch, reason.ManifestInvalid}, nil,
		msg.Text("Compare the line with the same line on another node."), msg.Text("Do not use an editor that leaves a backup file in the manifest directory.")},
	{"C-05", msg.Text("the disk of etcd is too slow"), reasons{reason.SlowDisk}, nil,
		msg.Text("Check whether etcd logs slow fdatasync before each leader election. A gap in all logs means that the machine was suspended."), msg.Text("Do not raise the election timeout before you fix the disk.")},
	{"C-06", msg.Text("a full disk stopped etcd"), reasons{reason.DiskFull}, leadsTo(reason.DiskFull, reason.MembersDown, reason.DataCorrupt, reason.DataWriteFailed, reason.ProbeFailed),
		msg.Text("Check whether the error is ENOSPC from the kernel or the quota of etcd."), msg.Text("Do not delete anything under member/, except tmp files of snapshots that no process has open.")},
	{"C-07", msg.Text("etcd uses the wrong data directory"), reasons{reason.DataOutsideHostPath, reason.DataDirEmpty, reason.DataDirMismatch, reason.SeveralDataDirs}, nil,
		msg.Text("Check which directory has the newest revision."), msg.Text("Do not restart etcd or run kubeadm upgrade until you know the right directory.")},
	{"C-08", msg.Text("a restore was not finished"), reasons{reason.RestoredWithDefaultIdentity, reason.StaleAfterRestore, reason.SnapshotOverQuota, reason.RestoredForeignData, reason.ClusterSplit}, nil,
		msg.Text("Compare the cluster ID in the write-ahead log of each member."), msg.Text("Do not let API servers write to both clusters, and do not delete either data directory.")},
	{"C-09", msg.Text("a machine is gone but its etcd member remains"), reasons{reason.StaleMember, reason.MemberNotStarted}, nil,
		msg.Text("Check when that member last responded."), msg.Text("Do not add a member before you remove the stale one.")},
	{"C-10", msg.Text("an admission webhook blocks the cluster"), reasons{reason.WebhookUnavailable}, nil,
		msg.Text("Check which webhook the log of kube-apiserver names."), ""},
	{"C-11", msg.Text("the address or name of the node changed"), reasons{reason.AddressChanged, reason.NodeRenamed}, nil,
		msg.Text("Check the current addresses of the network interfaces."), msg.Text("Do not issue new certificates before you decide whether the old address can be restored.")},
	{"C-12", msg.Text("the upgrade broke a component"), reasons{reason.FlagRemovedInTarget, reason.VersionMismatch, reason.MemberStoresDiffer}, nil,
		msg.Text("Check whether the failure began when the image changed."), msg.Text("Do not continue the upgrade on the other nodes.")},
	{"C-13", msg.Text("a wrong clock makes valid certificates look invalid"), reasons{reason.ClockWrong}, leadsTo(reason.CertificateExpired, reason.CAExpired),
		msg.Text("Compare the dates of the certificate with the clock of another node."), msg.Text("Do not renew certificates before you correct the clock.")},
	{"C-14", msg.Text("machines with etcd members are down"), reasons{reason.MembersDown}, nil,
		msg.Text("Check whether the machines respond at all. Begin with power, hypervisor and network."), msg.Text("Do not remove members or use --force-new-cluster while a lost machine may come back.")},
	{"C-15", msg.Text("one node has a different CA or service account key"), reasons{reason.CADiffers, reason.ServiceAccountKeyDiffers}, nil,
		msg.Text("Check whether only the API server on that node rejects tokens."), msg.Text("Do not regenerate the key on the healthy nodes.")},
	{"C-16", msg.Text("only the administrator's kubeconfig is outdated"), reasons{reason.StaleKubeconfig}, nil,
		msg.Text("Check whether another credential works."), ""},
	{"C-17", msg.Text("an encryption key is missing"), reasons{reason.EncryptionKeyMissing}, nil,
		msg.Text("Compare the encryption configuration of all API servers."), msg.Text("Do not rewrite or delete Secrets before you restore the key.")},
	{"C-18", msg.Text("the node ran out of memory"), reasons{reason.OutOfMemory}, nil,
		msg.Text("Look for out-of-memory messages in the kernel log."), ""},
	{"C-19", msg.Text("the kubelet or the runtime is down, but the control plane runs"), reasons{reason.KubeletDown, reason.RuntimeDown, reason.CgroupDriverMismatch, reason.SwapEnabled, reason.KubeletCredentialBroken}, func(c candidate) bool { return !stopsPods(c) },
		msg.Text("Check whether etcd and kube-apiserver started before the service stopped."), msg.Text("Do not remove the etcd member of this node. It is running, or starts again with the runtime.")},
	{"C-20", msg.Text("a stray manifest replaces the real one"), reasons{reason.DuplicateManifest, reason.StaleContainer}, nil,
		msg.Text("Check which file the running container came from."), msg.Text("Do not rename the copy inside the manifest directory. Move it out.")},
	{"C-21", msg.Text("the virtual IP ignores the health of the API server"), reasons{reason.HealthCheckBlind, reason.VIPCredential}, leadsTo(reason.EndpointUnusable),
		msg.Text("Check whether the backends respond directly."), ""},
	{"C-22", msg.Text("the etcd members cannot reach each other"), reasons{reason.PeerUnreachable}, nil,
		msg.Text("Compare the connection errors that both members log."), ""},
	{"C-23", msg.Text("an etcd data directory is damaged"), reasons{reason.DataCorrupt, reason.RaftLogBehind}, nil,
		msg.Text("Check whether the data of the other members is intact."), msg.Text("Do not copy files between members, and do not edit the write-ahead log.")},
	{"C-24", msg.Text("the etcd members have different data"), reasons{reason.DataDiverged, reason.CorruptAlarm}, nil,
		msg.Text("Compare the hash of each member at the same revision."), msg.Text("Do not restart or defragment members before you back up each one separately.")},
	{"C-25", msg.Text("the kubelet is stopped, so static pods do not restart"), reasons{reason.KubeletDown, reason.RuntimeDown, reason.CgroupDriverMismatch, reason.SwapEnabled, reason.KubeletCredentialBroken}, nil,
		msg.Text("Check whether the containers start when the kubelet runs."), msg.Text("Do not remove etcd members. Their data is intact, and they start with the kubelet.")},
	{"C-26", msg.Text("a certificate has expired"), reasons{reason.CertificateExpired}, nil,
		msg.Text("Check whether the clock of the node is correct."), ""},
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
		return slices.Contains(component.StaticPods, f.Component) && f.Reason != reason.StaleContainer && f.Severity.AtLeast(report.High)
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
