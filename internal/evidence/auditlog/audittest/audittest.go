// Package audittest writes audit logs for tests, as an API server does.
package audittest

import (
	"cmp"
	"fmt"
	"time"
)

// Start is the time from which a Line's times count.
var Start = time.Date(2026, 5, 12, 9, 30, 0, 0, time.UTC)

// A Line is one event about a ConfigMap. Its strings are put into JSON as they are.
type Line struct {
	ID       int
	At, Took time.Duration
	Stage    string // default ResponseComplete
	Verb     string // default get
	User     string // default alice
	URI      string
	Resource string // default configmaps
	Code     int    // default 200; none at RequestReceived
	More     string // further members, each with a comma before it
}

func (l Line) String() string {
	const stamp = "2006-01-02T15:04:05.000000Z"
	resource, status := cmp.Or(l.Resource, "configmaps"), fmt.Sprintf(`,"responseStatus":{"metadata":{},"code":%d}`, cmp.Or(l.Code, 200))
	if l.Stage == "RequestReceived" {
		status = ""
	}
	return fmt.Sprintf(`{"kind":"Event","apiVersion":"audit.k8s.io/v1","level":"Metadata","auditID":"%08x-3280-4e06-9900-e26a0b27d2c3","stage":"%s","requestURI":"%s","verb":"%s",`+
		`"user":{"username":"%s","groups":["ops","system:authenticated"],"extra":{"authentication.kubernetes.io/credential-id":["JTI=0b27d2c3-3280-4e06-9900-e26abf75db09"]}},`+
		`"sourceIPs":["10.0.0.7"],"userAgent":"kubectl/v1.34.3 (linux/amd64) kubernetes/df11db1","objectRef":{"resource":"%s","namespace":"shop","name":"o%d","apiVersion":"v1"}%s%s,`+
		`"requestReceivedTimestamp":"%s","stageTimestamp":"%s","annotations":{"authorization.k8s.io/decision":"allow","authorization.k8s.io/reason":"RBAC: allowed by ClusterRoleBinding \"ops\" of ClusterRole \"edit\" to Group \"ops\""}}`+"\n",
		l.ID, cmp.Or(l.Stage, "ResponseComplete"), cmp.Or(l.URI, fmt.Sprintf("/api/v1/namespaces/shop/%s/o%d", resource, l.ID)), cmp.Or(l.Verb, "get"),
		cmp.Or(l.User, "alice"), resource, l.ID, status, l.More, Start.Add(l.At).Format(stamp), Start.Add(l.At+l.Took).Format(stamp))
}

// Log returns lines as a log.
func Log(lines ...Line) string {
	var b []byte
	for _, l := range lines {
		b = append(b, l.String()...)
	}
	return string(b)
}
