//go:build linux

package rehearse

import (
	"errors"

	"coldplane/analyze/etcddb"
	"coldplane/analyze/objects"
	"coldplane/analyze/releases"
	"coldplane/analyze/staticpod"
	"coldplane/cmd/coldplane/internal/get/resources"
	"coldplane/cmd/coldplane/internal/rehearse/programs"
)

// withAllLacking turns the error about one missing program into one about all that the subjects need.
func (r *rehearsal) withAllLacking(err error, backups []*etcddb.DB, nodes []*node) error {
	if _, isInput := errors.AsType[*InputError](err); !isInput || r.shelf.Lack() == nil {
		return err
	}
	var all []programs.Want
	for _, db := range backups {
		if db.Store != nil {
			all = append(all, programs.Want{Name: staticpod.Etcd, Release: etcdVersionOf(db)}, programs.Want{Name: staticpod.APIServer, Release: serverVersionOf(objects.New(db))})
		}
	}
	for _, n := range nodes {
		all = append(all, n.wanted()...)
	}
	for _, want := range all {
		_, _ = r.shelf.Get(r.ctx, want.Name, want.Release) // the shelf notes what it lacks
	}
	return r.shelf.Lack()
}

// etcdVersionOf returns the minor version that wrote a database, or zero.
func etcdVersionOf(db *etcddb.DB) (v releases.Version) {
	if db != nil && db.Store != nil {
		v, _ = releases.Parse(db.Store.Meta.ClusterVersion)
	}
	return v
}

// serverVersionOf returns the Kubernetes release of a database, or zero.
func serverVersionOf(set *objects.Set) releases.Version {
	v, _ := releases.Parse(resources.New(set).Release().Name)
	return v
}

// wanted returns the programs of a node. Until the target's kubeadm has written the manifests, they are those of its release.
func (n *node) wanted() (all []programs.Want) {
	for _, name := range staticpod.Components() {
		pod := n.pods[name]
		if n.pods == nil {
			pod = n.manifests.Component(name)
		}
		want := programs.Want{Name: name}
		switch {
		case pod == nil && name != staticpod.Etcd:
			continue
		case pod == nil:
			if data, err := objects.Cluster.Get(n.engine.Ctx(nil)); err == nil {
				want.Release = etcdVersionOf(data.DB)
			}
		case n.pods == nil && n.upgrading():
			if want.Release, _ = releases.Parse(n.facts.Target()); name == staticpod.Etcd {
				k, _ := releases.KubeadmOf(want.Release.Minor) // of an unknown one, any etcd is asked for
				want.Release, _ = releases.Parse(k.Etcd)
			}
		case pod.Main() >= 0 && pod.Main() < len(pod.Spec.Containers):
			want.Release, _ = releases.Parse(pod.ImageTag())
		}
		all = append(all, want)
	}
	return all
}
