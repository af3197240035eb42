package defect

// A Step is a part of a procedure.
type Step int

// The steps. Those about a file, a directory, a Node or an etcd member have that as their target.
const (
	ReissueClients Step = iota
	ReissueKubelet
	PublishCA
	RenewTokens

	ResetNode
	JoinNode
	RegisterNode
	DeleteNode
	RemoveMember
	AddMember
	RestoreControlPlane

	UseRestoredData
	ReturnManifest
)

// Undone is a step that is still to do. Node is "" for the cluster.
type Undone struct {
	Step         Step
	Node, Target string
}

// Defects of procedures and changes.
type (
	// Unfinished is a procedure, with its remaining steps in their order.
	Unfinished struct{ Steps []Undone }
	// PlanUnfinished is a recovery plan that keeps components stopped.
	PlanUnfinished struct {
		Holds     []PlanHold
		DataMoved bool // on some node, so that there is no way back
	}
	// PlanHold is a manifest that a plan has moved away, or the drop-in with which it blocks a service.
	PlanHold struct{ Node, File string }
	// OnlyEncrypted is an encryption configuration whose Rules, by their index, have no identity provider for objects that need one.
	OnlyEncrypted struct {
		File  string
		Rules []int
	}
	// CAsDiffer is a CA that is not the same on all nodes.
	CAsDiffer struct {
		Undecided bool // nothing shows which one is right
	}
	// CAOverwritten is a ca.crt that is not the certificate of its key, which admin.conf still has.
	CAOverwritten struct{}
	// KeyReplaced is an encryption key that has the name of the one with which objects were stored, and another secret.
	KeyReplaced struct{ File string }
	// KeyMissing is an API server whose encryption configuration lacks the key of stored objects.
	KeyMissing struct {
		Node string
		File string // "" if it has no configuration
		// From is a node whose configuration reads all that is stored, and has every key of this one; "" if there is none.
		From, FromFile string
		// Loaded says that the API server runs since before File was written, and so may still have the key.
		Loaded bool
	}
	// SecondInit is a node that founded a cluster where it was meant to join one.
	SecondInit struct {
		Node string
		Join string // the address of a server of the older cluster; "" with kubeadm
	}
	// Renamed is a host that no longer has the name for which its kubelet's certificate was issued.
	Renamed struct{ Was, Is string }
	// ForeignKubelet is a kubelet with the credentials of another node.
	ForeignKubelet struct{ Of string }
	// OldEndpoint is kube-proxy's ConfigMap after the nodes were given another control plane endpoint.
	OldEndpoint struct{ Is string }
	// SharedAddress is one that several nodes advertise, each for itself.
	SharedAddress struct{ Address string }
	// NotSeenToEnd is a failure in an older bundle, of which the later ones say nothing.
	NotSeenToEnd struct{}
	// MinikubeFailed is a start of minikube that ended with an error.
	MinikubeFailed struct{}
	// TaskFailed is a playbook that stopped on a host.
	TaskFailed struct{ Host string }
	// Changed is a change that brought a failure about. Setting is "" for a whole file or object, and Was if it is not known.
	Changed struct {
		Node, Place, Setting, Was string
		Added, Deleted            bool
	}
)
