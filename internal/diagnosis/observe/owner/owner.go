// Package owner tells whose failure a log line reports.
//
// A program logs for others too: the kubelet and the runtime for pods, controllers for the objects
// that they reconcile, and servers for their clients and for the extensions that they call. What a
// line is about decides. The wording of its error does not.
package owner

import (
	"bytes"
	"slices"

	"coldplane/analyze/logs/logline"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/text/lazyregexp"
)

// An Owner is who fails when an error is logged. Its text appears in reports.
type Owner string

// The owners.
const (
	Own       Owner = ""          // the program itself, or a pod of the control plane
	Workload  Owner = "workload"  // any other pod or object
	Client    Owner = "client"    // a caller that a server turned away or lost
	Webhook   Owner = "webhook"   // for admission or conversion
	Extension Owner = "extension" // an aggregated API
)

// roles say for whom each program logs. Where the writer of a line is not known, all that it may be are asked.
var roles = []struct {
	by    signature.Emitter
	owner Owner
	about func(line) bool
}{
	{signature.Etcd | kubernetes, Client, aboutCaller},
	{signature.APIServer | controllers, Webhook, aboutWebhook},
	{signature.APIServer | controllers, Extension, aboutExtension},
	{signature.Kubelet | signature.Containerd, Workload, aboutPod},
	{controllers, Workload, aboutObject},
}

const (
	controllers = signature.ControllerManager | signature.Scheduler
	kubernetes  = signature.APIServer | controllers | signature.Kubelet
)

// A line is one of a node's log.
type line struct {
	*logline.Line
	node string // "" if its name is not known
}

// Of returns the owner of a line that one of some programs wrote on a node, whose name may be "".
func Of(by signature.Emitter, node string, l *logline.Line) Owner {
	if mayBeLastWords(l) || aboutLease(l) {
		return Own
	}
	for _, role := range roles {
		if role.by&by != 0 && role.about(line{l, node}) {
			return role.owner
		}
	}
	return Own
}

// mayBeLastWords reports a fatal line, or one that no logger wrote. What a program exits with is its own.
func mayBeLastWords(l *logline.Line) bool {
	return l.Level == 'F' || l.Level == 0 || has(l.Message, "command failed", "Failed to run kubelet", "Failed to start ContainerManager")
}

func has(text []byte, words ...string) bool {
	return slices.ContainsFunc(words, func(w string) bool { return bytes.Contains(text, []byte(w)) })
}

// source reports whether a line was logged in one of some files.
func source(l *logline.Line, files ...string) bool {
	file, _, _ := bytes.Cut(l.Caller, []byte(":"))
	return slices.Contains(files, string(file))
}

// aboutCaller reports an incoming connection, request or stream that failed. etcd's peers are no callers.
func aboutCaller(l line) bool {
	if bytes.HasPrefix(l.Message, []byte("rejected connection")) {
		return has(l.Message, "client endpoint")
	}
	serves := source(l.Line, "authentication.go", "upgradeaware.go", "conn.go", "websocket.go", "httpstream.go") && !ownRequestFails(l.Line)
	return serves || has(l.Message, "TLS handshake error from ", "Unable to authenticate the request", "error reading preface from client")
}

// groupVersion is an API with a domain in its group, as an APIService or a path names it.
var groupVersion = lazyregexp.New(`\bv\d\w*\.[a-z0-9-]+\.[a-z0-9.-]*[a-z]\b|metrics\.k8s\.io`)

// aboutLease reports a failure of leader election, which is the program's own whoever refuses it.
func aboutLease(l *logline.Line) bool {
	return source(l, "leaderelection.go") || has(l.Message, " lease", "update lock", "resource lock", "leader election")
}

func aboutWebhook(l line) bool {
	return has(l.Body, "calling webhook", "conversion webhook", "admission webhook")
}

// aboutExtension reports a call to an API that the cluster's users have added.
func aboutExtension(l line) bool {
	namesAPIService := has(l.Body, " failed with", "metrics.k8s.io") && groupVersion.Match(l.Body)
	return namesAPIService || has(l.Body, "APIService", "OpenAPI", "GroupVersion discovery", ".svc:") ||
		source(l.Line, "handler_proxy.go", "available_controller.go", "remote_available_controller.go")
}

// apiFails finds a request of the program itself that did not reach the API, or that the API would
// refuse or fail whatever its object.
var apiFails = lazyregexp.New(`(?:Get|Post|Put|Patch|Delete) \\*"?https://[^/ ]+/apis?/|: Unauthorized|="Unauthorized|provide credentials|User \\*"system:anonymous|etcdserver: `)

// ownRequestFails reports apiFails, unless the error is passed on from a plugin or a probe.
func ownRequestFails(l *logline.Line) bool {
	return has(l.Body, "/api", "Unauthorized", "credentials", "anonymous", "etcdserver") && !relayed(l) && apiFails.Match(l.Body)
}

// relayed reports an error that the runtime, a plugin or a probe has answered with.
func relayed(l *logline.Line) bool {
	return has(l.Body, "Probe failed", "code = Unknown", "code = NotFound", "code = Internal", "ErrImagePull", "plugin type=")
}

// objectKey finds NAMESPACE/NAME, or a field or phrase with a namespace.
var objectKey = lazyregexp.New(`(?:["\[{ ]|[A-Z]\w+/)[a-z][a-z0-9-]+/[a-z][a-z0-9.-]*[a-z0-9](?:["\\\]}:,]| failed| with)|\bnamespace(?:=|: | \\*"| [a-z0-9-]+ (?:failed|because))`)

// aboutObject reports a controller's failure with one of the objects that it reconciles.
func aboutObject(l line) bool {
	ofItself := source(l.Line, "reflector.go", "controllermanager.go") || has(l.Body, "kube-system", "system:kube-", "system:node", "kube-node-lease")
	return l.Format != logline.Zap && l.Format != logline.Logfmt && !ofItself && objectKey.Match(l.Body) && !ownRequestFails(l.Line)
}
