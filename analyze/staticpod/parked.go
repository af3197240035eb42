package staticpod

import (
	"maps"
	"path"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/planfiles"
)

// Parked has, for each component that lacks a manifest, the newest copy in the places to which people
// move one to stop its pod. In /tmp and /var/tmp, where anybody can write, only root's copies count.
var Parked = &analyze.Fact[map[string]*Pod]{
	Name:  "staticpod.parked",
	Kinds: []bundle.Kind{bundle.KindManifests},
	Needs: []analyze.Need{Manifests},
	Compute: func(c *analyze.Ctx) (map[string]*Pod, error) {
		d, err := Manifests.Get(c)
		if err != nil {
			return nil, err
		}
		return d.parked(), nil
	},
}

func (d *Dir) parked() map[string]*Pod {
	out := map[string]*Pod{}
	for _, name := range Components() {
		if d.Mirrored || d.Component(name) != nil || d.Broken(name) != nil {
			continue
		}
		for _, f := range copiesOf(d.Node, name) {
			pod := readEntry(d.Node, f).Pod
			if pod != nil && pod.Component() == name && (out[name] == nil || f.ModTime.After(out[name].File().ModTime)) {
				out[name] = pod
			}
		}
	}
	return out
}

// With returns the directory as it would be if the Parked manifests were moved back.
func (d *Dir) With(parked map[string]*Pod) *Dir {
	out := *d
	for _, name := range []string{Etcd, APIServer, ControllerManager, Scheduler} {
		if pod := parked[name]; pod != nil && d.Component(name) == nil {
			out.Entries = append(slices.Clip(out.Entries), pod.entry)
		}
	}
	return &out
}

// Held reports that a recovery plan has moved a component's manifest away, and has yet to put it back.
// Component returns that manifest, and Entries lacks it.
func (d *Dir) Held(component string) bool { return d.held[component] != nil }

// heldByPlan tells such manifests from the backups that plans keep in the same directory: a plan stops the
// whole control plane of a node, and moves the manifests of the controllers back last.
func (d *Dir) heldByPlan() map[string]*Pod {
	if d.Component(ControllerManager) != nil || d.Component(Scheduler) != nil || len(d.Node.Glob(planfiles.Any.Dir())) == 0 {
		return nil
	}
	held := d.parked()
	maps.DeleteFunc(held, func(_ string, p *Pod) bool { return planfiles.Of(p.File().Origin) == "" })
	has := func(certificate string) bool { return len(d.Node.Glob(distro.Kubeadm.PKIDir+"/"+certificate)) > 0 }
	if onlyEtcd := has("etcd/server.crt") && !has("apiserver.crt"); onlyEtcd || held[ControllerManager] != nil && held[Scheduler] != nil {
		return held
	}
	return nil
}

func copiesOf(n *bundle.Node, component string) (out []*bundle.File) {
	for _, place := range distro.ParkingPlaces {
		for _, f := range append(n.Glob(place+"/"+component+".yaml*"), n.Glob(place+"/*/"+component+".yaml*")...) {
			dir, err := n.Stat(path.Dir(f.Origin))
			ofOthers := strings.HasSuffix(place, "/tmp") && (f.UID > 0 || err != nil || dir.UID > 0)
			if f.Mode.IsRegular() && !ofOthers && path.Dir(f.Origin) != "/etc/kubernetes/tmp" {
				out = append(out, f)
			}
		}
	}
	return out
}
