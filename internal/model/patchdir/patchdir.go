// Package patchdir finds a node's patches for kubeadm.
package patchdir

import (
	"cmp"
	"slices"

	"coldplane/bundle"
	"coldplane/internal/evidence/distro"
)

// A Dir is a directory to give to kubeadm's --patches.
type Dir struct {
	Path   string         // without links, which kubeadm refuses; "" if the node has no patch
	Files  []*bundle.File // of all targets, in the order in which kubeadm applies them
	Unseen string         // a directory that may hold patches and whose files the input lacks, or ""
}

// Of returns the first of the usual directories that has a patch.
func Of(n *bundle.Node) (none Dir) {
	for _, name := range distro.PatchDirs {
		var d Dir
		f, err := n.Stat(name)
		if err != nil || !f.Mode.IsDir() {
			continue
		}
		d.Path = cmp.Or(f.Resolved, name)
		if d.walk(n, d.Path, 0); len(d.Files) > 0 {
			return d
		} else if d.Unseen == "" && n.Whole(d.Path) != nil {
			d.Unseen = name
		}
		none.Unseen = cmp.Or(none.Unseen, d.Unseen)
	}
	return none
}

// walk follows no link to a directory, as kubeadm does not.
func (d *Dir) walk(n *bundle.Node, dir string, depth int) {
	entries, _ := n.ReadDir(dir) // Whole says why there are none
	if depth > distro.MaxPatchDepth || depth > 0 && len(entries) == 0 && n.Whole(dir) != nil {
		d.Unseen = cmp.Or(d.Unseen, dir)
		return
	}
	for _, f := range entries {
		if f.Mode.IsDir() {
			d.walk(n, f.Origin, depth+1)
		} else if target, _ := distro.Patch(f.Name()); target != "" {
			behind, _ := n.Stat(f.Origin) // a broken link stays, and cannot be read
			d.Files = append(d.Files, cmp.Or(behind, f))
		}
	}
}

// For returns the patches of one target.
func (d Dir) For(target string) []*bundle.File {
	return slices.DeleteFunc(slices.Clone(d.Files), func(f *bundle.File) bool { own, _ := distro.Patch(f.Name()); return own != target })
}
