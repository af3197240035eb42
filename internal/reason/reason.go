// Package reason names what findings and log signatures say is wrong.
//
// The set is open: a rule may give a reason of its own. A reason that is listed here
// has a class, which decides what it can explain and what can explain it.
package reason

import "coldplane/report"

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
	Quota         Class = "quota"       // etcd's space quota
	Data          Class = "data"        // damaged, lost or diverged etcd data
	Membership    Class = "membership"  // etcd's member list
	Container     Class = "container"   // the runtime or kubelet does not keep a container running
	Unavailable   Class = "unavailable" // a dependency does not answer
)

var classes = map[report.Reason]Class{}

// ClassOf returns the class of a reason.
func ClassOf(r report.Reason) Class { return classes[r] }

// Known reports whether a reason is listed here.
func Known(r report.Reason) bool {
	_, ok := classes[r]
	return ok
}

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

	UnknownFlag       = Config.reason("UnknownFlag")
	InvalidFlagValue  = Config.reason("InvalidFlagValue")
	MissingFlag       = Config.reason("MissingFlag")
	InvalidConfigFile = Config.reason("InvalidConfigFile")
	FileUnreadable    = Config.reason("FileUnreadable")
	FunctionDisabled  = Config.reason("FunctionDisabled")
	WrongEtcdPrefix   = Config.reason("WrongEtcdPrefix")

	CircularDependency = Config.reason("CircularDependency")

	VersionMismatch   = Version.reason("VersionMismatch")
	WrongArchitecture = Version.reason("WrongArchitecture")

	PortInUse = Port.reason("PortInUse")

	AddressNotAvailable = Identity.reason("AddressNotAvailable")

	CertificateExpired = Credential.reason("CertificateExpired")
	TLSHandshakeFailed = Credential.reason("TLSHandshakeFailed")
	Unauthorized       = Credential.reason("Unauthorized")

	Forbidden = Authorization.reason("Forbidden")

	OutOfMemory = Memory.reason("OutOfMemory")

	DiskFull = DiskSpace.reason("DiskFull")

	DataCorrupt     = Data.reason("DataCorrupt")
	RaftLogBehind   = Data.reason("RaftLogBehind")
	DataWriteFailed = Data.reason("DataWriteFailed")

	MemberMismatch = Membership.reason("MemberMismatch")
	MemberRemoved  = Membership.reason("MemberRemoved")

	Killed  = Container.reason("Killed")
	Stopped = Container.reason("Stopped")

	ConnectionRefused     = Unavailable.reason("ConnectionRefused")
	DependencyUnavailable = Unavailable.reason("DependencyUnavailable")
	NetworkUnreachable    = Unavailable.reason("NetworkUnreachable")
	LeaseLost             = Unavailable.reason("LeaseLost")
)
