// Package upgraded works out a node as kubeadm upgrade will leave it, and runs the ordinary rules on that.
package upgraded

import (
	"maps"
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/drift"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
)

// Sections are the places of the static pods in a ClusterConfiguration.
var Sections = map[string]string{staticpod.APIServer: "/apiServer", staticpod.ControllerManager: "/controllerManager", staticpod.Scheduler: "/scheduler", staticpod.Etcd: "/etcd/local"}

// Manifests are the static pods after the upgrade. One that cannot be worked out stays as it is.
var Manifests = &analyze.Fact[*staticpod.Dir]{
	Name:  "upgraded.manifests",
	Kinds: staticpod.Manifests.Kinds,
	Needs: []analyze.Need{staticpod.Manifests, drift.OnNode},
	Compute: func(c *analyze.Ctx) (*staticpod.Dir, error) {
		now, err := staticpod.Manifests.Get(c)
		d, unknown := drift.OnNode.Get(c)
		if err != nil || unknown != nil {
			return now, err
		}
		after := *now
		after.Entries = slices.Clone(now.Entries)
		for i, e := range now.Entries {
			if j := slices.IndexFunc(d.Components, func(x *drift.Component) bool { return x.Pod == e.Pod && x.Target != nil && x.Unpatched == nil }); j >= 0 {
				entry, x := *e, d.Components[j]
				entry.Pod, entry.Dups, entry.Next = e.Pod.Generated(x.Target, source(d, x)), nil, 0
				after.Entries[i] = &entry
			}
		}
		return &after, nil
	},
}

// source is what evidence about a generated pod points at.
func source(d *drift.Node, c *drift.Component) bundle.Ref {
	if len(c.Patched) > 0 {
		return c.Patched[len(c.Patched)-1].Ref()
	}
	return d.Config.Ref(Sections[c.Name])
}

// KubeletFile is the kubelet's configuration after the upgrade, or the present one if that is not known.
var KubeletFile = &analyze.Fact[*kubelet.Config]{
	Name:  "upgraded.kubelet-config",
	Kinds: kubelet.File.Kinds,
	Needs: []analyze.Need{kubelet.File, drift.Kubelet},
	Compute: func(c *analyze.Ctx) (*kubelet.Config, error) {
		if k, err := drift.Kubelet.Get(c); err == nil {
			return k.After, nil
		}
		return kubelet.File.Get(c)
	},
}

// KubeletFlags returns the kubelet's flags after the upgrade to a minor version. From 1.35, kubeadm takes one out of its own file.
func KubeletFlags(now kubelet.Flags, minor int) kubelet.Flags {
	return slices.DeleteFunc(slices.Clone(now), func(f kubelet.Flag) bool {
		return minor >= 35 && f.Name == "pod-infra-container-image" && f.Ref.Origin == kubelet.FlagsEnvPath
	})
}

func commandLine(c *analyze.Ctx) (kubelet.Flags, error) {
	flags, err := kubelet.CommandLine.Get(c)
	target, _ := releases.Parse(c.Target())
	return KubeletFlags(flags, target.Minor), err
}

// versions are those of a node's components after the upgrade.
func versions(c *analyze.Ctx) (*running.Node, error) {
	now, err := running.OnNode.Get(c)
	if err != nil {
		return nil, err
	}
	target, _ := releases.Parse(c.Target())
	after := &running.Node{Node: now.Node, Versions: maps.Clone(now.Versions)}
	for name, v := range now.Versions {
		next := *v
		if next.Version, next.How = target, running.ByImage; name == staticpod.Etcd {
			manifests, _ := Manifests.Get(c) // the present version is from them
			next.Version, _ = releases.Parse(manifests.Component(name).ImageTag())
		}
		next.Text = next.Version.String()
		after.Versions[name] = &next
	}
	return after, nil
}
