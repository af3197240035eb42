package activity

import (
	"fmt"
	"net/http"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore"
	"coldplane/bundle"
	"coldplane/internal/evidence/auditlog"
	"coldplane/internal/model/audittrail"
	"coldplane/report"
)

// maxName bounds each string that is kept of a request. Valid object names are no longer.
const maxName = 253

// An Operation is what a request did to an object in etcd.
type Operation int

// The operations.
const (
	none Operation = iota
	Created
	Updated
	Deleted
)

// A Request is the part of an audit event that a summary keeps.
type Request struct {
	Client
	Time      time.Time
	Operation Operation
	Object    report.ObjectRef
	Ref       bundle.Ref

	answered                                      time.Time
	verb, group, version, removedRelease, address string
	code                                          int
}

// operationOf returns none for reads, dry runs and requests that failed.
func operationOf(e *auditlog.Event) Operation {
	if !e.Succeeded() || e.DryRun || e.Resource == "" {
		return none
	}
	switch e.Verb {
	case "create", "update", "patch":
		switch {
		case e.Subresource == "" && (e.Verb == "create" || e.Code == http.StatusCreated): // server-side apply is a patch
			return Created
		case e.Subresource == "", e.Subresource == "status", e.Subresource == "scale":
			return Updated
		}
	case "delete", "deletecollection":
		if e.Subresource == "" {
			return Deleted
		}
	}
	return none
}

// requestOf shares its strings with the event. Use clone to keep it.
func requestOf(e *audittrail.Request, op Operation) Request {
	agent, _, _ := strings.Cut(e.UserAgent, " ")
	r := Request{
		Client: Client{User: e.User, Impersonated: e.Impersonated, Agent: agent},
		Time:   e.Time, answered: e.StageTime, Operation: op, Ref: e.Ref(),
		Object: report.ObjectRef{Resource: resourceName(e.Group, e.Resource), Namespace: e.Namespace, Name: e.Name},
		verb:   e.Verb, group: e.Group, version: e.Version, removedRelease: e.RemovedRelease, code: e.Code,
	}
	if r.Object.Resource == namespaces {
		r.Object.Namespace = ""
	}
	if n := len(e.SourceIPs); n > 0 {
		r.address = e.SourceIPs[n-1] // a client can forge the others
	}
	for _, s := range r.texts() {
		*s = clip(*s)
	}
	return r
}

func clip(s string) string { return s[:min(len(s), maxName)] }

func (r *Request) texts() [11]*string {
	return [...]*string{&r.User, &r.Impersonated, &r.Agent, &r.Object.Resource, &r.Object.Namespace, &r.Object.Name,
		&r.verb, &r.group, &r.version, &r.removedRelease, &r.address}
}

// clone returns a copy that does not keep the rest of the event in memory.
func (r Request) clone() Request {
	for _, s := range r.texts() {
		*s = strings.Clone(*s)
	}
	return r
}

// Evidence points at the request's line.
func (r *Request) Evidence() analyze.Evidence {
	text := fmt.Sprintf("%s %s by %s, status %d", r.verb, strings.TrimSpace(r.Object.Resource+" "+r.name()), r.Describe(), r.code)
	if r.address != "" {
		text += ", from " + r.address
	}
	return analyze.Context(r.Ref, text)
}

// name is the object's name with its namespace.
func (r *Request) name() string { return strings.Trim(r.Object.Namespace+"/"+r.Object.Name, "/") }

// ObjectsOf refers to the objects of a type, which is named as in etcd's keys.
func ObjectsOf(typ string) report.ObjectRef {
	group, _, _ := strings.Cut(typ, "/")
	return report.ObjectRef{Resource: resourceName(group, etcdstore.Resource(typ))}
}

// resourceName leaves out the groups of Kubernetes itself, as most keys in etcd do.
func resourceName(group, resource string) string {
	if builtinGroup(group) {
		return resource
	}
	return resource + "." + group
}

func builtinGroup(group string) bool {
	return !strings.Contains(group, ".") || strings.HasSuffix(group, ".k8s.io")
}
