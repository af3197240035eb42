package report

import "cmp"

// storedAs are the resources whose etcd keys have another name than kubectl uses.
var storedAs = map[string]string{
	"minions": "nodes", "controllers": "replicationcontrollers", "services/specs": "services", "services/endpoints": "endpoints",
	"ingress": "ingresses", "podsecuritypolicy": "podsecuritypolicies",
}

// TypeName returns kubectl's name for a type that is named as in etcd keys: nodes for minions.
func TypeName(stored string) string { return cmp.Or(storedAs[stored], stored) }
