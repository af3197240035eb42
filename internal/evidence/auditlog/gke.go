package auditlog

import (
	"cmp"
	"encoding/json"
	"strings"
)

// A gkeEntry is a request as Google's Cloud Audit Logs keep it.
type gkeEntry struct {
	InsertID, Timestamp string
	Labels              map[string]string // the annotations
	Operation           struct{ ID string }
	ProtoPayload        struct {
		ServiceName        string
		MethodName         string // io.k8s.core.v1.pods.eviction.create
		ResourceName       string // core/v1/namespaces/shop/pods/web/eviction
		AuthenticationInfo struct{ PrincipalEmail string }
		RequestMetadata    struct{ CallerIP, CallerSuppliedUserAgent string }
		Request            json.RawMessage
		Status             struct{ Code int }
	}
}

// httpStatus has the HTTP status of each google.rpc.Code.
var httpStatus = [...]int{200, 499, 500, 400, 504, 404, 409, 403, 429, 400, 409, 400, 501, 500, 503, 500, 401}

// fromGKE returns an entry as an event of Kubernetes, and nil for that of another service.
// One that does not decode is returned as it is.
func fromGKE(text []byte) []byte {
	var entry gkeEntry
	if json.Unmarshal(text, &entry) != nil {
		return text
	}
	p := &entry.ProtoPayload
	if p.ServiceName != "k8s.io" {
		return nil
	}
	code := 500
	if uint(p.Status.Code) < uint(len(httpStatus)) {
		code = httpStatus[p.Status.Code]
	}
	uri, object := gkeObject(p.ResourceName, p.MethodName)
	event, _ := json.Marshal(map[string]any{ // of what has just been decoded
		eventKey: cmp.Or(entry.Operation.ID, entry.InsertID), "stage": ResponseComplete, "requestReceivedTimestamp": entry.Timestamp,
		"verb": p.MethodName[strings.LastIndexByte(p.MethodName, '.')+1:], "requestURI": uri, "objectRef": object, "requestObject": p.Request,
		"user": map[string]string{"username": p.AuthenticationInfo.PrincipalEmail}, "userAgent": p.RequestMetadata.CallerSuppliedUserAgent,
		"sourceIPs": strings.Fields(p.RequestMetadata.CallerIP), "responseStatus": map[string]int{"code": code}, "annotations": entry.Labels,
	})
	return event
}

// gkeObject returns the URI and the objectRef of a resourceName.
func gkeObject(name, method string) (uri string, object map[string]string) {
	parts := strings.Split(name, "/")
	if len(parts) < 3 || !strings.Contains(method, "."+parts[1]+".") { // such as readyz
		return "/" + name, nil
	}
	uri, object = "/apis/"+name, map[string]string{"apiGroup": parts[0], "apiVersion": parts[1]}
	if parts[0] == "core" {
		uri, object["apiGroup"] = "/api"+strings.TrimPrefix(name, "core"), ""
	}
	if parts = parts[2:]; len(parts) > 1 && parts[0] == "namespaces" {
		if object["namespace"] = parts[1]; len(parts) > 2 && parts[2] != "status" && parts[2] != "finalize" {
			parts = parts[2:]
		}
	}
	for i, field := range []string{"resource", "name", "subresource"}[:min(len(parts), 3)] {
		object[field] = parts[i]
	}
	return uri, object
}
