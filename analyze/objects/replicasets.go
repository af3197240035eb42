package objects

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
	appsv1 "k8s.io/api/apps/v1"

	"coldplane/analyze/etcdstore"
)

// An OldReplicaSet is one without pods that a rollout left behind.
type OldReplicaSet struct {
	Deployment string // "namespace/name"
}

// OldReplicaSets are the old ReplicaSets beyond those that their Deployments keep
// for rollbacks. A Deployment names its ReplicaSets after itself, so those of one
// that has no more than it keeps are not read.
func (s *Set) OldReplicaSets() List[OldReplicaSet] {
	keep := s.revisionLimits()
	many := func() []etcdstore.Version {
		all, has := s.Store.TypeInFile("replicasets", "", nil), map[string]int{}
		owner := func(v etcdstore.Version) string {
			return strings.TrimPrefix(v.Key[:max(0, strings.LastIndexByte(v.Key, '-'))], s.Prefix()+"/replicasets/")
		}
		for _, v := range all {
			has[owner(v)]++
		}
		return slices.DeleteFunc(all, func(v etcdstore.Version) bool { return has[owner(v)] <= keep[owner(v)] })
	}
	return each(s, selection{Query{Type: "replicasets"}, many}, func(v []byte) (*OldReplicaSet, error) {
		if b, ok := raw(v); ok {
			return oldReplicaSet(b), nil
		}
		r, err := typed[appsv1.ReplicaSet](v)
		if err != nil || r.Spec.Replicas == nil || *r.Spec.Replicas != 0 || r.Status.Replicas != 0 {
			return nil, err
		}
		for _, o := range r.OwnerReferences {
			if o.Kind == "Deployment" {
				return &OldReplicaSet{r.Namespace + "/" + o.Name}, nil
			}
		}
		return nil, nil
	}, func(r *OldReplicaSet) bool {
		left, ok := keep[r.Deployment]
		if ok {
			keep[r.Deployment]--
		}
		return ok && left <= 0
	})
}

// oldReplicaSet reads spec.replicas (2, 1), status.replicas (3, 1), the namespace
// (1, 3) and the owners (1, 13: kind 1, name 3); nil when it wants or has pods, or no
// Deployment owns it. Field numbers by k8s.io/api/apps/v1/generated.proto.
func oldReplicaSet(b []byte) *OldReplicaSet {
	if _, want, ok := peek(b, 2, 1); !ok || want != 0 {
		return nil
	}
	if _, has, _ := peek(b, 3, 1); has != 0 {
		return nil
	}
	var namespace, owner []byte
	meta, _, _ := peek(b, 1)
	eachField(meta, func(num protowire.Number, v []byte, _ uint64) {
		switch num {
		case 3:
			namespace = v
		case 13:
			if kind, _, _ := peek(v, 1); string(kind) == "Deployment" {
				owner, _, _ = peek(v, 3)
			}
		}
	})
	if owner == nil {
		return nil
	}
	return &OldReplicaSet{string(namespace) + "/" + string(owner)}
}

// revisionLimits are how many old ReplicaSets Deployments keep, by "namespace/name":
// spec.revisionHistoryLimit (2, 6), which an API server fills in with 10.
func (s *Set) revisionLimits() map[string]int {
	out := map[string]int{}
	for _, d := range Each(s, "deployments", "", func(v []byte) (*int, error) {
		limit := 10
		if b, ok := raw(v); ok {
			if _, n, ok := peek(b, 2, 6); ok {
				limit = int(int32(n))
			}
			return &limit, nil
		}
		d, err := typed[appsv1.Deployment](v)
		if err == nil && d.Spec.RevisionHistoryLimit != nil {
			limit = int(*d.Spec.RevisionHistoryLimit)
		}
		return &limit, err
	}, nil).Items {
		out[strings.TrimPrefix(d.Key, s.Prefix()+"/deployments/")] = *d.Value
	}
	return out
}
