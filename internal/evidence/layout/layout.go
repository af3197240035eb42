// Package layout applies the descriptions of package distro to the evidence of a node.
package layout

import (
	"runtime"
	"sync"
	"weak"

	corev1 "k8s.io/api/core/v1"

	"coldplane/bundle"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/systemd"
)

// found holds each node's layout for as long as the node lives. Finding one takes dozens of
// look-ups, and most checks ask for it.
var found sync.Map // weak.Pointer[bundle.Node] to *distro.Layout

// Of returns the layout that a node's files show. The caller must not change it.
func Of(n *bundle.Node) *distro.Layout {
	return perNode(&found, n, func() *distro.Layout { return distro.Find(files{n}) })
}

// perNode computes a value once for as long as a node lives.
func perNode[T any](cache *sync.Map, n *bundle.Node, compute func() T) T {
	key := weak.Make(n)
	v, ok := cache.Load(key)
	if !ok {
		if v, ok = cache.LoadOrStore(key, compute()); !ok {
			runtime.AddCleanup(n, func(k weak.Pointer[bundle.Node]) { cache.Delete(k) }, key)
		}
	}
	return v.(T)
}

// OfNodeObject returns the distribution that a Node object shows, or nil.
func OfNodeObject(n *corev1.Node) *distro.Distribution {
	return distro.OfNodeObject(n.Status.NodeInfo.KubeletVersion, n.Status.NodeInfo.OSImage, n.Labels)
}

// Glob returns the files of a node that match any of the patterns.
func Glob(n *bundle.Node, patterns ...string) (out []*bundle.File) {
	for _, p := range patterns {
		if p != "" {
			out = append(out, n.Glob(p)...)
		}
	}
	return out
}

// Ref points at a line that was read through FS.
func Ref(n *bundle.Node, at systemd.Place) bundle.Ref {
	f, err := n.Stat(at.File)
	if err != nil {
		return n.Ref(at.File)
	}
	return f.Line(at.Line)
}

// FS returns a node's files as package distro reads them.
func FS(n *bundle.Node) distro.FS { return files{n} }

type files struct{ node *bundle.Node }

func (f files) Glob(pattern string) (paths []string) {
	for _, file := range f.node.Glob(pattern) {
		paths = append(paths, file.Origin)
	}
	return paths
}

func (f files) Read(p string) []byte {
	file, err := f.node.Stat(p)
	if err != nil {
		return nil
	}
	b, _ := file.Bytes(1 << 20) // an unreadable file sets nothing
	return b
}
