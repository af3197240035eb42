package config

import (
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/report"
)

// ControlPlane is OnNode for a rule about the flags of the control plane. It is missing where
// the input shows neither the node's static pods nor anything else that configures a component.
var ControlPlane = &analyze.Fact[Node]{
	Name:  "config.control-plane",
	Kinds: []bundle.Kind{bundle.KindManifests},
	Needs: []analyze.Need{staticpod.Manifests},
	Holds: []analyze.Need{staticpod.Manifests},
	Compute: func(c *analyze.Ctx) (Node, error) {
		all, _ := OnNode.Get(c) // always there
		if slices.ContainsFunc(staticpod.Components(), func(name string) bool { return all.Program(name) != nil }) {
			return all, nil
		}
		_, err := staticpod.Manifests.Get(c)
		return all, err
	},
}

// Program returns a component that the node is configured to run, or nil.
func (n Node) Program(name string) *Component {
	if c := n.Of(report.ComponentName(name)); !c.At.IsZero() {
		return c
	}
	return nil
}

// Of is Node.Program for a rule.
func Of(p *analyze.Pass, n *bundle.Node, name string) *Component {
	all, _ := OnNode.Try(p, n) // always there
	return all.Program(name)
}

// Absent is the result of a rule that uses ControlPlane, on a node for which Of does not have its component.
func Absent(p *analyze.Pass, name string) error {
	dir, err := staticpod.Manifests.Try(p, p.Node())
	if err == nil && dir.Broken(name) != nil {
		err = dir.Broken(name).Err
	}
	if err != nil {
		p.UnknownErr(bundle.KindManifests, p.Node(), err)
		return nil
	}
	return p.NotApplicable("no " + name + " on this node")
}

// ImageTag is that of a static pod, and "" for any other component.
func (c *Component) ImageTag() string {
	if c == nil || c.Pod == nil {
		return ""
	}
	return c.Pod.ImageTag()
}

// Broken returns a component's manifest if that cannot be read, for a rule that uses ControlPlane.
func Broken(p *analyze.Pass, n *bundle.Node, name string) *staticpod.Entry {
	dir, err := staticpod.Manifests.Try(p, n)
	if err != nil {
		return nil
	}
	return dir.Broken(name)
}

// NoteRival keeps such a rule from passing if another manifest of the component takes precedence over the one that Of has read.
func NoteRival(p *analyze.Pass, name string) {
	if dir, err := staticpod.Manifests.Try(p, p.Node()); err == nil {
		dir.JudgesOne(p, name)
	}
}
