package resources

import (
	"slices"
	"strings"

	"coldplane/internal/evidence/kubetypes"
)

const (
	crdKey        = "apiextensions.k8s.io/customresourcedefinitions"
	apiServiceKey = "apiregistration.k8s.io/apiservices"
)

// builtinKeys are the built-in resources that have another name in etcd keys.
var builtinKeys = map[string]string{
	"apiservices": apiServiceKey, "customresourcedefinitions": crdKey,
	"endpoints": "services/endpoints", "services": "services/specs",
	"ingresses": "ingress", "nodes": "minions", "replicationcontrollers": "controllers",
}

// internalKeys are where the API server keeps records of its own, which it does not serve.
var internalKeys = []string{"ranges", "masterleases", "peerserverleases", "health"}

// IsBuiltin reports whether a name stands for a built-in type.
func IsBuiltin(name string) bool {
	return slices.ContainsFunc(builtinTypes(), func(t Type) bool { return t.named(strings.ToLower(name)) })
}

func builtinTypes() []Type {
	var types []Type
	for _, g := range kubetypes.Builtin {
		for _, b := range g.Types {
			t := Type{Key: b.Resource, Resource: b.Resource, Kind: b.Kind, Singular: strings.ToLower(b.Kind), Namespaced: b.Namespaced,
				ShortNames: strings.Fields(b.ShortNames), Categories: strings.Fields(b.Category)}
			if key, ok := builtinKeys[b.Resource]; ok {
				t.Key = key
			}
			types = append(types, t.servedAs(g.APIVersion))
		}
	}
	return types
}
