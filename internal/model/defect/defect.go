// Package defect describes how something that a component needs is broken. A defect holds facts
// and no advice: package remedy puts it into words, and package recovery into a plan.
//
// A finding has at most one, in its field Defect.
package defect

import (
	"coldplane/analyze/endpoint"
	"coldplane/bundle"
	"coldplane/internal/model/config"
	"coldplane/internal/model/syserr"
	"coldplane/report"
)

// Defects of files and directories. A Path is on the host.
type (
	// FileLost is a file that is absent or empty, or has a directory in its place.
	FileLost struct {
		Path      string
		Directory bool
	}
	// NotMounted is a path that a pod names and no volume provides.
	NotMounted struct {
		Path     string
		Manifest bundle.Ref
	}
	// WrongHostPath is a volume that brings another directory of the host into a pod than MountPath.
	WrongHostPath struct {
		Volume, MountPath string
		Manifest          bundle.Ref
	}
	ReadOnlyMount struct {
		MountPath string
		Manifest  bundle.Ref
	}
	ReadOnlyFileSystem struct{ Path string }
	// Full is a file system without free blocks or inodes.
	Full struct {
		MountPoint string
		Inodes     bool
	}
	// FullWithData is a full disk on a node that has etcd's data or a backup of it.
	FullWithData struct {
		Disk   any    // a Full, a LowSpace or SomeDiskFull
		Keep   string // the snapshots and directories that must survive the cleanup, as a list; may be ""
		Damage string // the rule of a finding that etcd's data is damaged or gone, or ""
	}
	// Forbidden is a path whose owner or mode keeps a component out.
	Forbidden struct {
		Path string
		By   report.ComponentName
		User *config.Setting // runAsUser or a unit's User; nil for root
	}
	// Denied is a path that SELinux or AppArmor keeps from a component.
	Denied struct{ Path, Module string }
	// StrayKey is a service account key that some API server does not accept.
	StrayKey struct{ Private, Public string }
)

// Defects of a process and its start.
type (
	Paused struct {
		Of  report.ComponentName
		PID int
	}
	// StrayProcess is one of a static pod's program that the runtime does not list, and that holds the pod's port.
	StrayProcess struct {
		Of   report.ComponentName
		Port int
	}
	// OlderTwin is a container of an earlier pod that still holds the port of a component.
	OlderTwin struct{ Of report.ComponentName }
	// Limit is a resource that a component has run out of.
	Limit struct {
		Of       report.ComponentName
		Resource syserr.Step     // Memory, OpenFiles, Processes or Watches
		Setting  *config.Setting // nil if none is known
		Lowered  bool            // the process has a lower limit than it was started with
	}
	// Probe is one that fails although its component works.
	Probe struct {
		Of       report.ComponentName
		Name     string       // such as livenessProbe
		Listener endpoint.URL // that it should ask; zero if it does
		Astray   bool         // it asks for a page that is no health endpoint
		Manifest bundle.Ref
	}
	// Image is a static pod's that cannot be pulled.
	Image struct {
		Of         report.ComponentName // "" if it is not known
		AlwaysPull bool
		Collected  bool // the kubelet deleted it to free disk space
		Manifest   bundle.Ref
	}
	SandboxImage struct {
		Setting   *config.Setting // nil for the runtime's default
		Key       string          // the setting's name in this runtime's configuration, if that is known
		Collected bool            // as for an Image
	}
	// RuntimeSetting is one with which the runtime starts no container, or does not load its CRI plugin.
	RuntimeSetting struct{ Setting *config.Setting } // nil if the error names none
	CRIDisabled    struct{ File bundle.Ref }
	// CgroupDrivers are two that differ.
	CgroupDrivers struct {
		Runtime string // its driver; the kubelet has the other
		Docker  bool
	}
	// StartFails is any other error with which the runtime does not start a pod.
	StartFails struct{ Error syserr.Error }
)

// Defects of connections.
type (
	// Proxied is a connection that goes through a proxy which does not pass it on.
	Proxied struct {
		Of   report.ComponentName
		Host string
	}
	// NameLost is a name that does not resolve.
	NameLost struct {
		Name     string
		Resolver string // the DNS server that does not answer, or ""
		Stub     bool   // the query failed at systemd-resolved, which only passes it on
	}
	// Filtered is an address that packets do not reach.
	Filtered struct {
		Address string
		Chain   string // "" if the rule is not known
		Manager string // "ufw" or "firewalld" if the rules are theirs
		Replies bool   // the rule stops the packets that come back
		// Node has the rule, and Client is the node whose connection fails. Either may be "".
		Node, Client string
		Peers        []string // the addresses that need the port; nil if more than the control plane does
	}
	// DeniedOperation is a connection that SELinux or AppArmor keeps a program from making.
	DeniedOperation struct{ Module, Program, Operation string }
	// WrongAddress is a client that dials one address while its provider listens at another.
	WrongAddress struct {
		Client          report.ComponentName
		Dialed, Listens string
		Provider        *config.Setting // that sets Listens; nil for a default
		// OnlyOn names the provider's node, if that is another one and Listens is on its loopback interface.
		OnlyOn string
	}
	// FrontDown is a load balancer or virtual IP that fails in front of an API server that works.
	FrontDown struct{ Address string }
	// WebhookDown is a server in kube-apiserver's own configuration that does not answer.
	WebhookDown struct{ Address string }
)

// Defects of requests.
type (
	// Policy is a ValidatingAdmissionPolicy that denies the control plane's writes. Binding is "" if it is not known.
	Policy struct{ Name, Binding string }
	// Quota is a ResourceQuota, with those of its limits that refuse the request.
	Quota struct {
		Namespace, Name string
		Limits          []string
	}
	AdmissionWebhook     struct{ Name string }
	AuthorizationWebhook struct{ File string }
	FlowSchema           struct{ Name string }
	// BindingLost is a ClusterRoleBinding that kubeadm creates.
	BindingLost struct{ Name string }
	// DefaultLost is a role or a binding that kube-apiserver creates when it starts.
	DefaultLost struct{ Name string }
	// APIService is an aggregated API without a backend.
	APIService struct {
		Name, Namespace string
		ServiceGone     bool
	}
	// PendingCSRs are kubelets' requests for certificates that nobody approves.
	PendingCSRs struct{ Names []string }
)

// OfNeed reports whether a defect is one of those above: the step at which a need fails. Any other
// is a rule's view from farther away, and gives way to the cause of the need.
func OfNeed(d any) bool {
	switch d.(type) {
	case FileLost, NotMounted, WrongHostPath, ReadOnlyMount, ReadOnlyFileSystem, Full, Forbidden, Denied, StrayKey,
		Paused, Limit, Probe, Image, SandboxImage, RuntimeSetting, CRIDisabled, CgroupDrivers, StartFails,
		Proxied, NameLost, Filtered, DeniedOperation, WrongAddress, FrontDown, WebhookDown,
		Policy, Quota, AdmissionWebhook, AuthorizationWebhook, FlowSchema, BindingLost, DefaultLost, APIService, PendingCSRs:
		return true
	}
	return false
}
