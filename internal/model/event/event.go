// Package event names what a log line says has happened, as the reason of a Kubernetes Event does.
//
// A record in analyze/logs/signature/data gives its line an event, and rules ask for the event.
// Where the line's reason (package reason) and its program say enough, rules ask for those instead.
// The arguments that follow a description are those that every record of the event has.
package event

import "coldplane/report"

// These follow from a record's effect.
const (
	Ready    report.Reason = "Ready"    // the run has finished starting
	Stopping report.Reason = "Stopping" // it shuts down because it was told to
)

// The life of a process and of its machine.
const (
	Starting       report.Reason = "Starting"       // a program announces itself; etcd gives etcd-version and its flags
	SignalReceived report.Reason = "SignalReceived" // etcd was told to shut down (signal)
	CommandFailed  report.Reason = "CommandFailed"  // a Kubernetes program exits with an error (err)
	RuntimePanic   report.Reason = "RuntimePanic"   // the Go runtime stops the program (detail)
	StackPrinted   report.Reason = "StackPrinted"   // a stack trace begins
	UnitStarted    report.Reason = "UnitStarted"    // systemd has started a service (unit)
	UnitExited     report.Reason = "UnitExited"     // the main process of a systemd unit exited (code, status, unit)
	UnitFailed     report.Reason = "UnitFailed"     // systemd gives the result of a unit (result, unit)
	Booted         report.Reason = "Booted"         // the kernel starts (kernel)
	ShutDown       report.Reason = "ShutDown"       // systemd powers the machine off or reboots it
	RunsTalos      report.Reason = "RunsTalos"      // only Talos logs this
	OptionRejected report.Reason = "OptionRejected" // option is flag, gate or plugin
)

// The resources of a machine.
const (
	TimeQueryFailed   report.Reason = "TimeQueryFailed"  // an NTP server did not answer (error)
	ClockStepped      report.Reason = "ClockStepped"     // the clock jumped (offset)
	OOMKilled         report.Reason = "OOMKilled"        // the kernel killed a process (comm, pid)
	OOMConstraint     report.Reason = "OOMConstraint"    // it tells whose memory ran out for that kill (cgroup, comm, limited, pid)
	OOMLimit          report.Reason = "OOMLimit"         // a cgroup is at its limit, and a kill follows (limit)
	OOMKillerInvoked  report.Reason = "OOMKillerInvoked" // a process asked for memory that was not there (comm)
	NoSpaceLeft       report.Reason = "NoSpaceLeft"      // a call failed with ENOSPC
	OutOfDescriptors  report.Reason = "OutOfDescriptors" // a call failed with EMFILE
	LowOnDescriptors  report.Reason = "LowOnDescriptors" // etcd warns of its limit; the label is a sentence
	AddressInUse      report.Reason = "AddressInUse"     // a call failed with EADDRINUSE (addr)
	FileSystemError   report.Reason = "FileSystemError"  // a file system found an error on a device that it names (device, task)
	MountFailed       report.Reason = "MountFailed"      // systemd gave up on a file system (target)
	EmergencyMode     report.Reason = "EmergencyMode"    // the boot stopped before the services
	BootFinished      report.Reason = "BootFinished"
	UncleanShutdown   report.Reason = "UncleanShutdown"   // the journal was left open
	RemountedReadOnly report.Reason = "RemountedReadOnly" // a file system takes no more writes (device)
)

// Elections in etcd.
const (
	LeaderElected         report.Reason = "LeaderElected"         // a term has a leader (leader, term)
	LeadershipTransferred report.Reason = "LeadershipTransferred" // the leader handed over on purpose
	LeaderLost            report.Reason = "LeaderLost"            // a member stopped following its leader (term)
	ElectionStarted       report.Reason = "ElectionStarted"       // logged once per attempt (member, term)
	VoteRequested         report.Reason = "VoteRequested"         // a candidate asked a peer (logterm, peer, term)
	RefusedWithoutLeader  report.Reason = "RefusedWithoutLeader"  // a request failed because etcd has no leader
	Published             report.Reason = "Published"             // a starting member got its first write through raft (local-member-attributes, local-member-id)
	PublishFailed         report.Reason = "PublishFailed"         // that write timed out (error)
)

// The members of etcd.
const (
	MemberIdentified    report.Reason = "MemberIdentified"    // a starting member logs what its data says of the cluster
	VotersListed        report.Reason = "VotersListed"        // raft lists its configuration (learners, voters)
	MembersListed       report.Reason = "MembersListed"       // a joining k3s or RKE2 server lists the members (members, name, url)
	NotListed           report.Reason = "NotListed"           // such a server is not in the list (expected, members)
	PeerURLsListed      report.Reason = "PeerURLsListed"      // etcd gives the URLs of a peer
	PeerAdded           report.Reason = "PeerAdded"           // the member list grew
	PeerRemoved         report.Reason = "PeerRemoved"         // the member list shrank (removed-remote-peer-id, removed-remote-peer-urls)
	PeerPromoted        report.Reason = "PeerPromoted"        // a learner became a voter (promoted-member-id)
	SelfRemoved         report.Reason = "SelfRemoved"         // this member learns that it was removed
	NotInInitialCluster report.Reason = "NotInInitialCluster" // --initial-cluster lacks this member's name (error)
	TooManyLearners     report.Reason = "TooManyLearners"     // no further learner can be added
	LearnerNotReady     report.Reason = "LearnerNotReady"     // a learner cannot be promoted yet
	RefusedByLearner    report.Reason = "RefusedByLearner"    // a client asked a learner
)

// Connections.
const (
	PeerActive         report.Reason = "PeerActive"         // a peer can be reached (peer-id)
	PeerInactive       report.Reason = "PeerInactive"       // logged once when a peer is lost (error, peer-id)
	PeerUnhealthy      report.Reason = "PeerUnhealthy"      // repeated while a peer fails its probe (error, remote-peer-id, round-tripper-name, rtt)
	PeerStreamLost     report.Reason = "PeerStreamLost"     // one connection to a peer broke (local-member-id, remote-peer-id, stream-writer-type)
	ConnectionRejected report.Reason = "ConnectionRejected" // a handshake failed; port is peer, client or unknown (error, remote-addr)
	DialFailed         report.Reason = "DialFailed"         // a gRPC client got no TCP connection (addr, problem)
	TransportFailed    report.Reason = "TransportFailed"    // a gRPC client got no connection, for any reason (addr, err)
	TunnelConnected    report.Reason = "TunnelConnected"    // a k3s or RKE2 node reached a supervisor (url)
	VRRPStateChanged   report.Reason = "VRRPStateChanged"   // keepalived took or released an address (instance, state)
	VRRPStopped        report.Reason = "VRRPStopped"        // keepalived holds no address any more
	VIPAnnounced       report.Reason = "VIPAnnounced"       // kube-vip took an address (instance)
	VIPReleased        report.Reason = "VIPReleased"        // kube-vip holds no address any more
)

// The database of etcd.
const (
	RaftLogIsNew           report.Reason = "RaftLogIsNew"           // its term is still 1, as after a restore
	SnapshotSent           report.Reason = "SnapshotSent"           // a client saves a snapshot
	StoreOpened            report.Reason = "StoreOpened"            // gives the revision at startup (current-rev)
	IndexRestored          report.Reason = "IndexRestored"          // gives the consistent index at startup (index)
	DatabaseLocked         report.Reason = "DatabaseLocked"         // another process has the file (path)
	CrashedInPages         report.Reason = "CrashedInPages"         // a stack trace leads through bbolt
	StraySnapshotFile      report.Reason = "StraySnapshotFile"      // the snap directory has a file that etcd does not know (path)
	QuotaSet               report.Reason = "QuotaSet"               // gives the quota in effect (quota-name, quota-size, quota-size-bytes)
	QuotaReached           report.Reason = "QuotaReached"           // this member asks for the NOSPACE alarm (error, quota-size-bytes)
	NoSpaceListed          report.Reason = "NoSpaceListed"          // an answer lists that alarm
	RefusedForSpace        report.Reason = "RefusedForSpace"        // that alarm rejected a write
	RefusedAsCorrupt       report.Reason = "RefusedAsCorrupt"       // the CORRUPT alarm rejected a request
	AlarmRaised            report.Reason = "AlarmRaised"            // the cluster has a new alarm (alarm, from)
	AlarmDisarmed          report.Reason = "AlarmDisarmed"          // an alarm was taken back (alarm, from)
	HashDiffersAtStart     report.Reason = "HashDiffersAtStart"     // a starting member compared itself with a peer (local-member-hash, local-member-id, remote-peer-hash, remote-peer-id)
	Unhealthy              report.Reason = "Unhealthy"              // /health fails with an error (output, status-code)
	UnhealthyWithAlarm     report.Reason = "UnhealthyWithAlarm"     // it fails because of an alarm
	UnhealthyWithoutLeader report.Reason = "UnhealthyWithoutLeader" // it fails for lack of a leader
	Compacted              report.Reason = "Compacted"              // etcd dropped old revisions (compact-revision, current-db-size-bytes, current-db-size-in-use-bytes, took)
	CompactionFailed       report.Reason = "CompactionFailed"       // the API server could not compact etcd (endpoint, err)
	DefragStarted          report.Reason = "DefragStarted"          // the member stops answering
	DefragFinished         report.Reason = "DefragFinished"         // it answers again (current-db-size-bytes, current-db-size-in-use-bytes, took)
)

// Slow and large requests.
const (
	SlowSync         report.Reason = "SlowSync"         // a write to the WAL was slow (expected-duration, took)
	LateHeartbeat    report.Reason = "LateHeartbeat"    // the leader was late (exceeded-duration, expected-duration, heartbeat-interval, to)
	SlowApply        report.Reason = "SlowApply"        // a request to etcd was slow (error, prefix, response, took)
	SlowSQL          report.Reason = "SlowSQL"          // a query of kine was slow or blocked
	SQLiteMalformed  report.Reason = "SQLiteMalformed"  // kine's database file is damaged
	SlowAPIRequest   report.Reason = "SlowAPIRequest"   // a request to the API server was slow
	RequestTooLarge  report.Reason = "RequestTooLarge"  // etcd rejected an object
	ResponseTooLarge report.Reason = "ResponseTooLarge" // a list does not fit in a message (bytes)
	Answered429      report.Reason = "Answered429"      // the API server's access log has a rejected request
	WatchClosed      report.Reason = "WatchClosed"      // the API server gave up on watchers
)

// What the API server depends on.
const (
	EtcdTimedOut        report.Reason = "EtcdTimedOut"        // a request to etcd got no answer
	EtcdCheckFailed     report.Reason = "EtcdCheckFailed"     // the API server's health check of etcd fails
	StorageFailed       report.Reason = "StorageFailed"       // the API server's own reads, watches or writes fail
	WrongEncryptionKey  report.Reason = "WrongEncryptionKey"  // the key of its name does not decrypt a stored value
	DecryptionFailed    report.Reason = "DecryptionFailed"    // a stored value cannot be read
	KMSUnreachable      report.Reason = "KMSUnreachable"      // the plugin does not answer
	WebhookFailedOpen   report.Reason = "WebhookFailedOpen"   // the request was allowed (webhook)
	WebhookFailedClosed report.Reason = "WebhookFailedClosed" // the request was rejected (webhook)
	WebhookCallFailed   report.Reason = "WebhookCallFailed"   // the error as the client gets it (webhook)
	DiscoveryFailed     report.Reason = "DiscoveryFailed"     // an API group cannot be listed (groups)
)

// Credentials.
const (
	OutsideValidity       report.Reason = "OutsideValidity"       // a certificate that was presented has expired or is not yet valid (peer, when)
	VerificationFailed    report.Reason = "VerificationFailed"    // wrong is issuer or name (peer)
	OwnCertificateExpired report.Reason = "OwnCertificateExpired" // the kubelet's client certificate has expired
	RenewalFailed         report.Reason = "RenewalFailed"         // the kubelet gets no new one
	NoServingCertificate  report.Reason = "NoServingCertificate"  // the kubelet waits for one
	TokenOfAnotherKey     report.Reason = "TokenOfAnotherKey"     // it may be any client's
	TokenNotVerified      report.Reason = "TokenNotVerified"      // no key fits the signature of a token
	RequestForbidden      report.Reason = "RequestForbidden"      // authorization denied a program's request
	UserMissing           report.Reason = "UserMissing"           // a request to etcd names no user
	UserUnknown           report.Reason = "UserUnknown"           // it names one that etcd does not have (user-name)
)

// Leader leases.
const (
	LeaseAwaited       report.Reason = "LeaseAwaited"       // a candidate begins to wait (lock)
	LeaseAcquired      report.Reason = "LeaseAcquired"      // it is the leader (lock)
	LeaderObserved     report.Reason = "LeaderObserved"     // it sees a new leader
	LeaseReadFailed    report.Reason = "LeaseReadFailed"    // one read failed (err)
	LeaseUpdateFailed  report.Reason = "LeaseUpdateFailed"  // one write failed (err)
	LeaseNotRenewed    report.Reason = "LeaseNotRenewed"    // the deadline for renewal has passed (err, lock)
	ExitedWithoutLease report.Reason = "ExitedWithoutLease" // the former leader exits
)

// The kubelet and the container runtime.
const (
	NodeSyncFailed      report.Reason = "NodeSyncFailed"      // the kubelet cannot register, report or list
	Registered          report.Reason = "Registered"          // the kubelet has its Node
	NodeMissing         report.Reason = "NodeMissing"         // the API server says that the Node of a registered kubelet does not exist (name)
	PodSynced           report.Reason = "PodSynced"           // the kubelet works on a pod (pods, source)
	ManifestRejected    report.Reason = "ManifestRejected"    // a file cannot be decoded (err, path)
	ManifestsUnreadable report.Reason = "ManifestsUnreadable" // the directory is missing or cannot be read (path)
	ContainerUnhealthy  report.Reason = "ContainerUnhealthy"  // a probe failed
	RestartedByProbe    report.Reason = "RestartedByProbe"    // the liveness probe failed too often
	Killing             report.Reason = "Killing"             // the kubelet stops a container (container, span, times)
	BackOff             report.Reason = "BackOff"             // it waits before the next start
	SandboxChanged      report.Reason = "SandboxChanged"      // it recreates a sandbox (span, times)
	CreateFailed        report.Reason = "CreateFailed"        // the runtime cannot create a sandbox or container
	Listening           report.Reason = "Listening"           // the runtime serves at a socket (address)
	SandboxStarted      report.Reason = "SandboxStarted"      // (pod, uid, namespace, sandbox)
	ContainerCreated    report.Reason = "ContainerCreated"    // one of the control plane (container, id, and sandbox or pod)
	ContainerSignaled   report.Reason = "ContainerSignaled"   // the runtime was asked to stop it (id)
	ContainerExited     report.Reason = "ContainerExited"     // (id)
	ContainerReleased   report.Reason = "ContainerReleased"   // the kubelet has seen that it does not run (containerID)
	PodAdmitted         report.Reason = "PodAdmitted"         // one of the control plane is new to the kubelet (pod, uid)
	ContainerLost       report.Reason = "ContainerLost"       // the runtime starts without a container whose state it cannot load (error)
	ImageCollected      report.Reason = "ImageCollected"      // the kubelet removes an image to free disk space
	ImageDeleted        report.Reason = "ImageDeleted"        // the runtime has deleted an image (image)
	PullFailed          report.Reason = "PullFailed"          // an image cannot be pulled (err, pod)
	PullStalled         report.Reason = "PullStalled"         // a pull made no progress
	SandboxPullFailed   report.Reason = "SandboxPullFailed"   // the sandbox image cannot be pulled (image)
	ImageGCFailed       report.Reason = "ImageGCFailed"       // the kubelet cannot free disk space
	NodePressure        report.Reason = "NodePressure"        // a condition, taint or pod status tells of a shortage
	EvictionStarted     report.Reason = "EvictionStarted"     // the kubelet must reclaim a resource (resourceName)
	Evicted             report.Reason = "Evicted"             // it evicted or rejected a pod (nodeCondition, pod)
	CNILoadFailed       report.Reason = "CNILoadFailed"       // the runtime has no network configuration that works (error, removed)
	RuntimeStartFailed  report.Reason = "RuntimeStartFailed"  // the runtime does not start (error)
	CRIValidationFailed report.Reason = "CRIValidationFailed" // the first call to the runtime failed
	DockerUnreachable   report.Reason = "DockerUnreachable"   // a client cannot connect to Docker
	RuntimeUnreachable  report.Reason = "RuntimeUnreachable"  // nothing listens on the runtime's socket (unit)
	DriverFromRuntime   report.Reason = "DriverFromRuntime"   // the kubelet took the runtime's cgroup driver (cgroupDriver)
	RuntimeConfigured   report.Reason = "RuntimeConfigured"   // containerd states its configuration (systemd)
	DriverNotOffered    report.Reason = "DriverNotOffered"    // the runtime does not tell its driver
	DriverRejected      report.Reason = "DriverRejected"      // the kubelet refuses the runtime's driver (kubelet, runtime)
	CgroupPathRejected  report.Reason = "CgroupPathRejected"  // runc refuses a path of the other driver
)

// kubeadm.
const (
	KubeadmVersion         report.Reason = "KubeadmVersion"     // its own version (version)
	UpgradeTarget          report.Reason = "UpgradeTarget"      // the version that it upgrades to (version)
	UpgradeSucceeded       report.Reason = "UpgradeSucceeded"   // the upgrade is complete
	UpgradeRefused         report.Reason = "UpgradeRefused"     // check is skew, kubelets, config, health, backup or system
	RolledBack             report.Reason = "RolledBack"         // a new component did not come up
	StaticPodUnchanged     report.Reason = "StaticPodUnchanged" // the kubelet did not take a new manifest
	AdminKubeconfigMissing report.Reason = "AdminKubeconfigMissing"
	GaveUp                 report.Reason = "GaveUp"               // the line before is the error that it ends with
	SetUpSucceeded         report.Reason = "SetUpSucceeded"       // an init or a join has got past its wait for the kubelet
	PhaseFailed            report.Reason = "PhaseFailed"          // it exits with an error
	PhaseSkipped           report.Reason = "PhaseSkipped"         // it had nothing to do in a phase
	WaitTimedOut           report.Reason = "WaitTimedOut"         // for is kubelet or component
	EtcdClusterUnhealthy   report.Reason = "EtcdClusterUnhealthy" // its check of etcd failed
	EtcdStatusFailed       report.Reason = "EtcdStatusFailed"     // one member did not answer (peer)
	ResetRemovesMember     report.Reason = "ResetRemovesMember"   // a reset takes this node out of etcd
)

// Events of kubectl.
const (
	KubeconfigRejected report.Reason = "KubeconfigRejected" // its CA did not sign the server's certificate
	LoginRejected      report.Reason = "LoginRejected"      // the server does not accept its credential
)
