// Package auditlog reads the API server's audit log: JSON lines of audit.k8s.io Events.
// It decodes the metadata of a request and keeps nothing of its bodies.
//
//	stats, err := auditlog.Scan(ctx, r, func(e *auditlog.Event) bool { ...; return true })
//
// Scan gives one Event for each line, so up to three for a request. Requests reduces them
// to one. To read all logs of a node, use package audittrail.
package auditlog

import "time"

// The stages at which the API server logs a request.
const (
	RequestReceived  = "RequestReceived"
	ResponseStarted  = "ResponseStarted" // only of long-running requests, such as a watch
	ResponseComplete = "ResponseComplete"
	Panic            = "Panic"
)

// An Event is the metadata of one stage of a request. Its strings come from the input:
// they are limited in length, and must be escaped where they are shown.
type Event struct {
	Time      time.Time // when the request was received; UTC, never zero
	StageTime time.Time // when it reached Stage; Time if the line does not say
	ID        string    // a client can choose it
	Stage     string
	Verb      string // get, list, watch, create, update, patch, delete, deletecollection
	URI       string // its query may hold secrets: show SafeURI

	User         string
	Groups       []string // shared between events: do not change it
	Impersonated string   // the user that User acted as, or ""
	UserAgent    string
	SourceIPs    []string // forwarding headers first, the peer's address last; shared like Groups

	// The object. All are empty for a path such as /readyz, and Group is for the core API.
	// The API server logs a Namespace object's own name as its Namespace, too.
	Group, Version, Resource, Subresource, Namespace, Name string

	Code           int    // HTTP status; 0 before there is a response
	DryRun         bool   // nothing was stored; of a delete, known only if the policy logs bodies
	Decision       string // of the authorizer: "allow", "forbid" or ""
	Deprecated     bool   // the annotation k8s.io/deprecated
	RemovedRelease string // the annotation k8s.io/removed-release, such as "1.32"

	Line int // 1-based
	File int // for the caller, to tell several files apart; Scan leaves it 0
}

// Succeeded reports whether the server answered with a 2xx status.
func (e *Event) Succeeded() bool { return e.Code/100 == 2 }

// Deletes reports whether the request is for a deletion. kubectl drain deletes a pod by creating its eviction.
func (e *Event) Deletes() bool {
	return e.Verb == "delete" || e.Verb == "deletecollection" || e.Verb == "create" && e.Resource == "pods" && e.Subresource == "eviction"
}

// Size estimates the memory that keeping the event takes, in bytes.
func (e *Event) Size() int {
	n := 400
	for _, s := range e.texts() {
		n += len(*s)
	}
	for _, list := range [][]string{e.Groups, e.SourceIPs} {
		for _, s := range list {
			n += 16 + len(s)
		}
	}
	return n
}

// Indexes of texts.
const (
	fID = iota
	fStage
	fVerb
	fURI
	fUser
	fImpersonated
	fUserAgent
	fGroup
	fVersion
	fResource
	fSubresource
	fNamespace
	fName
	fDecision
	fRemovedRelease
	numTexts
)

// texts returns the string fields.
func (e *Event) texts() [numTexts]*string {
	return [...]*string{&e.ID, &e.Stage, &e.Verb, &e.URI, &e.User, &e.Impersonated, &e.UserAgent,
		&e.Group, &e.Version, &e.Resource, &e.Subresource, &e.Namespace, &e.Name, &e.Decision, &e.RemovedRelease}
}
