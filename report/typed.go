package report

import "time"

// A FindingKind says what part a finding can play in an incident.
type FindingKind string

// Kinds of findings.
const (
	// Fault is something that is wrong now and names what to change.
	Fault FindingKind = "fault"
	// Symptom is a failure that was observed. Its cause may be another finding.
	Symptom FindingKind = "symptom"
	// Risk does no harm yet: an old version, drift, no backup, an expiry next month.
	Risk FindingKind = "risk"
)

// A Reason is the stable CamelCase name of what is wrong, such as ConnectionRefused.
type Reason string

// A ComponentName is the part of a cluster that a finding is about, such as kube-apiserver.
type ComponentName string

// Args are the named values that a finding is about.
type Args struct {
	Flag     string    `json:"flag,omitempty"`    // without dashes
	Path     string    `json:"path,omitempty"`    // of a file on the node
	Address  string    `json:"address,omitempty"` // host or host:port
	Member   string    `json:"member,omitempty"`  // name of an etcd member or of its node
	Object   string    `json:"object,omitempty"`  // name of a Kubernetes object
	Expires  time.Time `json:"expires,omitzero"`  // of a certificate
	BackedUp time.Time `json:"backedUp,omitzero"` // the last write in a backup that can be restored

	MemberID    string `json:"memberID,omitempty"`    // of an etcd member, as etcdctl writes it
	Resource    string `json:"resource,omitempty"`    // an object as kubectl names it: KIND/NAME
	Namespace   string `json:"namespace,omitempty"`   // of Resource
	StoppedUnit string `json:"stoppedUnit,omitempty"` // a systemd unit that was stopped without an error
	Change      Change `json:"change,omitzero"`       // the edit that fixes it, where the evidence shows one

	About ObjectRef `json:"about,omitzero"`  // what to look up in the audit log
	Actor string    `json:"actor,omitempty"` // the user who wrote or deleted it, according to the audit log
}

// An ObjectRef names a Kubernetes object or, without a Name, the objects of a resource type.
type ObjectRef struct {
	Resource  string `json:"resource"` // plural; that of a custom resource ends in .GROUP
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name,omitempty"`
}

// An IncidentState says whether something is failing.
type IncidentState string

// States of an incident.
const (
	IncidentOngoing IncidentState = "ongoing"
	IncidentEnded   IncidentState = "ended"
	IncidentNone    IncidentState = "none"    // components were seen working
	IncidentUnknown IncidentState = "unknown" // no evidence of their state
)
