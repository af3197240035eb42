package scenario

import (
	"errors"
	"fmt"
	"regexp"
	"slices"

	"coldplane/lab/internal/cluster"
)

// AddTrait gives the scenario's cluster a trait, or says why it cannot have it.
func (s *Scenario) AddTrait(t cluster.Trait) error {
	if slices.Contains(s.NotWith, t) {
		return fmt.Errorf("it does not work with the trait %s", t)
	}
	if !s.Options.Has(t) {
		s.Options.Traits = append(s.Options.Traits, t)
	}
	return s.Options.Check(s.Cluster)
}

var (
	// worksWithoutPod matches the mentions of etcd that do not need it on the node.
	worksWithoutPod = regexp.MustCompile(`kill_pod( [\w-]+)* kube-[\w-]+( etcd)?|etcdctl|etcd-(servers|cafile)`)
	needsLocalEtcd  = regexp.MustCompile(`etcd|_database|destroy_data|data_dir|write_manifests`)
)

// UseExternalEtcd moves etcd from static pods to a node of its own, or says why the scenario would not work then.
func (s *Scenario) UseExternalEtcd() error {
	switch s.Cluster {
	case cluster.External, cluster.ExternalThree:
		return nil
	case cluster.One:
		s.Cluster = cluster.External
	case cluster.Three:
		s.Cluster = cluster.ExternalThree
	default:
		return fmt.Errorf("it needs cluster: %s", s.Cluster)
	}
	for _, a := range s.Actions() {
		if needsLocalEtcd.MatchString(worksWithoutPod.ReplaceAllString(a.Run+a.Until+a.Follow, "")) {
			return errors.New("it touches etcd's pod or files")
		}
	}
	return s.Options.Check(s.Cluster)
}
