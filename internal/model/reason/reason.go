// Package reason names what findings and log signatures say is wrong.
//
// The set is open: a rule may give a reason of its own. A reason that is listed here
// has a class, which decides what it can explain and what can explain it.
package reason

import (
	"maps"
	"slices"

	"coldplane/report"
)

// A Class groups the reasons that are the same kind of trouble.
type Class string

// The classes.
const (
	Unclassified Class = "" // says nothing about its cause

	Config        Class = "config"        // flags, manifests and the files they name
	Version       Class = "version"       // a binary that does not fit its data or its machine
	Port          Class = "port"          // a port that cannot be bound
	Identity      Class = "identity"      // a host name or address that changed
	Credential    Class = "credential"    // certificates, keys and tokens
	Authorization Class = "authorization" // RBAC
	Admission     Class = "admission"     // webhooks and aggregated APIs
	Encryption    Class = "encryption"    // encryption at rest
	Clock         Class = "clock"
	Memory        Class = "memory"
	DiskSpace     Class = "disk-space"
	DiskIO        Class = "disk-io"     // a slow or failing disk
	Speed         Class = "speed"       // a bottleneck other than the disk
	Quota         Class = "quota"       // etcd's space quota
	Data          Class = "data"        // damaged, lost or diverged etcd data
	Capacity      Class = "capacity"    // what makes the database or its directory grow
	Restore       Class = "restore"     // a restore or a move of etcd's data that was not finished
	Membership    Class = "membership"  // etcd's member list
	Container     Class = "container"   // the runtime or kubelet does not keep a container running
	Network       Class = "network"     // what lies between a client and a server that both work
	Limit         Class = "limit"       // open files, processes and watches
	Unavailable   Class = "unavailable" // a dependency does not answer
	Outcome       Class = "outcome"     // what the cluster does for its users fails with an error of its own
	Procedure     Class = "procedure"   // one that an administrator left unfinished, or did wrong
	Posture       Class = "posture"     // how the cluster is maintained: versions, backups, drift
	Layout        Class = "layout"      // what the cluster is not built to survive
)

// NamesCause reports whether a process that exits for a reason of this class has said what to change.
func (c Class) NamesCause() bool {
	return slices.Contains([]Class{Config, Version, Port, Identity, DiskSpace, Data, Membership}, c)
}

var classes = map[report.Reason]Class{}

// ClassOf returns the class of a reason.
func ClassOf(r report.Reason) Class { return classes[r] }

// Known reports whether a reason is listed here.
func Known(r report.Reason) bool {
	_, ok := classes[r]
	return ok
}

// All returns the reasons that are listed here, sorted.
func All() []report.Reason { return slices.Sorted(maps.Keys(classes)) }

// General returns the reason that says no more than its class, or "" if there is no such class.
func (c Class) General() report.Reason { return general[c] }

var general = func() map[Class]report.Reason {
	m := map[Class]report.Reason{}
	for c, name := range map[Class]report.Reason{
		Config: "Config", Version: "Version", Port: "Port", Identity: "Identity", Credential: "Credential", Authorization: "Authorization",
		Admission: "Admission", Encryption: "Encryption", Clock: "Clock", Memory: "Memory", DiskSpace: "DiskSpace", DiskIO: "DiskIO",
		Quota: "Quota", Data: "Data", Capacity: "Capacity", Restore: "Restore", Membership: "Membership", Container: "Container",
		Network: "Network", Limit: "Limit", Speed: "Speed", Unavailable: "Availability", Outcome: "Outcome", Procedure: "Procedure", Posture: "Posture", Layout: "Layout",
	} {
		m[c] = c.reason(name + "Problem")
	}
	return m
}()

func (c Class) reason(name report.Reason) report.Reason {
	classes[name] = c
	return name
}

// The reasons.
var (
	NotRunning     = Unclassified.reason("NotRunning")
	FatalError     = Unclassified.reason("FatalError")
	Panic          = Unclassified.reason("Panic")
	RepeatedErrors = Unclassified.reason("RepeatedErrors")
	ProbeFailed    = Unclassified.reason("ProbeFailed")
	KubeadmRefused = Unclassified.reason("KubeadmRefused")
	TaskFailed     = Unclassified.reason("TaskFailed")

	UnknownFlag          = Config.reason("UnknownFlag")
	InvalidFlagValue     = Config.reason("InvalidFlagValue")
	MissingFlag          = Config.reason("MissingFlag")
	InvalidConfigFile    = Config.reason("InvalidConfigFile")
	FileUnreadable       = Config.reason("FileUnreadable")
	BootFailed           = Config.reason("BootFailed")
	ReadOnly             = Config.reason("ReadOnly")
	WrongEndpoint        = Config.reason("WrongEndpoint")
	ExternalEtcdMismatch = Config.reason("ExternalEtcdMismatch")
	FlagsDiffer          = Config.reason("FlagsDiffer")
	UnsafeFlag           = Config.reason("UnsafeFlag")
	ManifestInvalid      = Config.reason("ManifestInvalid")
	DuplicateManifest    = Config.reason("DuplicateManifest")
	ProbeMisconfigured   = Config.reason("ProbeMisconfigured")
	SwapEnabled          = Config.reason("SwapEnabled")
	CgroupDriverMismatch = Config.reason("CgroupDriverMismatch")
	DuplicateVIP         = Config.reason("DuplicateVIP")
	HealthCheckBlind     = Config.reason("HealthCheckBlind")
	FunctionDisabled     = Config.reason("FunctionDisabled")
	WrongEtcdPrefix      = Config.reason("WrongEtcdPrefix")
	CircularDependency   = Config.reason("CircularDependency")
	LeaseTaken           = Config.reason("LeaseTaken")
	LeaderElectionOff    = Config.reason("LeaderElectionOff")

	VersionMismatch     = Version.reason("VersionMismatch")
	WrongArchitecture   = Version.reason("WrongArchitecture")
	UpgradeUnfinished   = Version.reason("UpgradeUnfinished")
	FlagRemovedInTarget = Version.reason("FlagRemovedInTarget")

	PortInUse = Port.reason("PortInUse")

	AddressNotAvailable = Identity.reason("AddressNotAvailable")
	AddressChanged      = Identity.reason("AddressChanged")
	AddressShared       = Identity.reason("AddressShared")
	MachineCloned       = Identity.reason("MachineCloned")
	NodeRenamed         = Identity.reason("NodeRenamed")

	CachedCertificateExpired = Credential.reason("CachedCertificateExpired")
	CertificateExpired       = Credential.reason("CertificateExpired")
	CertificateExpiresSoon   = Credential.reason("CertificateExpiresSoon")
	CAExpired                = Credential.reason("CAExpired")
	CAExpiresSoon            = Credential.reason("CAExpiresSoon")
	CADiffers                = Credential.reason("CADiffers")
	InvalidCertificate       = Credential.reason("InvalidCertificate")
	KeyMismatch              = Credential.reason("KeyMismatch")
	CertificateUntrusted     = Credential.reason("CertificateUntrusted")
	CertificateNameMismatch  = Credential.reason("CertificateNameMismatch")
	CertificateWrongUsage    = Credential.reason("CertificateWrongUsage")
	ServiceAccountKeyDiffers = Credential.reason("ServiceAccountKeyDiffers")
	KubeconfigInvalid        = Credential.reason("KubeconfigInvalid")
	StaleKubeconfig          = Credential.reason("StaleKubeconfig")
	KubeletCredentialBroken  = Credential.reason("KubeletCredentialBroken")
	VIPCredential            = Credential.reason("VIPCredential")
	VIPUsesAdminKubeconfig   = Credential.reason("VIPUsesAdminKubeconfig")
	StaleCredential          = Credential.reason("StaleCredential")
	TLSHandshakeFailed       = Credential.reason("TLSHandshakeFailed")
	Unauthorized             = Credential.reason("Unauthorized")

	Forbidden      = Authorization.reason("Forbidden")
	BindingMissing = Authorization.reason("BindingMissing")

	WebhookFailed         = Admission.reason("WebhookFailed")
	WebhookUnavailable    = Admission.reason("WebhookUnavailable")
	WebhookMisconfigured  = Admission.reason("WebhookMisconfigured")
	RequestDenied         = Admission.reason("RequestDenied")
	Throttled             = Admission.reason("Throttled")
	APIServiceUnavailable = Admission.reason("APIServiceUnavailable")

	EncryptionKeyMissing = Encryption.reason("EncryptionKeyMissing")

	ClockWrong = Clock.reason("ClockWrong")

	OutOfMemory = Memory.reason("OutOfMemory")
	MemoryLimit = Memory.reason("MemoryLimit")
	Overloaded  = Memory.reason("Overloaded")

	DiskFull = DiskSpace.reason("DiskFull")

	DiskError            = DiskIO.reason("DiskError")
	SlowDisk             = DiskIO.reason("SlowDisk")
	UnsuitableStorage    = DiskIO.reason("UnsuitableStorage")
	DefragmentationStall = DiskIO.reason("DefragmentationStall")

	CPUThrottled = Speed.reason("CPUThrottled")
	CPUStarved   = Speed.reason("CPUStarved")
	SlowNetwork  = Speed.reason("SlowNetwork")
	ClientLoad   = Speed.reason("ClientLoad")

	NoSpaceAlarm  = Quota.reason("NoSpaceAlarm")
	QuotaExceeded = Quota.reason("QuotaExceeded")

	NearQuota           = Capacity.reason("NearQuota")
	Fragmentation       = Capacity.reason("Fragmentation")
	HistoryNotCompacted = Capacity.reason("HistoryNotCompacted")
	FilledByType        = Capacity.reason("FilledByType")
	EventStorm          = Capacity.reason("EventStorm")
	OversizedObjects    = Capacity.reason("OversizedObjects")
	QuotaMisconfigured  = Capacity.reason("QuotaMisconfigured")
	HelmHistory         = Capacity.reason("HelmHistory")
	CustomResourceFlood = Capacity.reason("CustomResourceFlood")
	HotKeys             = Capacity.reason("HotKeys")
	LeftoverFiles       = Capacity.reason("LeftoverFiles")
	SnapshotOverQuota   = Capacity.reason("SnapshotOverQuota")

	DataCorrupt     = Data.reason("DataCorrupt")
	RaftLogBehind   = Data.reason("RaftLogBehind")
	DataWriteFailed = Data.reason("DataWriteFailed")
	DataBlocked     = Data.reason("DataBlocked")
	DataDirEmpty    = Data.reason("DataDirEmpty")
	DataDiverged    = Data.reason("DataDiverged")
	CorruptAlarm    = Data.reason("CorruptAlarm")
	SnapshotDamaged = Data.reason("SnapshotDamaged")

	DataOutsideHostPath         = Restore.reason("DataOutsideHostPath")
	DataDirMismatch             = Restore.reason("DataDirMismatch")
	SeveralDataDirs             = Restore.reason("SeveralDataDirs")
	NewerDataUnused             = Restore.reason("NewerDataUnused")
	RestoredWithDefaultIdentity = Restore.reason("RestoredWithDefaultIdentity")
	RestoredForeignData         = Restore.reason("RestoredForeignData")
	RevisionWentBack            = Restore.reason("RevisionWentBack")
	StaleCopy                   = Restore.reason("StaleCopy")
	StaleAfterRestore           = Restore.reason("StaleAfterRestore")

	MemberMismatch          = Membership.reason("MemberMismatch")
	MemberRemoved           = Membership.reason("MemberRemoved")
	MemberNotStarted        = Membership.reason("MemberNotStarted")
	StaleMember             = Membership.reason("StaleMember")
	ClusterSplit            = Membership.reason("ClusterSplit")
	ForceNewCluster         = Membership.reason("ForceNewCluster")
	MemberStoresDiffer      = Membership.reason("MemberStoresDiffer")
	MembersAndNodesDisagree = Membership.reason("MembersAndNodesDisagree")

	Killed           = Container.reason("Killed")
	Stopped          = Container.reason("Stopped")
	KubeletDown      = Container.reason("KubeletDown")
	RuntimeDown      = Container.reason("RuntimeDown")
	ImagePullFailed  = Container.reason("ImagePullFailed")
	StartFailed      = Container.reason("StartFailed")
	NameReserved     = Container.reason("NameReserved")
	AppArmorUnusable = Container.reason("AppArmorUnusable")
	StaleContainer   = Container.reason("StaleContainer")

	NameNotResolved  = Network.reason("NameNotResolved")
	ProxyFails       = Network.reason("ProxyFails")
	PacketsFiltered  = Network.reason("PacketsFiltered")
	HostNetworkWrong = Network.reason("HostNetworkWrong")
	NoBackend        = Network.reason("NoBackend")

	OpenFilesLimit = Limit.reason("OpenFilesLimit")
	ProcessLimit   = Limit.reason("ProcessLimit")
	InotifyLimit   = Limit.reason("InotifyLimit")

	ConnectionRefused     = Unavailable.reason("ConnectionRefused")
	HostUnreachable       = Unavailable.reason("HostUnreachable")
	DependencyUnavailable = Unavailable.reason("DependencyUnavailable")
	NetworkUnreachable    = Unavailable.reason("NetworkUnreachable")
	LeaseLost             = Unavailable.reason("LeaseLost")
	NoLeader              = Unavailable.reason("NoLeader")
	MembersDown           = Unavailable.reason("MembersDown")
	PeerUnreachable       = Unavailable.reason("PeerUnreachable")
	PeerSilent            = Unavailable.reason("PeerSilent")
	LeaderChurn           = Unavailable.reason("LeaderChurn")
	SlowRequests          = Unavailable.reason("SlowRequests")
	MemberLagging         = Unavailable.reason("MemberLagging")
	EndpointUnusable      = Unavailable.reason("EndpointUnusable")
	EndpointRefuses       = Unavailable.reason("EndpointRefuses")
	EndpointsDiffer       = Unavailable.reason("EndpointsDiffer")
	StatusStale           = Unavailable.reason("StatusStale")
	NodeStatusStale       = Unavailable.reason("NodeStatusStale")
	StuckTerminating      = Unavailable.reason("StuckTerminating")

	NodesNotReady = Unavailable.reason("NodesNotReady")
	DNSDown       = Unavailable.reason("DNSDown")
	ServicesStale = Unavailable.reason("ServicesStale")

	PodsNotCreated     = Outcome.reason("PodsNotCreated")
	PodsNotScheduled   = Outcome.reason("PodsNotScheduled")
	PodsNotStarted     = Outcome.reason("PodsNotStarted")
	PodNetworkNotReady = Outcome.reason("PodNetworkNotReady")
	NoPodRange         = Outcome.reason("NoPodRange")
	RequestsNotSigned  = Outcome.reason("RequestsNotSigned")
	TokensRefused      = Outcome.reason("TokensRefused")

	KeyRotated         = Procedure.reason("KeyRotated")
	CAReplaced         = Procedure.reason("CAReplaced")
	SecondInit         = Procedure.reason("SecondInit")
	ControlPlaneReset  = Procedure.reason("ControlPlaneReset")
	WorkerReset        = Procedure.reason("WorkerReset")
	NodeOfOldCluster   = Procedure.reason("NodeOfOldCluster")
	MemberNotAdded     = Procedure.reason("MemberNotAdded")
	NodeDeleted        = Procedure.reason("NodeDeleted")
	NodeLeftOver       = Procedure.reason("NodeLeftOver")
	RestoreUnfinished  = Procedure.reason("RestoreUnfinished")
	RecoveryUnfinished = Procedure.reason("RecoveryUnfinished")
	SetUpAlready       = Procedure.reason("SetUpAlready")

	ManifestDrift           = Posture.reason("ManifestDrift")
	OutdatedVersion         = Posture.reason("OutdatedVersion")
	RaftTimingInconsistent  = Posture.reason("RaftTimingInconsistent")
	SafeguardOff            = Posture.reason("SafeguardOff")
	NoRecentBackup          = Posture.reason("NoRecentBackup")
	FilesTooOpen            = Posture.reason("FilesTooOpen")
	WeakPKI                 = Posture.reason("WeakPKI")
	ClockNotSynchronized    = Posture.reason("ClockNotSynchronized")
	DiskNearlyFull          = Posture.reason("DiskNearlyFull")
	UndersizedHost          = Posture.reason("UndersizedHost")
	WebhookCanLockCluster   = Posture.reason("WebhookCanLockCluster")
	WebhookOnLeases         = Posture.reason("WebhookOnLeases")
	EncryptionConfigDiffers = Posture.reason("EncryptionConfigDiffers")
	NamespaceDeleted        = Posture.reason("NamespaceDeleted")
	UpgradeNote             = Posture.reason("UpgradeNote")
	EvidenceIncomplete      = Posture.reason("EvidenceIncomplete")
	SecretsInInput          = Posture.reason("SecretsInInput")

	SharedFailureDomain = Layout.reason("SharedFailureDomain")
	SingleControlPlane  = Layout.reason("SingleControlPlane")
)
