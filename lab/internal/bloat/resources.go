package bloat

import (
	"path"
	"strings"
)

// A resource is a type of object, with a template in which NAME, SPACE and PAD are replaced.
type resource struct {
	api, stored, kind string // its URL prefix, and its type in etcd's keys
	clusterScoped     bool
	template          string
}

const (
	named     = `"metadata":{"name":"NAME"}`
	annotated = `"metadata":{"name":"NAME","annotations":{"pad":"PAD"}}`
	container = `"containers":[{"name":"a","image":"a"}]`
)

var (
	configMaps = resource{"/api/v1", "configmaps", "ConfigMap", false, `{` + named + `,"data":{"pad":"PAD"}}`}
	secrets    = resource{"/api/v1", "secrets", "Secret", false, `{` + named + `,"stringData":{"pad":"PAD"}}`}
	events     = resource{"/api/v1", "events", "Event", false,
		`{` + named + `,"involvedObject":{"kind":"Pod","namespace":"SPACE","name":"a"},"type":"Normal","reason":"Scanned","message":"PAD"}`}
	jobs = resource{"/apis/batch/v1", "jobs", "Job", false,
		`{` + annotated + `,"spec":{"suspend":true,"template":{"spec":{"restartPolicy":"Never",` + container + `}}}}`}
	deployments = resource{"/apis/apps/v1", "deployments", "Deployment", false,
		`{` + annotated + `,"spec":{"paused":true,"replicas":0,"selector":{"matchLabels":{"a":"NAME"}},"template":{"metadata":{"labels":{"a":"NAME"}},"spec":{` + container + `}}}}`}
	clusterRoles = resource{"/apis/rbac.authorization.k8s.io/v1", "clusterroles", "ClusterRole", true, `{` + annotated + `}`}
	reports      = resource{"/apis/lab.test/v1", "lab.test/reports", "Report", false, `{"apiVersion":"lab.test/v1","kind":"Report",` + named + `,"spec":{"pad":"PAD"}}`}

	namespaces  = resource{"/api/v1", "namespaces", "Namespace", true, `{` + named + `}`}
	definitions = resource{"/apis/apiextensions.k8s.io/v1", "customresourcedefinitions", "CustomResourceDefinition", true,
		`{` + named + `,"spec":{"group":"lab.test","scope":"Namespaced","names":{"plural":"reports","kind":"Report"},"versions":[{"name":"v1","served":true,"storage":true,` +
			`"subresources":{"status":{}},"schema":{"openAPIV3Schema":{"type":"object","x-kubernetes-preserve-unknown-fields":true}}}]}}`}
)

func (r resource) collection(namespace string) string {
	if r.clusterScoped {
		return path.Join(r.api, path.Base(r.stored))
	}
	return path.Join(r.api, "namespaces", namespace, path.Base(r.stored))
}

// object returns JSON that is padded to a size.
func (r resource) object(namespace, name string, size int) string {
	text := strings.NewReplacer("NAME", name, "SPACE", namespace).Replace(r.template)
	return strings.Replace(text, "PAD", strings.Repeat("p", max(0, size-len(text)+len("PAD"))), 1)
}
