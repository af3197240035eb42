package scenario

import (
	"testing"

	"coldplane/lab/internal/cluster"
)

func TestUseExternalEtcd(t *testing.T) {
	for script, fits := range map[string]bool{
		"kill_pod etcd kube-apiserver":  true,
		"etcdctl alarm list":            true,
		"kill_pod etcd":                 false,
		"rm $manifests/etcd.yaml":       false,
		"corrupt_database":              false,
		"logged etcd 'cannot assign'":   false,
		"rm $pki/apiserver.{crt,key}":   true,
		"lab expire $pki/etcd/peer.crt": false,
	} {
		s := Scenario{Cluster: cluster.Three, Break: []Action{{Run: script}}}
		if err := s.UseExternalEtcd(); (err == nil) != fits || fits && s.Cluster != cluster.ExternalThree {
			t.Errorf("%s: cluster %s, error %v", script, s.Cluster, err)
		}
	}
}

func TestAddTraitRefuses(t *testing.T) {
	for _, trait := range []cluster.Trait{cluster.Customized, cluster.UFW} {
		s := Scenario{Cluster: cluster.One, NotWith: []cluster.Trait{cluster.Customized}}
		if s.AddTrait(trait) == nil {
			t.Errorf("%s: accepted", trait)
		}
	}
}
