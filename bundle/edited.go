package bundle

import (
	"path"
	"slices"
)

// An Edit is a file of a node as a change would leave it.
type Edit struct {
	Node    *Node
	Origin  string
	Content []byte
	Removed bool
}

// Edited returns the set as some edits would leave it, with its nodes in the same order. No input changes. It is closed with s.
func (s *Set) Edited(edits []Edit) *Set {
	out := s.Filtered(s.filter)
	for _, e := range edits {
		if i := slices.Index(s.Nodes, e.Node); i >= 0 && len(e.Node.layers) > 0 {
			out.Nodes[i].apply(e)
		}
	}
	return out
}

// apply hides the file in every layer, and puts its new content into a layer of its own.
func (n *Node) apply(e Edit) {
	file, input := entry{mode: 0o600, uid: -1, gid: -1}, n.layers[0].input
	n.layers = slices.Clone(n.layers)
	for i, l := range slices.Backward(n.layers) {
		name, old, err := l.resolve(e.Origin, false)
		if err != nil {
			continue
		}
		if input = l.input; old.mode.IsRegular() {
			file = entry{mode: old.mode, mtime: old.mtime, uid: old.uid, gid: old.gid}
		}
		hiding := *l
		hiding.tree = without{l.tree, map[string]bool{name: true}}
		n.layers[i] = &hiding
	}
	if e.Removed {
		return
	}
	t := newMemTree()
	file.size = int64(len(e.Content))
	t.add(path.Clean("/" + e.Origin)[1:], file, memoryContent(e.Content))
	t.seal()
	n.layers = append(n.layers, &layer{input: input, tree: t})
}
