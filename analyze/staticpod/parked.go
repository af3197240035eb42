package staticpod

import (
	"path"
	"strings"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/evidence/distro"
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
		out := map[string]*Pod{}
		for _, name := range Components() {
			if d.Mirrored || d.Component(name) != nil || d.Broken(name) != nil {
				continue
			}
			for _, f := range copiesOf(c.Node(), name) {
				pod := readEntry(c.Node(), f).Pod
				if pod != nil && pod.Component() == name && (out[name] == nil || f.ModTime.After(out[name].File().ModTime)) {
					out[name] = pod
				}
			}
		}
		return out, nil
	},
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
