package undelete

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"coldplane/analyze/etcdstore"
	"coldplane/cmd/coldplane/internal/get/resources"
)

// Types, as etcd keys name them.
const (
	accountKey   = "serviceaccounts"
	claimKey     = "persistentvolumeclaims"
	crdKey       = "apiextensions.k8s.io/customresourcedefinitions"
	endpointsKey = "services/endpoints"
	jobKey       = "jobs"
	namespaceKey = "namespaces"
	podKey       = "pods"
	secretKey    = "secrets"
	serviceKey   = "services/specs"
	volumeKey    = "persistentvolumes"
)

// A catalog finds the types that an API server serves.
type catalog struct {
	byKey  map[string]*resources.Type
	byKind map[schema.GroupKind]*resources.Type
}

func newCatalog(types []resources.Type) catalog {
	c := catalog{map[string]*resources.Type{}, map[schema.GroupKind]*resources.Type{}}
	for _, t := range slices.Backward(types) { // the first wins
		c.byKey[t.Key], c.byKind[t.GVK().GroupKind()] = &t, &t
	}
	return c
}

// An identity names an object, which need not exist.
type identity struct {
	typ                  *resources.Type
	namespace, name, key string
}

// identify fails for keys that are no objects, such as the API server's own records.
func (f *finder) identify(key string) (identity, bool) {
	n := etcdstore.Classify(f.Prefix, []byte(key))
	if n.Object == "" || !resources.HoldsObjects(n.Type) {
		return identity{}, false
	}
	if f.byKey[n.Type] == nil { // no value and no CRD describes it
		t := &resources.Type{Key: n.Type, Resource: etcdstore.Resource(n.Type), Namespaced: n.Namespace != ""}
		if group, _, ok := strings.Cut(n.Type, "/"); ok {
			t.Group = group
		}
		f.byKey[n.Type] = t
	}
	return identity{f.byKey[n.Type], n.Namespace, n.Object, key}, true
}

// named returns the identity of an object. The namespace is ignored for a cluster-scoped type.
func (f *finder) named(t *resources.Type, namespace, name string) identity {
	if !t.Namespaced || namespace == "" {
		return identity{t, "", name, f.Prefix + "/" + t.Key + "/" + name}
	}
	return identity{t, namespace, name, f.Prefix + "/" + t.Key + "/" + namespace + "/" + name}
}

// containers are the objects whose deletion deletes this one: its namespace and its CRD.
func (f *finder) containers(id identity) (ids []identity) {
	if id.namespace != "" {
		ids = append(ids, f.named(f.byKey[namespaceKey], "", id.namespace))
	}
	if group, resource, ok := strings.Cut(id.typ.Key, "/"); ok {
		// Types of aggregated API servers have such keys too, and no CRD.
		if crd := f.named(f.byKey[crdKey], "", resource+"."+group); len(f.History.Versions(crd.key)) > 0 {
			ids = append(ids, crd)
		}
	}
	return ids
}

// String is "Deployment shop/web". It is not escaped.
func (id identity) String() string {
	return cmp.Or(id.typ.Kind, id.typ.Name()) + " " + strings.TrimPrefix(id.namespace+"/"+id.name, "/")
}
